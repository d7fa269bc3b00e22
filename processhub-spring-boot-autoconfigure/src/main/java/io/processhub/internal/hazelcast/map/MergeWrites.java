package io.processhub.internal.hazelcast.map;

import java.time.Duration;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogRateLimiter;
import org.slf4j.Logger;

/**
 * Writes the results of a merge to a store, without failing. After a failure, Hazelcast
 * would discard all entries of the merging member that it has not merged yet, in any map.
 * Thread-safe.
 */
final class MergeWrites {

    private static final Logger log = EscapingLogger.of(MergeWrites.class);

    private static final Duration SLOW = Duration.ofSeconds(1);

    /** Keeps a store that does not respond from delaying the merge once per entry. */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private final LogRateLimiter warnings = new LogRateLimiter();

    private volatile long pausedUntil = System.nanoTime();

    void attempt(Runnable write) {
        long begin = System.nanoTime();
        if (begin - this.pausedUntil < 0) {
            return;
        }
        try {
            write.run();
        }
        catch (RuntimeException ex) {
            long now = System.nanoTime();
            if (now - begin > SLOW.toNanos()) {
                this.pausedUntil = now + PAUSE.toNanos();
            }
            String suppressed = this.warnings.next("merge", now);
            if (suppressed != null) {
                log.warn(
                        "Failed to store a result of the merge after a network partition. The merge continues in"
                                + " memory, and the store keeps what either side wrote last{}: {}",
                        suppressed, FailureText.withRoot(ex));
            }
        }
    }

}
