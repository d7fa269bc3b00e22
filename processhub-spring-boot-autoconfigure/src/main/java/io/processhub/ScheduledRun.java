package io.processhub;

import java.time.Instant;

/** One run of a {@link HubScheduled} method. The method may take it as its parameter. */
public interface ScheduledRun {

    /**
     * Return the name of the schedule.
     * @return the name
     */
    String name();

    /**
     * Return the time for which this run was scheduled, which is in the past if the run
     * is late. For a run that an operator triggered, this is the time of the trigger.
     * @return the scheduled time
     */
    Instant scheduledTime();

    /**
     * Return the fencing token of this run.
     * @return the epoch of the schedule's child
     * @see ChildContext#epoch()
     */
    long epoch();

    /**
     * Return whether this run may continue. A long run should check it between steps.
     * Once this method has returned {@code false}, the run counts as interrupted.
     * @return {@code false} if the member is shutting down or has lost its lease
     * @see ChildContext#isActive()
     */
    boolean isActive();

}
