package io.processhub.internal.support.health;

import java.time.Duration;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports due work that makes no progress for a minute, although nothing explains that.
 * One thread updates it every few seconds, and any may read it.
 */
public final class Stall {

    private static final Logger log = EscapingLogger.of(Stall.class);

    private static final Duration TOLERATED = Duration.ofMinutes(1);

    /** A pause of this member is reported elsewhere. */
    private final RunningClock clock = new RunningClock(Duration.ofSeconds(20));

    private final String work;

    private long since;

    private long nextWarning;

    private volatile @Nullable String problem;

    /**
     * Begin to watch some work.
     * @param work the plural subject of a sentence
     */
    public Stall(String work) {
        this.work = work;
    }

    /** Record that the work has progressed, has a reason to wait, or is not due. */
    public void end() {
        this.since = this.clock.nanos();
        this.nextWarning = 0;
        if (this.problem != null) {
            this.problem = null;
            log.info("{} are no longer stalled.", this.work);
        }
    }

    /** Return whether {@link #continues} would report the stall. */
    public boolean isLong() {
        return this.clock.nanos() - this.since >= TOLERATED.toNanos();
    }

    /**
     * Record that the work is still waiting.
     * @param cause a clause, if the cause is known
     */
    public void continues(@Nullable String cause) {
        if (isLong()) {
            long waited = this.clock.nanos() - this.since;
            this.problem = this.work + " have made no progress on this member for "
                    + Duration.ofNanos(waited).toSeconds() + " s. "
                    + ((cause != null) ? "Cause: " + cause : "The cause is unknown; take a thread dump.");
            if (waited >= this.nextWarning) {
                this.nextWarning = 2 * waited;
                log.warn("{}", this.problem);
            }
        }
    }

    /** Describe the stall, if there is one. */
    public @Nullable String problem() {
        return this.problem;
    }

}
