package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.HubNotRunningException;
import io.processhub.IdempotencyConflictException;
import io.processhub.internal.execution.mailbox.IdempotencyKey;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Backoff;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Retries a call with an idempotency key while its outcome is unknown.
 */
final class CallRetries {

    private static final Backoff PAUSES = Backoff.doubling(Duration.ofMillis(20), Duration.ofMillis(500));

    private static final Threads THREADS = Threads.virtual("processhub-retry");

    private final long deadline;

    private final Function<IdempotencyKey, CompletableFuture<@Nullable Object>> send;

    /**
     * Create an instance.
     * @param deadline the {@link Time#nanos()} at which the call times out
     * @param send makes one attempt
     */
    CallRetries(long deadline, Function<IdempotencyKey, CompletableFuture<@Nullable Object>> send) {
        this.deadline = deadline;
        this.send = send;
    }

    CompletableFuture<@Nullable Object> start(IdempotencyKey key) {
        return attempt(key, 1, null);
    }

    private CompletableFuture<@Nullable Object> attempt(IdempotencyKey key, int number,
            @Nullable ChildCallException earlier) {
        return this.send.apply(key).exceptionallyCompose((thrown) -> {
            Throwable cause = (thrown instanceof CompletionException && thrown.getCause() != null) ? thrown.getCause()
                    : thrown;
            if (!(cause instanceof ChildCallException last)) {
                // The hub has rejected only the retry, so the outcome is still unknown.
                return CompletableFuture
                    .failedFuture((earlier != null && cause instanceof HubNotRunningException) ? earlier : cause);
            }
            boolean mayHaveRun = earlier != null && !earlier.wasNotExecuted();
            ChildCallException failure = (mayHaveRun && last.reason() == Reason.CHILD_STOPPED) ? new ChildCallException(
                    last.key(), last.reason(), String.valueOf(last.getMessage()), null, false, true) : last;
            boolean unknown = failure.reason() == Reason.MEMBER_GONE || failure.reason() == Reason.CHILD_STOPPED;
            Duration pause = PAUSES.delay(number);
            if (unknown && this.deadline - Time.nanos() > pause.toNanos()) {
                return CompletableFuture.runAsync(() -> {
                }, Scheduler.SHARED.delaying(pause, THREADS))
                    .thenCompose((_) -> attempt(key.retried(), number + 1, failure));
            }
            return CompletableFuture
                .failedFuture((earlier == null || unknown || failure instanceof IdempotencyConflictException) ? failure
                        : afterRetry(failure, earlier));
        });
    }

    /**
     * Return the exception to report when a retry fails. Even if the retry was not
     * executed, a previous attempt may have been, so the outcome is then reported as
     * unknown.
     */
    private static ChildCallException afterRetry(ChildCallException last, ChildCallException earlier) {
        boolean notExecuted = last.wasNotExecuted() && earlier.wasNotExecuted();
        return switch (last.reason()) {
            case TIMED_OUT, NO_QUORUM, OVERLOADED, PARKED, UNKNOWN_CHILD,
                    NOT_SUPPORTED ->
                new ChildCallException(last.key(), Reason.TIMED_OUT,
                        (notExecuted ? "The call was not executed" : "The outcome of the call is unknown")
                                + "; repeat it with the same idempotency key. Last attempt: " + last.getMessage()
                                + ". Attempt before: " + earlier.getMessage(),
                        null, notExecuted, true);
            default -> last;
        };
    }

}
