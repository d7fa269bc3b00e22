package io.processhub.internal.spring.schedule;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

import io.processhub.ProcessHubException;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TaskExecutionOutcome;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Presents a schedule as one of Spring's scheduled tasks. Only a registrar can create
 * such a task, so this class gives one a scheduler that runs nothing.
 */
final class TaskSnapshot extends CompletableFuture<Object> implements ScheduledFuture<Object>, Runnable {

    private final String description;

    private final @Nullable Instant next;

    private TaskSnapshot(String description, @Nullable Instant next) {
        this.description = description;
        this.next = next;
    }

    static ScheduledTask of(Schedule schedule, @Nullable ScheduleStatus status) {
        TaskSnapshot snapshot = new TaskSnapshot(
                Schedule.describe(schedule.method()) + " (" + schedule.name() + " on "
                        + ((status != null && status.member() != null) ? status.member() : "no member") + ")",
                (status != null) ? status.nextRun() : null);
        TaskExecutionOutcome outcome = outcome(status);
        ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();
        registrar.setTaskScheduler((TaskScheduler) Proxy.newProxyInstance(TaskScheduler.class.getClassLoader(),
                new Class<?>[] { TaskScheduler.class },
                (_, method, _) -> method.getName().equals("getClock") ? Time.WALL : snapshot));
        return Objects.requireNonNull(switch (schedule.timetable()) {
            case Timetable.Cron cron -> registrar
                .scheduleCronTask(new CronTask(snapshot, new CronTrigger(cron.expression().toString(), cron.zone())) {
                    @Override
                    public TaskExecutionOutcome getLastExecutionOutcome() {
                        return outcome;
                    }
                });
            case Timetable.Interval delay when delay.fromEnd() ->
                registrar.scheduleFixedDelayTask(new FixedDelayTask(snapshot, delay.interval(), delay.initialDelay()) {
                    @Override
                    public TaskExecutionOutcome getLastExecutionOutcome() {
                        return outcome;
                    }
                });
            case Timetable.Interval rate ->
                registrar.scheduleFixedRateTask(new FixedRateTask(snapshot, rate.interval(), rate.initialDelay()) {
                    @Override
                    public TaskExecutionOutcome getLastExecutionOutcome() {
                        return outcome;
                    }
                });
        });
    }

    private static TaskExecutionOutcome outcome(@Nullable ScheduleStatus status) {
        Run run = (status == null) ? null : (status.running() != null) ? status.running() : status.lastRun();
        if (run == null) {
            return new TaskExecutionOutcome(null, TaskExecutionOutcome.Status.NONE, null);
        }
        if (run.outcome() == null || run.outcome() == Outcome.SUCCEEDED) {
            return new TaskExecutionOutcome(run.startedAt(),
                    (run.outcome() == null) ? TaskExecutionOutcome.Status.STARTED : TaskExecutionOutcome.Status.SUCCESS,
                    null);
        }
        return new TaskExecutionOutcome(run.startedAt(), TaskExecutionOutcome.Status.ERROR,
                new ProcessHubException(Objects.requireNonNullElse(run.error(), "The run was interrupted")));
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return (this.next != null) ? unit.convert(Duration.between(Time.now(), this.next)) : 0;
    }

    @Override
    public int compareTo(Delayed other) {
        return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }

    @Override
    public void run() {
        throw new IllegalStateException("This task only describes a schedule; the hub runs it");
    }

    @Override
    public String toString() {
        return this.description;
    }

}
