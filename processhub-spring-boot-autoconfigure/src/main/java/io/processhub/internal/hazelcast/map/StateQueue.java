package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.StateCommand;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Commands to states that are mostly in one partition of the map. One batch is on its way
 * at a time, what comes meanwhile goes together with the next one: alone, a command waits
 * for nothing; when many children move, one operation serves many of them. A batch whose
 * answer was lost is waited for only so long. Safe for many threads; never blocks.
 */
final class StateQueue {

    /** So that nothing else in the partition waits long for a batch to pass. */
    private static final int ENOUGH_BYTES = 256 * 1024;

    private final Duration patience;

    private final Function<List<StateCommand>, CompletionStage<Map<ChildKey, StoredState>>> map;

    private final Queue<Call> waiting = new ArrayDeque<>();

    private boolean busy;

    /**
     * Queue that is empty.
     * @param patience how long one batch holds up the next if it is not answered
     * @param map carries out commands, at most one for each child; answers what is to be
     * known of the states that there are then, by the keys of their children
     */
    StateQueue(Duration patience, Function<List<StateCommand>, CompletionStage<Map<ChildKey, StoredState>>> map) {
        this.patience = patience;
        this.map = map;
    }

    private record Call(StateCommand command, CompletableFuture<@Nullable StoredState> answer) {
    }

    /** Answers the state after the command, null if there is none. */
    CompletableFuture<@Nullable StoredState> send(StateCommand command) {
        Call call = new Call(command, new CompletableFuture<>());
        synchronized (this.waiting) {
            this.waiting.add(call);
            if (this.busy) {
                return call.answer();
            }
            this.busy = true;
        }
        sendNext();
        return call.answer();
    }

    private void sendNext() {
        Map<ChildKey, Call> batch = next();
        if (!batch.isEmpty()) {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            turn.completeOnTimeout(null, this.patience.toNanos(), TimeUnit.NANOSECONDS).thenRun(this::sendNext);
            send(batch.values()).whenComplete((done, failure) -> turn.complete(null));
        }
    }

    private Map<ChildKey, Call> next() {
        Map<ChildKey, Call> batch = new LinkedHashMap<>();
        int bytes = 0;
        synchronized (this.waiting) {
            Call call = this.waiting.peek();
            while (call != null && bytes < ENOUGH_BYTES && !batch.containsKey(call.command().key())) {
                batch.put(call.command().key(), this.waiting.remove());
                bytes += call.command().size();
                call = this.waiting.peek();
            }
            this.busy = !batch.isEmpty();
        }
        return batch;
    }

    /**
     * What fails together is tried once more alone, since one state that cannot be read
     * must not keep others from their children; not what nobody answered in time.
     */
    private CompletionStage<?> send(Collection<Call> calls) {
        List<StateCommand> commands = calls.stream().map(Call::command).toList();
        return this.map.apply(commands).whenComplete((states, failure) -> {
            if (failure == null) {
                calls.forEach((call) -> call.answer().complete(states.get(call.command().key())));
            }
            else if (calls.size() > 1 && !(failure instanceof TimeoutException)) {
                calls.forEach((call) -> send(List.of(call)));
            }
            else {
                calls.forEach((call) -> call.answer().completeExceptionally(failure));
            }
        });
    }

}
