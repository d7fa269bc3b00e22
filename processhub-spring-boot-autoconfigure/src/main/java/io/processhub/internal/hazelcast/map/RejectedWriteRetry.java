package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.exception.PartitionMigratingException;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionException;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Retries writes that split-brain protection rejects. A rejected write has not been
 * applied, so a retry is safe. Hazelcast evaluates the protection only once per
 * heartbeat, and so continues to reject writes briefly after enough members have joined.
 * A rejection that lasts longer means that there are too few members.
 * <p>
 * A write that a migrating partition rejects is retried while its caller waits. On a slow
 * network, a migration outlasts the fixed number of attempts that Hazelcast makes.
 */
final class RejectedWriteRetry {

    static final Executor SOON = Scheduler.SHARED.delaying(Duration.ofMillis(100), Threads.virtual("processhub-retry"));

    private static final Duration MARGIN = Duration.ofMillis(500);

    private final long begin = Time.nanos();

    private final Supplier<Duration> retryPeriod;

    /**
     * Create a retry for the given period. The supplier is called only after a rejection.
     */
    RejectedWriteRetry(Supplier<Duration> retryPeriod) {
        this.retryPeriod = retryPeriod;
    }

    /** Create an instance that retries for slightly longer than one heartbeat. */
    static RejectedWriteRetry of(HazelcastInstance hazelcast) {
        return new RejectedWriteRetry(() -> HazelcastHeartbeat.of(hazelcast.getConfig()).interval().plus(MARGIN));
    }

    /**
     * Write, and retry while the write is rejected.
     * @param waiting the caller's future; retries stop when it is done
     * @param result called once, on any thread
     */
    <T> void tryAgain(Future<?> waiting, Supplier<CompletionStage<T>> write,
            BiConsumer<@Nullable T, @Nullable Throwable> result) {
        // Pass an executor, because on a machine with few CPUs the default executor would
        // start a thread for each response.
        write.get().whenCompleteAsync((answer, failure) -> {
            if (!waiting.isDone() && (isMigrating(failure) || (isRejection(failure) && isInTime()))) {
                SOON.execute(() -> tryAgainOrFail(waiting, write, result));
            }
            else {
                result.accept(answer, failure);
            }
        }, Runnable::run);
    }

    private boolean isInTime() {
        return Time.nanos() - this.begin < this.retryPeriod.get().toNanos();
    }

    private <T> void tryAgainOrFail(Future<?> waiting, Supplier<CompletionStage<T>> write,
            BiConsumer<@Nullable T, @Nullable Throwable> result) {
        try {
            tryAgain(waiting, write, result);
        }
        catch (RuntimeException ex) {
            result.accept(null, ex);
        }
    }

    static boolean isMigrating(@Nullable Throwable failure) {
        return failure != null && (failure instanceof PartitionMigratingException || isMigrating(failure.getCause()));
    }

    private static boolean isRejection(@Nullable Throwable failure) {
        Throwable reason = (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause()
                : failure;
        return reason instanceof SplitBrainProtectionException;
    }

}
