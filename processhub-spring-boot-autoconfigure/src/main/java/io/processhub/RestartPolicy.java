package io.processhub;

import java.time.Duration;

import io.processhub.internal.Values;

/**
 * Determines what happens when a child ends without having been requested to stop.
 *
 * <pre class="code">
 * spec.restart(RestartPolicy.DEFAULT.withMode(Mode.TRANSIENT));
 * </pre>
 * <p>
 * The delay grows with each restart, and is reset by a healthy run, a move or a takeover.
 * See {@code docs/reference/supervision.md} for the exact rules.
 *
 * @param mode the kinds of termination that cause a restart
 * @param maxRestarts the number of restarts that are allowed within the window before the
 * failure is escalated; 0 or more
 * @param within the window in which restarts are counted; positive and at most 365 days
 * @param backoff the delays before restarts
 * @param escalation what happens to a child that exceeds the limit
 */
public record RestartPolicy(Mode mode, int maxRestarts, Duration within, Backoff backoff, Escalation escalation) {

    /**
     * The default policy: {@link Mode#PERMANENT}, at most 100 restarts within 4 seconds,
     * and {@link Backoff#DEFAULT}, which is too slow to reach that limit.
     */
    public static final RestartPolicy DEFAULT = new RestartPolicy(Mode.PERMANENT, 100, Duration.ofSeconds(4),
            Backoff.DEFAULT);

    /** The kinds of termination that cause a restart. */
    public enum Mode {

        /** Restart the child whether it fails or returns normally. */
        PERMANENT,

        /** Restart the child if it fails, and remove it if it returns normally. */
        TRANSIENT,

        /**
         * Never restart the child. Remove it when it ends.
         */
        TEMPORARY

    }

    /** The action to take when a child exceeds its restart limit. */
    public enum Escalation {

        /**
         * Park the child: it stays down until it is restarted manually or moves to
         * another member.
         */
        PARK,

        /**
         * Try the child on the member that would own it next. Park it if it also exceeds
         * the limit there, or if there is no such member.
         */
        RELOCATE

    }

    /**
     * Create a policy that parks a child that exceeds the restart limit.
     * @param mode the kinds of termination that cause a restart
     * @param maxRestarts the number of restarts that are allowed within the window
     * @param within the window in which restarts are counted
     * @param backoff the delays before restarts
     * @throws IllegalArgumentException if {@code maxRestarts} or {@code within} is out of
     * range
     */
    public RestartPolicy(Mode mode, int maxRestarts, Duration within, Backoff backoff) {
        this(mode, maxRestarts, within, backoff, Escalation.PARK);
    }

    /**
     * Create a policy.
     * @throws IllegalArgumentException if {@code maxRestarts} or {@code within} is out of
     * range
     */
    public RestartPolicy {
        Values.check(maxRestarts >= 0, "max-restarts", maxRestarts, "0 or more");
        Values.requirePositive("within", within);
    }

    /**
     * Return a copy of this policy with the given mode.
     * @param mode the kinds of termination that cause a restart
     * @return the modified copy
     */
    public RestartPolicy withMode(Mode mode) {
        return new RestartPolicy(mode, this.maxRestarts, this.within, this.backoff, this.escalation);
    }

    /**
     * Return a copy of this policy with the given escalation.
     * @param escalation what happens to a child that exceeds the limit
     * @return the modified copy
     */
    public RestartPolicy withEscalation(Escalation escalation) {
        return new RestartPolicy(this.mode, this.maxRestarts, this.within, this.backoff, escalation);
    }

    /**
     * Exponential backoff with jitter, similar to Spring's {@code ExponentialBackOff}.
     *
     * @param initial the delay before the first restart; 0 or more
     * @param multiplier the factor by which each delay grows, from 1 to 1000
     * @param max the maximum delay before jitter is applied; at least {@code initial} and
     * at most 365 days
     * @param jitter the fraction by which a delay may be longer or shorter, from 0 to 1
     */
    public record Backoff(Duration initial, double multiplier, Duration max, double jitter) {

        /**
         * The default backoff, which starts at 100 ms and doubles up to 30 seconds, with
         * 20% jitter.
         */
        public static final Backoff DEFAULT = new Backoff(Duration.ofMillis(100), 2, Duration.ofSeconds(30), 0.2);

        /** A backoff that restarts without delay. */
        public static final Backoff NONE = new Backoff(Duration.ZERO, 1, Duration.ZERO, 0);

        /**
         * Create a backoff.
         * @throws IllegalArgumentException if a value is out of range
         */
        public Backoff {
            if (!max.isZero()) {
                Values.requirePositive("backoff.max", max);
            }
            Values.check(!initial.isNegative() && initial.compareTo(max) <= 0, "backoff.initial", initial,
                    "between 0 and backoff.max, " + max);
            Values.check(multiplier >= 1 && multiplier <= 1000, "backoff.multiplier", multiplier, "between 1 and 1000");
            Values.check(jitter >= 0 && jitter <= 1, "backoff.jitter", jitter, "between 0 and 1");
        }

    }

}
