package io.processhub.internal.entity;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.runtime.RecentFailure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Summarizes the failed alarms of a member in the log, because an outage of another
 * service fails thousands at once. Thread-safe.
 */
final class AlarmFailures {

    private static final Logger log = EscapingLogger.of(AlarmTimer.class);

    private final LogRateLimiter limiter = new LogRateLimiter();

    private final RecentFailure last = new RecentFailure();

    void report(ChildKey key, String type, Throwable failure) {
        this.last.record(key + ": " + FailureText.withRoot(failure));
        String suppressed = this.limiter.next(List.of(type, failure.getClass()), System.nanoTime());
        if (suppressed != null) {
            log.warn("The alarm of child {} failed; it is retried after a delay that grows from 1 s to 1 min{}.", key,
                    suppressed, failure);
        }
    }

    @Nullable String recent() {
        return this.last.get();
    }

}
