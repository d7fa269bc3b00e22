package io.processhub.internal.store;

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
import org.jspecify.annotations.Nullable;

/**
 * Batches state commands, which normally belong to one Hazelcast partition. One batch is
 * in flight at a time, and commands that arrive meanwhile form the next batch. A single
 * command is therefore sent immediately, and many moving children share one operation. A
 * batch whose response is lost delays the next one only for a limited time. This class is
 * thread-safe and never blocks.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the responses
 */
public final class StateQueue<C extends StateQueue.Command, R> {

    /**
     * The maximum size of a batch, so that one batch does not block its Hazelcast
     * partition for long.
     */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    /**
     * The maximum number of commands in a batch, so that one SQL statement stays within
     * every database's parameter limit.
     */
    private static final int MAX_COMMANDS = 1000;

    private final Duration batchTimeout;

    private final Function<List<C>, CompletionStage<Map<ChildKey, R>>> map;

    private final Queue<Call<C, R>> waiting = new ArrayDeque<>();

    private boolean busy;

    /**
     * Create an empty queue.
     * @param batchTimeout how long a batch without a response delays the next one
     * @param map executes commands, at most one per child, and returns the responses by
     * child
     */
    public StateQueue(Duration batchTimeout, Function<List<C>, CompletionStage<Map<ChildKey, R>>> map) {
        this.batchTimeout = batchTimeout;
        this.map = map;
    }

    /** A request that can share a batch with the requests for other keys. */
    public interface Command {

        ChildKey key();

        /** Return the approximate serialized size in bytes. */
        default int size() {
            return 64;
        }

    }

    private record Call<C, R>(C command, CompletableFuture<@Nullable R> answer) {
    }

    /**
     * Queue a command. The result is the state after it, or {@code null} if there is
     * none.
     */
    public CompletableFuture<@Nullable R> send(C command) {
        Call<C, R> call = new Call<>(command, new CompletableFuture<>());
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
        Map<ChildKey, Call<C, R>> batch = next();
        if (!batch.isEmpty()) {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            turn.completeOnTimeout(null, this.batchTimeout.toNanos(), TimeUnit.NANOSECONDS).thenRun(this::sendNext);
            send(batch.values()).whenComplete((done, failure) -> turn.complete(null));
        }
    }

    private Map<ChildKey, Call<C, R>> next() {
        Map<ChildKey, Call<C, R>> batch = new LinkedHashMap<>();
        int bytes = 0;
        synchronized (this.waiting) {
            Call<C, R> call = this.waiting.peek();
            while (call != null && bytes < MAX_BATCH_BYTES && batch.size() < MAX_COMMANDS
                    && !batch.containsKey(call.command().key())) {
                batch.put(call.command().key(), this.waiting.remove());
                bytes += call.command().size();
                call = this.waiting.peek();
            }
            this.busy = !batch.isEmpty();
        }
        return batch;
    }

    /**
     * Send a batch. If it fails, except by timeout, retry each command separately, so
     * that one unreadable state does not affect the other children.
     */
    private CompletionStage<?> send(Collection<Call<C, R>> calls) {
        List<C> commands = calls.stream().map(Call::command).toList();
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
