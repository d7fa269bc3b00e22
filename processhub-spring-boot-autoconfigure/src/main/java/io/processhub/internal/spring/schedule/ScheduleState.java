package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;

import io.processhub.HubScheduled.Missed;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a schedule, and its transitions. Its JSON form is also what
 * operators see, so the names of the components must not change.
 *
 * @param schedule the cron expression or interval from which the next run was computed
 * @param nextRun the scheduled time of the earliest run that was neither started nor
 * skipped
 * @param lastTime the scheduled time of the latest run that was started or skipped, not
 * counting triggered runs
 * @param running the run that has started and whose end has not been recorded
 * @param lastRun the latest run that has ended
 */
public record ScheduleState(String schedule, Instant nextRun, @Nullable Instant lastTime, @Nullable Run running,
        @Nullable Run lastRun) {

    /** How late a run may start before {@link Missed#SKIP} skips it. */
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** How a run ended. */
    public enum Outcome {

        SUCCEEDED, FAILED, INTERRUPTED

    }

    /** One run. Its outcome is null while it is executing. */
    public record Run(Instant scheduledTime, Instant startedAt, String member, @Nullable Instant endedAt,
            @Nullable Outcome outcome, @Nullable String error) {
    }

    /**
     * Return the stored state, adapted to this member's timetable if that differs. A run
     * that is already due stays due.
     */
    static ScheduleState of(@Nullable ScheduleState stored, Timetable timetable, Instant now) {
        if (stored == null) {
            return new ScheduleState(timetable.describe(), timetable.first(now, null), null, null, null);
        }
        return stored.schedule.equals(timetable.describe()) ? stored
                : new ScheduleState(timetable.describe(),
                        stored.nextRun.isAfter(now) ? timetable.first(now, stored.lastTime) : stored.nextRun,
                        stored.lastTime, stored.running, stored.lastRun);
    }

    /** Start the run that is due, or skip it. The next time must not be in the future. */
    ScheduleState advance(Timetable timetable, Missed missed, Instant now, String member) {
        boolean all = missed == Missed.RUN_ALL
                && !(timetable instanceof Timetable.Interval interval && interval.fromEnd());
        Instant time = all ? this.nextRun : timetable.latest(this.nextRun, now);
        ScheduleState advanced = new ScheduleState(this.schedule, timetable.after(time, now), time, null, this.lastRun);
        return skips(missed, time, now) ? advanced : advanced.start(time, now, member);
    }

    /** Return whether it is too late to start the run for a time. */
    static boolean skips(Missed missed, Instant time, Instant now) {
        return missed == Missed.SKIP && now.isAfter(time.plus(TOLERANCE));
    }

    /** Start a run without changing the next time. */
    ScheduleState start(Instant time, Instant now, String member) {
        return new ScheduleState(this.schedule, this.nextRun, this.lastTime,
                new Run(time, now, member, null, null, null), this.lastRun);
    }

    /** Record the end of the current run. A fixed delay counts from now. */
    ScheduleState end(Run run, Outcome outcome, @Nullable String error, Timetable timetable, Instant now) {
        Instant next = run.scheduledTime.equals(this.lastTime) ? timetable.after(run.scheduledTime, now) : this.nextRun;
        return new ScheduleState(this.schedule, next.isAfter(this.nextRun) ? next : this.nextRun, this.lastTime, null,
                new Run(run.scheduledTime, run.startedAt, run.member, now, outcome, error));
    }

}
