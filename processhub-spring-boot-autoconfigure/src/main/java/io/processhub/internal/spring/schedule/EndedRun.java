package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import org.jspecify.annotations.Nullable;

/**
 * A run in the history of a schedule, as operators see it.
 *
 * @param tookMillis its duration, which is unknown if it was interrupted
 */
public record EndedRun(Instant scheduledTime, Instant startedAt, @Nullable Long tookMillis, String member,
        @Nullable Outcome outcome, @Nullable String error) {

    static List<EndedRun> listOf(ScheduleState state) {
        return state.recentRuns()
            .stream()
            .map((run) -> new EndedRun(run.scheduledTime(), run.startedAt(), tookMillis(run), run.member(),
                    run.outcome(), run.error()))
            .toList();
    }

    private static @Nullable Long tookMillis(Run run) {
        // The stored end of an interrupted run is the time of the takeover.
        if (run.endedAt() == null || run.outcome() == Outcome.INTERRUPTED) {
            return null;
        }
        // The clock may have been set back during the run.
        return Math.max(0, Duration.between(run.startedAt(), run.endedAt()).toMillis());
    }

    EndedRun withError(@Nullable String shown) {
        return new EndedRun(this.scheduledTime, this.startedAt, this.tookMillis, this.member, this.outcome, shown);
    }

}
