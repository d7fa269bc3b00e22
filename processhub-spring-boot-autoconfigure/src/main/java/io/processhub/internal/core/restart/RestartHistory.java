package io.processhub.internal.core.restart;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

import io.processhub.RestartPolicy;
import io.processhub.RestartPolicy.Mode;
import io.processhub.internal.support.time.Backoff;
import io.processhub.restart.ExitReason;

/**
 * Tracks the restarts of one child. The delay grows with each restart, and is reset once
 * an incarnation has run for the policy's {@code within} window. An incarnation that
 * fails must also have run twice as long as each that failed since the last reset,
 * because it may only have been waiting for the same timeout. Two minutes always satisfy
 * this second condition, so that a connection that ends periodically is restored at once.
 * <p>
 * A child is parked when its {@link RestartPolicy} calls for a restart and it has already
 * been restarted {@code maxRestarts} times within that window. The default delays prevent
 * a child from reaching the default limit, so with the defaults it is restarted
 * indefinitely. If the policy specifies {@code RELOCATE}, the hub first offers the child
 * to another member.
 * <p>
 * A parked child keeps its claim in the {@code FAILED} state, and calls to it fail
 * immediately. It runs again after a manual restart, a change of its arguments, or a move
 * to another member.
 */
public final class RestartHistory {

    /** How long an incarnation must run to count as healthy after any failure. */
    private static final Duration HEALTHY_RUN = Duration.ofMinutes(2);

    private final RestartPolicy policy;

    private final long seed;

    private final Deque<Instant> restarts = new ArrayDeque<>(2);

    private int attempt;

    /** How long the incarnation ran whose failure caused the initial delay. */
    private Duration firstRun = Duration.ZERO;

    /** The longest run among the incarnations that have failed after that one. */
    private Duration longestRetry = Duration.ZERO;

    /**
     * Create an empty history.
     * @param policy the child's restart policy
     * @param seed the seed for the jitter; should differ between children, so that those
     * that fail together do not restart together
     */
    public RestartHistory(RestartPolicy policy, long seed) {
        this.policy = policy;
        this.seed = seed;
    }

    /**
     * Continue a history that another member has begun. For internal use only.
     * @param policy the child's restart policy
     * @param seed the seed for the jitter
     * @param summary the other member's history
     * @param now the current time
     */
    public RestartHistory(RestartPolicy policy, long seed, RestartSummary summary, Instant now) {
        this(policy, seed);
        summary.ages().forEach((age) -> this.restarts.add(now.minus(age)));
        this.attempt = summary.attempt();
        this.firstRun = summary.firstRun();
        this.longestRetry = summary.longestRetry();
    }

    /**
     * Return this history for another member. For internal use only.
     * @param now the current time
     * @return the summary
     */
    public RestartSummary summary(Instant now) {
        return new RestartSummary(this.restarts.stream().map((at) -> Duration.between(at, now)).toList(), this.attempt,
                this.firstRun, this.longestRetry);
    }

    /**
     * Decide what happens after an incarnation has ended, and record a restart.
     * @param reason the reason why the incarnation ended
     * @param startedAt the time at which the incarnation started
     * @param now the current time
     * @return the decision
     */
    public RestartDecision onExit(ExitReason reason, Instant startedAt, Instant now) {
        if (!callsForRestart(reason)) {
            return new RestartDecision.Remove();
        }
        this.restarts.removeIf((at) -> !at.isAfter(now.minus(this.policy.within())));
        if (this.restarts.size() >= this.policy.maxRestarts()) {
            return new RestartDecision.Park(parkedBecause(reason));
        }
        recordRun(Duration.between(startedAt, now), reason instanceof ExitReason.Failed);
        this.restarts.add(now);
        return new RestartDecision.Restart(delay(this.attempt++));
    }

    private void recordRun(Duration run, boolean failed) {
        Duration failedRun = (failed && run.compareTo(HEALTHY_RUN) < 0) ? run : Duration.ZERO;
        boolean outlasted = !failed || run.compareTo(timeToOutlast(max(this.firstRun, this.longestRetry))) >= 0;
        if (this.attempt == 0 || outlasted && run.compareTo(this.policy.within()) >= 0) {
            this.attempt = 0;
            this.firstRun = failedRun;
            this.longestRetry = Duration.ZERO;
        }
        else {
            this.longestRetry = max(this.longestRetry, failedRun);
        }
    }

    /**
     * Return the number of restarts since the delay was last reset.
     * @return the number, including a restart that is still being delayed
     */
    public int consecutiveRestarts() {
        return this.attempt;
    }

    /**
     * Return how long the next incarnation must run to outlast the restarts that have
     * failed again.
     * @return the time, which is zero after a single failure
     */
    public Duration recoveryTime() {
        return timeToOutlast(this.longestRetry);
    }

    private Duration timeToOutlast(Duration run) {
        return Collections.min(List.of(run.multipliedBy(2), HEALTHY_RUN));
    }

    private static Duration max(Duration one, Duration other) {
        return (one.compareTo(other) >= 0) ? one : other;
    }

    private boolean callsForRestart(ExitReason reason) {
        return switch (reason) {
            case ExitReason.Stopped _ -> true;
            case ExitReason.Completed _ -> this.policy.mode() == Mode.PERMANENT;
            case ExitReason.Failed failed -> this.policy.mode() != Mode.TEMPORARY || failed.unreadable();
        };
    }

    private String parkedBecause(ExitReason reason) {
        String last = (reason instanceof ExitReason.Failed failed) ? failed.error() : "the child returned";
        int limit = this.policy.maxRestarts();
        String window = this.policy.within()
            .toString()
            .substring("PT".length())
            .replace("H", " h ")
            .replace("M", " min ")
            .replace("S", " s")
            .strip();
        return "parked after " + limit + ((limit == 1) ? " restart" : " restarts") + " within " + window + ": " + last;
    }

    /**
     * Return {@code min(initial * multiplier^attempt, max)}, varied in either direction
     * by up to the fraction {@code jitter}.
     */
    Duration delay(int attempt) {
        RestartPolicy.Backoff policy = this.policy.backoff();
        long nanos = new Backoff(policy.initial(), policy.multiplier(), policy.max()).delay(attempt + 1).toNanos();
        return Duration.ofNanos((long) (nanos * (1 + policy.jitter() * spread(attempt))));
    }

    /**
     * Return a SplitMix64 value from -1 to 1 that depends only on the seed and the
     * attempt.
     */
    private double spread(int attempt) {
        long z = this.seed + attempt * 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return ((z ^ (z >>> 31)) >> 11) * 0x1.0p-52;
    }

    /**
     * Return whether a child has completed permanently, even if it was being asked to
     * stop at the time.
     * @param policy the child's restart policy
     * @param reason the reason why the incarnation ended
     * @return {@code true} if the child returned and its restart mode is not permanent
     */
    public static boolean isDone(RestartPolicy policy, ExitReason reason) {
        return reason instanceof ExitReason.Completed && policy.mode() != RestartPolicy.Mode.PERMANENT;
    }

}
