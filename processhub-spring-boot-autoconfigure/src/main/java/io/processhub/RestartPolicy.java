package io.processhub;

import java.time.Duration;

import io.processhub.internal.Values;

/**
 * Determines what happens when a child ends without having been requested to stop.
 * <p>
 * <strong>Resetting the delay.</strong> The restart delay returns to its initial value
 * after a healthy run, a move or a takeover. A run that ends with a failure was healthy
 * if it meets both of these conditions, not counting the time in the constructor:
 * <ul>
 * <li>It lasted at least as long as {@code within}.</li>
 * <li>It lasted two minutes, or twice as long as the longest failed run since the last
 * reset.</li>
 * </ul>
 * <p>
 * For example, a child whose connection attempts each time out after 60 seconds keeps
 * backing off, whereas a feed that is disconnected every five minutes reconnects at once.
 * To back off from failures that take longer than two minutes, raise {@code within}. If
 * the type has a {@linkplain HubProcess#heartbeatTimeout() heartbeat timeout}, a healthy
 * run needs only a heartbeat and a duration of one second.
 * <p>
 * <strong>Quarantine.</strong> A crashed member cannot report the cause, so the hub
 * counts for each child how many members were lost in a row while they ran it. Two losses
 * are in a row if the second occurs within {@code processhub.restart.crash-window} of the
 * takeover.
 * <ul>
 * <li>After one loss, the children are taken over at once. A temporary child is
 * quarantined instead, unless a temporary child with the same type and arguments runs on
 * a surviving member, and the suspect is no newer than the surviving temporary children
 * of its type.</li>
 * <li>After two losses, a child that stands out is started later, in a
 * <em>screening</em>, which shows whether it crashes its member. The others are taken
 * over at once.</li>
 * <li>After three losses, all are screened, oldest first, in up to eight groups. This
 * takes five losses for a child that has moved between two losses, because its member may
 * keep crashing for unrelated reasons.</li>
 * </ul>
 * <p>
 * A child is healthy if it is not quarantined and has not been through two losses in a
 * row. A suspect stands out if no healthy child has its type, if the healthy children of
 * its type mostly share their arguments and none has the suspect's, or if it was created
 * recently and is the newest of its type. A range of entities never stands out.
 * <p>
 * A screening lasts 1.5 times the time between the previous takeover and crash, plus 2
 * seconds, but no longer than the crash window. If a member is lost while only one child
 * is in screening, that child is quarantined, and the others are taken over at once.
 * <p>
 * If another crash would cost the last member or the quorum, a child that stands out is
 * quarantined provisionally. Its error then reads
 * {@code Quarantined until another member joins}. Its screening starts once the cluster
 * can afford to lose a member, and at least 10 seconds after the join. If another suspect
 * has just started on the same member, the screening waits for up to one crash window, so
 * that the hub can attribute a further crash. If a lost member returns without having
 * restarted, its loss does not count, and the children that it delayed or quarantined
 * start at once.
 * <p>
 * The quarantine has these limits:
 * <ul>
 * <li>A faulty child that does not stand out is found only by the screenings after the
 * third loss, so it crashes at least four members.</li>
 * <li>Unrelated crashes can delay or quarantine an innocent child, particularly a
 * temporary one with unique arguments.</li>
 * <li>The crash window begins at the takeover, so it must also cover the wait for a
 * {@linkplain HubProcess#maxStartsPerSecond() start limit}.</li>
 * <li>Counts and quarantines exist only in memory, and do not survive the loss of all
 * members.</li>
 * </ul>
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
     * and {@link Backoff#DEFAULT}. With these delays, a child never reaches the limit, so
     * it is restarted indefinitely.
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
         * Never restart the child. Remove it when it ends. If its stored arguments or
         * state cannot be read, its start is retried.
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
         * Try the child on the member that would own it next, with a reset failure count.
         * Park it if it also exceeds the limit there, or if there is no such member.
         * <p>
         * A relocated child that is running returns only if its former member restarts,
         * no other member can run it, or you move it or call {@code rebalance()}. A
         * standby on the former member can still be promoted.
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
