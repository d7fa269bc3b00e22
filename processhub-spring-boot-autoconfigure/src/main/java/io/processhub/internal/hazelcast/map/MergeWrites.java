package io.processhub.internal.hazelcast.map;

import java.time.Duration;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Writes the results of a merge to a store, without failing. After a failure, the merging
 * member would discard all entries of the map that it has not merged yet. Thread-safe.
 */
final class MergeWrites {

    private static final Logger log = EscapingLogger.of(MergeWrites.class);

    private static final Duration SLOW = Duration.ofSeconds(1);

    /** Keeps a store that does not respond from delaying the merge once per entry. */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private final LogThrottle warnings = new LogThrottle(log);

    private volatile long pausedUntil = Time.nanos();

    void attempt(Runnable write) {
        long begin = Time.nanos();
        if (begin - this.pausedUntil < 0) {
            return;
        }
        try {
            write.run();
        }
        catch (RuntimeException ex) {
            long now = Time.nanos();
            if (now - begin > SLOW.toNanos()) {
                this.pausedUntil = now + PAUSE.toNanos();
            }
            this.warnings
                .warn("",
                        "Failed to store a result of the merge after a network partition. The merge continues in"
                                + " memory, and the store keeps what either side wrote last: {}",
                        FailureText.withRoot(ex));
        }
    }

}
