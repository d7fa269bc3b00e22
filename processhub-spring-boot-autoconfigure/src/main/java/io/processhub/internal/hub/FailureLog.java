package io.processhub.internal.hub;

import java.util.function.LongSupplier;

import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.LogRateLimiter;
import org.slf4j.Logger;

/**
 * Logs what a hub has survived. What fails at the same place again, as a strategy may at
 * every step of the hub, is logged every ten seconds, or it would fill the disk. Used by
 * the hub's loop only.
 */
final class FailureLog {

    private static final Logger log = EscapingLogger.of(FailureLog.class);

    private final String hubId;

    private final LongSupplier nanos;

    private final LogRateLimiter repetitions = new LogRateLimiter();

    FailureLog(String hubId, LongSupplier nanos) {
        this.hubId = hubId;
        this.nanos = nanos;
    }

    void add(Effect.Report report) {
        String more = this.repetitions.next(report.what(), report.failure(), this.nanos.getAsLong());
        if (more != null) {
            log.error("hub {}: {}{}; it goes on", this.hubId, report.what(), more, report.failure());
        }
    }

}
