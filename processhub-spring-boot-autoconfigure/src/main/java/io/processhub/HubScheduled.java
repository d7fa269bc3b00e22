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
 *
 * <pre>
 * &#064;HubScheduled(name = "nightly-report", cron = "0 0 2 * * *")
 * void report() { ... }
 * </pre>
 * <p>
 * The method must return {@code void}, and takes either no parameter or a
 * {@link ScheduledRun}. Annotations such as {@code @Transactional} apply. Specify exactly
 * one of {@link #cron()}, {@link #fixedRate()} and {@link #fixedDelay()}. Property
 * placeholders are resolved in all text attributes. An invalid attribute, a duplicate
 * name or an unusable method fails the startup.
 * <p>
 * Runs do not overlap, and no scheduled time runs twice, provided that the hub uses a
 * quorum strategy or the network is not partitioned. See
 * {@code docs/reference/schedules.md} for clocks, daylight saving time and operation.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Repeatable(HubScheduled.List.class)
public @interface HubScheduled {

    /**
     * The name of the schedule, unique within the application. Its recent runs and its
     * next run are stored under this name, so keep it when you rename the method.
     * @return up to 200 letters, digits, dots, underscores and hyphens
     */
    String name();

    /**
     * A cron expression with six fields, as for Spring's {@code @Scheduled}. The value
     * {@code "-"} disables the schedule.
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
         * Skip them. The latest one still runs if it is at most ten seconds late.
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
