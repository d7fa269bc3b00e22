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
 * A {@link StateStore} that is backed by a Hazelcast map with one entry per child.
 * Commands for children that move at the same time are batched. Backups, and retries
 * after a rejection by split-brain protection, work as in {@link HazelcastRegistryMap}.
 */
public final class HazelcastStateStore implements StateStore {

    /**
     * How long a batch without a response delays the next one. Hazelcast takes far too
     * long to notice a response that was lost with its connection.
     */
    private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(1);

    private final HazelcastInstance hazelcast;

    private final StateMap map;

    private final Duration timeLimit;

    /**
     * One queue per bucket. A bucket's children are in one partition, unless the
     * application has customized partitioning.
     */
    private final Map<Integer, StateQueue> queues = new ConcurrentHashMap<>();

    public HazelcastStateStore(HazelcastInstance hazelcast, String hubId) {
        this(hazelcast, hubId, HazelcastRegistryMap.DEFAULT_TIMEOUT);
    }

    public HazelcastStateStore(HazelcastInstance hazelcast, String hubId, Duration timeLimit) {
        this.hazelcast = hazelcast;
        this.map = new StateMap(hazelcast, name(hubId));
        this.timeLimit = timeLimit;
    }

    /** Return the name of the map that holds the states of a hub's children. */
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
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return submit(new StateCommand.Forget(key, epoch), Optional::ofNullable);
    }

    private <T> CompletionStage<T> submit(StateCommand command, Function<@Nullable StoredState, T> reading) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            StateQueue queue = queue(command.key());
            RejectedWriteRetry.of(this.hazelcast)
                .tryAgain(answer, () -> queue.send(command).thenApply(reading),
                        (state, failure) -> pass(state, failure, answer));
        }
        catch (RuntimeException ex) {
            answer.completeExceptionally(ex);
        }
        return answer;
    }

    private StateQueue queue(ChildKey child) {
        return this.queues.computeIfAbsent(RegistryBucket.of(child),
                (bucket) -> new StateQueue(BATCH_TIMEOUT, this::apply));
    }

    /** Execute a batch, with one timeout for all its commands. */
    private CompletionStage<Map<ChildKey, StoredState>> apply(List<StateCommand> commands) {
        TimedResponse<Map<ChildKey, StoredState>> answer = new TimedResponse<>(this.timeLimit);
        // Hazelcast keeps 8 KB buffers for each thread that serializes, until the thread
        // ends. Use a short-lived thread instead of the child's.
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

    /** Adds a message to the JDK's timeout exception, which has none. */
    private static final class TimedResponse<T> extends CompletableFuture<T> {

        private final Duration timeLimit;

        TimedResponse(Duration timeLimit) {
            this.timeLimit = timeLimit;
            orTimeout(timeLimit.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public boolean completeExceptionally(Throwable failure) {
            boolean late = failure instanceof TimeoutException && failure.getMessage() == null;
            return super.completeExceptionally(late
                    ? new TimeoutException("The state map did not respond within " + this.timeLimit.toMillis() + " ms")
                    : failure);
        }

    }

}
