package io.processhub.internal.execution.type;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;

import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.DelayedTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.scheduling.support.PeriodicTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/**
 * Runs the {@code @Scheduled} methods of one running child. Each method has its own
 * virtual thread, which queues one execution and waits for it to finish. Executions
 * therefore never pile up, and a slow child does not delay other children.
 */
final class ChildSchedule {

    private final ScheduledAnnotationBeanPostProcessor parser;

    private final ChildInbox inbox;

    private final List<Thread> threads = new ArrayList<>();

    private boolean closed;

    ChildSchedule(ScheduledAnnotationBeanPostProcessor parser, ChildInbox inbox) {
        this.parser = parser;
        this.inbox = inbox;
    }

    /**
     * Start the schedule, or retry the executions that became due while the child was
     * inactive.
     */
    synchronized void activate() {
        if (this.threads.isEmpty() && !this.closed) {
            this.parser.getScheduledTasks()
                .forEach((task) -> this.threads
                    .add(Threads.virtual("processhub-schedule").start(() -> run(task.getTask()))));
        }
        notifyAll();
    }

    private void run(Task task) {
        Trigger trigger = trigger(task);
        String operation = task.toString().substring(task.toString().lastIndexOf('.') + 1);
        SimpleTriggerContext history = new SimpleTriggerContext();
        try {
            for (Instant due = trigger.nextExecution(history); due != null; due = trigger.nextExecution(history)) {
                Thread.sleep(Duration.between(Time.now(), due));
                Instant started = Time.now();
                while (!this.inbox.submit(Kind.SCHEDULED, operation, true, (_) -> task.getRunnable().run()).get()) {
                    awaitRetry();
                    // Do not catch up on executions that were missed in the meantime.
                    due = Time.now();
                }
                history.update(due, started, Time.now());
            }
        }
        catch (InterruptedException | ExecutionException ex) {
            // The child has ended, so stop scheduling its method.
        }
    }

    @SuppressWarnings("WaitNotInLoop")
    private synchronized void awaitRetry() throws InterruptedException {
        TimeUnit.SECONDS.timedWait(this, 1);
    }

    private static Trigger trigger(Task task) {
        if (task instanceof IntervalTask interval) {
            PeriodicTrigger trigger = new PeriodicTrigger(interval.getIntervalDuration());
            trigger.setInitialDelay(interval.getInitialDelayDuration());
            trigger.setFixedRate(task instanceof FixedRateTask);
            return trigger;
        }
        if (task instanceof DelayedTask once) {
            return (history) -> (history.lastCompletion() == null) ? Time.now().plus(once.getInitialDelayDuration())
                    : null;
        }
        return ((TriggerTask) task).getTrigger();
    }

    synchronized void close() {
        this.closed = true;
        this.threads.forEach(Thread::interrupt);
        this.parser.destroy();
    }

}
