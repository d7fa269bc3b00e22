package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.processhub.HubScheduled.Missed;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a schedule, and its transitions. Its JSON form is also what
 * operators see, so the names of the components must not change.
 * <p>
 * Add components only to this record. After a rollback, the older release keeps unknown
 * fields of the state itself, but cannot replace a {@link Run} that has any.
 *
 * @param schedule the cron expression or interval from which the next run was computed
 * @param nextRun the scheduled time of the earliest run that was neither started nor
 * skipped
 * @param lastTime the scheduled time of the latest run that was started or skipped, not
 * counting triggered runs
 * @param running the run that has started and whose end has not been recorded
 * @param lastRun the latest run that has ended
 * @param history the latest runs that have ended, newest first. It is null or outdated if
 * a release without a history wrote the state, so read it with {@link #recentRuns()}.
 */
public record ScheduleState(String schedule, Instant nextRun, @Nullable Instant lastTime, @Nullable Run running,
        @Nullable Run lastRun, @Nullable List<Run> history) {

    /** The maximum length of a run's error. */
    static final int MAX_ERROR_LENGTH = 500;

    private static final int MAX_RUNS = 20;

    /** An upper bound for the bytes of a state without its history. */
    private static final int SIZE_WITHOUT_HISTORY = 4096;

    /** How late a run may start before {@link Missed#SKIP} skips it. */
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** How a run ended. */
    public enum Outcome {

        SUCCEEDED, FAILED, INTERRUPTED

    }

    /** One run. Its outcome is null while it is executing. */
    public record Run(Instant scheduledTime, Instant startedAt, String member, @Nullable Instant endedAt,
            @Nullable Outcome outcome, @Nullable String error) {

        /** Return an upper bound for its bytes. JSON needs up to six for a character. */
        private int maxSize() {
            return 256 + this.member.length() + ((this.error != null) ? 6 * this.error.length() : 0);
        }

    }

    /**
     * Return the stored state, adapted to this member's timetable if that differs. A run
     * that is already due stays due.
     */
    static ScheduleState of(@Nullable ScheduleState stored, Timetable timetable, Instant now) {
        if (stored == null) {
            return new ScheduleState(timetable.describe(), timetable.first(now, null), null, null, null, List.of());
        }
        return stored.schedule.equals(timetable.describe()) ? stored
                : new ScheduleState(timetable.describe(),
                        stored.nextRun.isAfter(now) ? timetable.first(now, stored.lastTime) : stored.nextRun,
                        stored.lastTime, stored.running, stored.lastRun, stored.history);
    }

    /** Start the run that is due, or skip it. The next time must not be in the future. */
    ScheduleState advance(Timetable timetable, Missed missed, Instant now, String member) {
        boolean all = missed == Missed.RUN_ALL
                && !(timetable instanceof Timetable.Interval interval && interval.fromEnd());
        Instant time = all ? this.nextRun : timetable.latest(this.nextRun, now);
        ScheduleState advanced = new ScheduleState(this.schedule, timetable.after(time, now), time, null, this.lastRun,
                this.history);
        return skips(missed, time, now) ? advanced : advanced.start(time, now, member);
    }

    /** Return whether it is too late to start the run for a time. */
    static boolean skips(Missed missed, Instant time, Instant now) {
        return missed == Missed.SKIP && now.isAfter(time.plus(TOLERANCE));
    }

    /** Start a run without changing the next time. */
    ScheduleState start(Instant time, Instant now, String member) {
        return new ScheduleState(this.schedule, this.nextRun, this.lastTime,
                new Run(time, now, member, null, null, null), this.lastRun, this.history);
    }

    /** Record the end of the current run. A fixed delay counts from now. */
    ScheduleState end(Run run, Outcome outcome, @Nullable String error, Timetable timetable, Instant now) {
        Instant next = run.scheduledTime.equals(this.lastTime) ? timetable.after(run.scheduledTime, now) : this.nextRun;
        Run ended = new Run(run.scheduledTime, run.startedAt, run.member, now, outcome, error);
        return new ScheduleState(this.schedule, next.isAfter(this.nextRun) ? next : this.nextRun, this.lastTime, null,
                ended, prepend(ended, recentRuns()));
    }

    /** Return the latest runs that have ended, newest first. */
    List<Run> recentRuns() {
        List<Run> stored = Objects.requireNonNullElse(this.history, List.of());
        return (this.lastRun == null || stored.contains(this.lastRun)) ? stored : prepend(this.lastRun, stored);
    }

    private static List<Run> prepend(Run latest, List<Run> earlier) {
        return Stream.concat(Stream.of(latest), earlier.stream()).limit(MAX_RUNS).toList();
    }

    /**
     * Drop the oldest runs of the history that could exceed a size, because a schedule
     * whose state cannot be stored does not run.
     */
    ScheduleState fitInto(int maxStateSize) {
        List<Run> fitting = new ArrayList<>();
        int size = SIZE_WITHOUT_HISTORY;
        for (Run run : recentRuns()) {
            size += run.maxSize();
            if (size <= maxStateSize) {
                fitting.add(run);
            }
        }
        return new ScheduleState(this.schedule, this.nextRun, this.lastTime, this.running, this.lastRun,
                List.copyOf(fitting));
    }

}
