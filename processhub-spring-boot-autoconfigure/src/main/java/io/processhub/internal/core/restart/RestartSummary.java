package io.processhub.internal.core.restart;

import java.time.Duration;
import java.util.List;

/**
 * The content of a restart history, in a form that does not depend on a member's clock.
 *
 * @param ages how long ago each restart within the policy's window happened
 * @param attempt the number of restarts since the delay was last reset
 * @param firstRun how long the incarnation ran whose failure caused the initial delay
 * @param longestRetry the longest run among the incarnations that have failed since
 */
public record RestartSummary(List<Duration> ages, int attempt, Duration firstRun, Duration longestRetry) {

    public static final RestartSummary EMPTY = new RestartSummary(List.of(), 0, Duration.ZERO, Duration.ZERO);

}
