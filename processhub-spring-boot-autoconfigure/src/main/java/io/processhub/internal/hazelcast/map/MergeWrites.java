package io.processhub.internal.hazelcast.map;

import java.time.Duration;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import org.slf4j.Logger;

/**
 * Writes the results of a merge to a store, without failing. After a failure, Hazelcast
 * would discard all entries of the merging member that it has not merged yet, in any map.
 * Thread-safe.
 */
final class MergeWrites {

    private static final Logger log = EscapingLogger.of(MergeWrites.class);

    /** Keeps a store that does not respond from delaying the merge once per entry. */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private volatile long pausedUntil = System.nanoTime();

    void attempt(Runnable write) {
        if (System.nanoTime() - this.pausedUntil < 0) {
            return;
        }
        try {
            write.run();
        }
        catch (RuntimeException ex) {
            this.pausedUntil = System.nanoTime() + PAUSE.toNanos();
            log.warn(
                    "Failed to store the result of a merge after a network partition. The merge continues in memory, and"
                            + " the store is updated when each child is next written: {}",
                    FailureText.withRoot(ex));
        }
    }

}
