package io.processhub.internal.hub;

import java.util.function.LongSupplier;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.protocol.Effect;
import org.slf4j.Logger;

/**
 * Logs failures that the hub recovers from. A repeated failure, such as a strategy that
 * throws on every call, is logged at most every ten seconds so that it cannot fill the
 * disk. Used only by the hub's event loop.
 */
final class FailureLog {

    private static final Logger log = EscapingLogger.of(FailureLog.class);

    private final String hubId;

    private final LongSupplier nanos;

    private final LogRateLimiter rateLimiter = new LogRateLimiter();

    FailureLog(String hubId, LongSupplier nanos) {
        this.hubId = hubId;
        this.nanos = nanos;
    }

    void add(Effect.LogFailure report) {
        String more = this.rateLimiter.next(report.what(), report.failure(), this.nanos.getAsLong());
        if (more != null) {
            log.error("Hub {}: {}{}; the hub continues", this.hubId, report.what(), more, report.failure());
        }
    }

}
