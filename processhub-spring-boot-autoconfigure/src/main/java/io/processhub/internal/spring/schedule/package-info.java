/**
 * Runs {@link io.processhub.HubScheduled} methods. Each schedule is an ordinary child
 * ({@link io.processhub.internal.spring.schedule.ScheduleChild}) whose state holds its
 * next and last run.
 * <p>
 * The child confirms a write that advances the next time before it invokes the method, so
 * no successor can run that time again. The child's spec holds no expression: each member
 * uses its own, and notices a change by comparing it with the one in the state.
 * <p>
 * The child sleeps in its {@code run} method instead of using an alarm. An alarm runs in
 * the mailbox, where a long job would block status requests and be reported as hanging.
 * Spring's own scheduler is not involved, so a job can never fall back to running on
 * every member.
 */
@NullMarked
package io.processhub.internal.spring.schedule;

import org.jspecify.annotations.NullMarked;
