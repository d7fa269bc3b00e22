package io.processhub.internal.spring.schedule;

import java.time.Instant;

import io.processhub.internal.spring.schedule.ScheduleState.Run;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows about a run whose start or end it could not confirm. The failed
 * write restarts the schedule's child, and the stored state may then name the run as
 * executing although it never began or has ended.
 *
 * @param actual the state that is correct if the stored one still names the run
 * @param trigger the time of the trigger that requested the run, if the run never began
 */
record UnconfirmedRun(Run run, ScheduleState actual, @Nullable Instant trigger) {

    boolean isRunningIn(ScheduleState stored) {
        Run running = stored.running();
        // A custom serializer may not preserve nanoseconds.
        return running != null && running.member().equals(this.run.member())
                && running.startedAt().toEpochMilli() == this.run.startedAt().toEpochMilli()
                && running.scheduledTime().toEpochMilli() == this.run.scheduledTime().toEpochMilli();
    }

}
