package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.wire.StateCommand;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.StateStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * States of children in a Hazelcast map, one entry for each. What was answered is on as
 * many members as the map has backups, unless a backup did not confirm in time, as with
 * {@link HazelcastRegistryMap}. Many children that move at the same time share
 * operations. A map that refuses writes because too few members are together is asked
 * again for a while, as the registry map is.
 */
public final class HazelcastStateStore implements StateStore {

    /**
     * An answer that is lost with its connection is missed by Hazelcast much later than
     * children can wait.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final HazelcastInstance hazelcast;

    private final StateMap map;

    private final Duration timeLimit;

    /**
     * By bucket: its children are in one partition, unless someone has configured
     * Hazelcast otherwise.
     */
    private final Map<Integer, StateQueue> queues = new ConcurrentHashMap<>();

    public HazelcastStateStore(HazelcastInstance hazelcast, String hubId) {
        this(hazelcast, hubId, HazelcastRegistryMap.DEFAULT_TIME_LIMIT);
    }

    public HazelcastStateStore(HazelcastInstance hazelcast, String hubId, Duration timeLimit) {
        this.hazelcast = hazelcast;
        this.map = new StateMap(hazelcast, name(hubId));
        this.timeLimit = timeLimit;
    }

    /** Name of the map that holds the states of the children of a hub. */
    public static String name(String hubId) {
        return "processhub." + hubId + ".states";
    }

    @Override
    public CompletionStage<StoredState> open(StateClaim claim) {
        return submit(new StateCommand.Open(claim), Objects::requireNonNull);
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        StoredState state = new StoredState(claim.startId(), claim.epoch(), version, bytes);
        return submit(new StateCommand.Save(claim.key(), state), (after) -> {
            StoredState there = Objects.requireNonNull(after);
            return new Stamp(there.epoch(), there.version());
        });
    }

    @Override
    public CompletionStage<?> forget(ChildKey key, long epoch) {
        return submit(new StateCommand.Forget(key, epoch), Optional::ofNullable);
    }

    private <T> CompletionStage<T> submit(StateCommand command, Function<@Nullable StoredState, T> reading) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            StateQueue queue = queue(command.key());
            RefusedWrites.of(this.hazelcast)
                .tryAgain(answer, () -> queue.send(command).thenApply(reading),
                        (state, failure) -> pass(state, failure, answer));
        }
        catch (RuntimeException ex) {
            answer.completeExceptionally(ex);
        }
        return answer;
    }

    private StateQueue queue(ChildKey child) {
        return this.queues.computeIfAbsent(RegistryBucket.of(child), (bucket) -> new StateQueue(PATIENCE, this::apply));
    }

    /** What goes together has one time limit. */
    private CompletionStage<Map<ChildKey, StoredState>> apply(List<StateCommand> commands) {
        Answer<Map<ChildKey, StoredState>> answer = new Answer<>(this.timeLimit);
        // Hazelcast keeps buffers of 8 KB for each thread that writes, as long as it
        // lives:
        // not for each child
        Thread.startVirtualThread(
                () -> this.map.apply(commands).whenComplete((states, failure) -> pass(states, failure, answer)));
        return answer;
    }

    private static <T> void pass(@Nullable T value, @Nullable Throwable failure, CompletableFuture<T> to) {
        if (failure != null) {
            to.completeExceptionally(failure);
        }
        else {
            to.complete(value);
        }
    }

    /** Gives the text that the JDK's own time limit does not have. */
    private static final class Answer<T> extends CompletableFuture<T> {

        private final Duration timeLimit;

        Answer(Duration timeLimit) {
            this.timeLimit = timeLimit;
            orTimeout(timeLimit.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            boolean late = failure instanceof TimeoutException && failure.getMessage() == null;
            return super.completeExceptionally(
                    late ? new TimeoutException("map of states: no answer within " + this.timeLimit.toMillis() + " ms")
                            : failure);
        }

    }

}
