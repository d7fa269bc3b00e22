package io.processhub;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean on a schedule, on one member of the cluster at a
 * time.
 * <p>
 * The method must return {@code void}, and takes either no parameter or a
 * {@link ScheduledRun}. It is invoked on a new virtual thread and through the bean's
 * proxy, so annotations such as {@code @Transactional} apply. Specify exactly one of
 * {@link #cron()}, {@link #fixedRate()} and {@link #fixedDelay()}. Property placeholders
 * are resolved in all text attributes.
 * <p>
 * Each schedule is a child of the hub. Its runs do not overlap, and no scheduled time
 * runs twice, provided that the hub uses a quorum strategy or the network is not
 * partitioned.
 * <p>
 * An invalid attribute, a duplicate name or an unusable method, such as an {@code @Async}
 * one, fails the startup.
 * <p>
 * A schedule follows the clock of its member, which is the application's {@code Clock}
 * bean if there is exactly one. A wrong clock makes runs early or late, but does not
 * repeat them, because the hub stores the start of a run before it calls the method. An
 * interrupted run is recorded by the member that takes over, with the time of the
 * takeover as its end. While the store is unavailable, the schedule waits for that write.
 * If its member is lost in the meantime, the write may still be applied, and the run then
 * counts as interrupted although it never began.
 * <p>
 * The {@code processhub} endpoint shows each schedule's member and its next, current and
 * last run. The field {@code unavailable} replaces these details while the schedule is
 * starting, moving, shutting down or paused. The {@code scheduledtasks} endpoint also
 * lists schedules, and reports every failure as a {@link ProcessHubException} that names
 * the original exception.
 *
 * <h2>Operating a schedule</h2>
 * <p>
 * The schedule's child has the ID {@code @schedule/<name>} and the tag
 * {@code processhub.schedule}. You can pause or move it like any other child. A paused
 * schedule cannot be triggered, and is not reported as overdue.
 * <p>
 * A trigger needs write access to the endpoint. The triggered run waits for the current
 * one, and is lost if the member stops before it begins.
 * <p>
 * The hub logs a run that hangs as blocked, with its stack trace. It does so after
 * {@code processhub.calls.blocked-after} or twice the duration of the longest earlier
 * run, whichever is later.
 * <p>
 * The state of a removed or disabled schedule remains, because the hub cannot distinguish
 * a removal from absent members. To delete the state, call
 * {@code hub.stop("@schedule/name")}.
 *
 * <h2>Limits</h2>
 * <ul>
 * <li>Each run causes up to three writes of the schedule's state, and the hub waits for
 * the confirmation of each. While the state cannot be stored, the schedule waits.</li>
 * <li>If two members in a row are lost within a minute while they host a schedule, the
 * hub can quarantine it, even if it is healthy. It does not run until it is
 * released.</li>
 * </ul>
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Repeatable(HubScheduled.List.class)
public @interface HubScheduled {

    /**
     * The name of the schedule, unique within the application. Its last and next run are
     * stored under this name, so keep it when you rename the method.
     * @return up to 200 letters, digits, dots, underscores and hyphens
     */
    String name();

    /**
     * A cron expression with six fields, as for Spring's {@code @Scheduled}. The value
     * {@code "-"} disables the schedule.
     * <p>
     * A disabled schedule is not listed and cannot be triggered.
     * <p>
     * When daylight saving time begins or ends, an expression with fixed hours runs once.
     * A skipped local time runs at the end of the skipped hour, and a repeated one runs
     * only the first time. If the hour field begins with an asterisk, the expression runs
     * twice for a repeated time, and not at all for a skipped one.
     * @return the expression
     */
    String cron() default "";

    /**
     * The time zone of the cron expression.
     * @return a zone ID, or an empty string for the default zone of the member's JVM
     */
    String zone() default "";

    /**
     * The time between the starts of two runs, such as {@code "5m"}.
     * @return a duration with a unit
     */
    String fixedRate() default "";

    /**
     * The time between the end of one run and the start of the next.
     * @return a duration with a unit
     */
    String fixedDelay() default "";

    /**
     * The time before the very first run of a fixed rate or delay. It does not apply
     * again when the schedule moves to another member.
     * @return a duration with a unit, or an empty string to run at once
     */
    String initialDelay() default "";

    /**
     * What to do about times that passed while no member could run the schedule, or while
     * an earlier run was still executing. Does not apply to a fixed delay.
     * @return the policy
     */
    Missed missed() default Missed.RUN_ONCE;

    /**
     * Whether to repeat a run that a crash or a shutdown interrupted. The repetition has
     * the same {@linkplain ScheduledRun#scheduledTime() scheduled time}, so the method
     * must be idempotent.
     * @return {@code true} to run each time at least once, {@code false} for at most once
     */
    boolean repeatInterrupted() default false;

    /**
     * The hub that runs the schedule. Required if the application has several hubs.
     * @return the name of the hub
     */
    String hub() default "";

    /** The policies for missed runs. */
    enum Missed {

        /**
         * Skip them. The latest one still runs if it is at most ten seconds late. The hub
         * logs a warning if a slow store causes a run to be skipped.
         */
        SKIP,

        /** Run the method once, for the latest missed time. */
        RUN_ONCE,

        /** Run the method for each missed time, oldest first. */
        RUN_ALL

    }

    /** Holds the annotations of a method that has several schedules. */
    @Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
    @Retention(RetentionPolicy.RUNTIME)
    @Documented
    @interface List {

        /**
         * The schedules of the method.
         * @return the annotations
         */
        HubScheduled[] value();

    }

}
