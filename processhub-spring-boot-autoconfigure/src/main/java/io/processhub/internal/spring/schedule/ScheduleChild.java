package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubScheduled;
import io.processhub.MessageReceiver;
import io.processhub.ScheduledRun;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Scope;

/**
 * The child that runs one schedule. It accepts the messages {@link #STATUS} and
 * {@link #TRIGGER}.
 */
@Scope("prototype")
public final class ScheduleChild implements ChildProcess<Void>, Handover<ScheduleState>, MessageReceiver<String> {

    static final String STATUS = "status";

    static final String TRIGGER = "trigger";

    private static final Logger log = EscapingLogger.of(ScheduleChild.class);

    /** The longest sleep, so that the child notices a trigger or a step of the clock. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** How long a confirmed write counts as evidence that the store accepts writes. */
    private static final Duration RECENT_WRITE = Duration.ofSeconds(5);

    private final Schedule schedule;

    private final ScheduleStats stats;

    private final InstantSource clock;

    private final BeanFactory beans;

    private final int maxStateSize;

    /** When the schedule begins if it has no stored state. */
    private final Instant beginning;

    private final AtomicReference<@Nullable Instant> triggeredAt = new AtomicReference<>();

    /** Shared by the incarnations of this child on this member. */
    private final AtomicReference<@Nullable UnconfirmedRun> unconfirmed;

    private volatile @Nullable ScheduleState state;

    private final LogThrottle skips = new LogThrottle(log);

    private Instant savedAt = Instant.MIN;

    ScheduleChild(ChildContext<Void> child, HubSchedules schedules, BeanFactory beans) {
        HubSchedules.Entry entry = schedules.entry(child.key().value());
        this.schedule = entry.schedule();
        this.stats = entry.stats();
        this.unconfirmed = entry.unconfirmed();
        this.clock = schedules.clock();
        this.beginning = this.stats.beginning();
        this.beans = beans;
        this.maxStateSize = entry.hub().hub().maxStateSize();
    }

    @Override
    public void run(ChildContext<Void> child) throws Exception {
        try {
            while (child.isActive()) {
                Duration pause;
                try (AutoCloseable _ = child.deferMove()) {
                    pause = step(child);
                }
                child.sleep(pause);
            }
        }
        finally {
            this.stats.endMeasuring();
        }
    }

    /** Do what is due, and return how long to sleep. */
    private Duration step(ChildContext<Void> child) {
        correctUnconfirmedRun(child);
        Timetable timetable = this.schedule.timetable();
        Instant now = this.clock.instant();
        Instant noticed = now;
        String member = child.member().value();
        ScheduleState current = ScheduleState.of(exportState(), timetable, now);
        this.stats.update(current);
        ScheduleState before = current;
        Run unfinished = current.running();
        if (!current.nextRun().isAfter(now) && this.savedAt.isBefore(now.minus(RECENT_WRITE))) {
            // Test the store with a harmless write. If the write of the start failed
            // instead, only this member would know that the run never began.
            save(child, current);
            now = this.clock.instant();
            reportSkip(current.nextRun(), noticed);
        }
        Instant triggered = null;
        if (unfinished != null) {
            boolean repeat = this.schedule.annotation().repeatInterrupted();
            log.warn("The run of schedule {} for {} was interrupted on {}. {}", this.schedule.name(),
                    unfinished.scheduledTime(), unfinished.member(),
                    repeat ? "Repeating it." : "It is not repeated, because repeatInterrupted is not set.");
            this.stats.record(Outcome.INTERRUPTED, 0);
            current = current.end(unfinished, Outcome.INTERRUPTED, null, timetable, now).fitInto(this.maxStateSize);
            current = repeat ? current.start(unfinished.scheduledTime(), now, member) : current;
        }
        else if (!current.nextRun().isAfter(now)) {
            current = current.advance(timetable, this.schedule.annotation().missed(), now, member);
        }
        else {
            triggered = this.triggeredAt.getAndSet(null);
            current = (triggered != null) ? current.start(triggered, now, member) : current;
        }
        if (current == this.state) {
            Duration left = Duration.between(now, current.nextRun());
            return (left.compareTo(POLL_INTERVAL) < 0) ? left : POLL_INTERVAL;
        }
        Run run = current.running();
        this.unconfirmed.set((run != null) ? new UnconfirmedRun(run, before, triggered) : null);
        save(child, current);
        if (!child.isActive() || run != null && unfinished == null && triggered == null && ScheduleState
            .skips(this.schedule.annotation().missed(), run.scheduledTime(), this.clock.instant())) {
            // A stop began during the write, or the write took long. Leave the run to the
            // successor or to the next step.
            if (run != null && child.isActive()) {
                reportSkip(run.scheduledTime(), now);
            }
            save(child, before);
        }
        else if (run != null) {
            this.unconfirmed.set(null);
            if (!execute(child, current, run)) {
                save(child, before);
            }
        }
        this.unconfirmed.set(null);
        return Duration.ZERO;
    }

    /** Warn if only the hub's own writes have made a run too late. */
    private void reportSkip(Instant time, Instant noticed) {
        HubScheduled.Missed missed = this.schedule.annotation().missed();
        if (!ScheduleState.skips(missed, time, noticed) && ScheduleState.skips(missed, time, this.clock.instant())) {
            this.skips.warn("",
                    "The run of schedule {} for {} is skipped, because storing its start took too long and the schedule has missed = SKIP. Check the speed of the store.",
                    this.schedule.name(), time);
        }
    }

    private void correctUnconfirmedRun(ChildContext<Void> child) {
        UnconfirmedRun known = this.unconfirmed.get();
        if (known != null) {
            ScheduleState stored = exportState();
            save(child, known.isRunningIn(stored) ? known.actual() : stored);
            this.triggeredAt.compareAndSet(null, known.trigger());
            this.unconfirmed.set(null);
        }
    }

    private void save(ChildContext<Void> child, ScheduleState next) {
        child.saveAndWait(next);
        this.savedAt = this.clock.instant();
        this.state = next;
        this.stats.markEstablished();
        this.stats.update(next);
    }

    /** Return whether the method has begun. */
    private boolean execute(ChildContext<Void> child, ScheduleState started, Run run) {
        long begin = Time.nanos();
        String error = null;
        CurrentRun current = new CurrentRun(this.schedule.name(), run.scheduledTime(), child);
        try {
            if (invokeOnNewThread(run, current) == RunAttempt.Result.NOT_BEGUN) {
                return false;
            }
            if (current.stopped().get()) {
                // The stored state still names this run, so the successor reports it as
                // interrupted.
                return true;
            }
        }
        catch (Throwable ex) {
            if (!child.isActive()) {
                log.debug("The run of schedule {} was interrupted.", this.schedule.name(), ex);
                return true;
            }
            if (this.stats.isNewFailure(ex)) {
                log.error("The run of schedule {} for {} failed. The next run is not affected.", this.schedule.name(),
                        run.scheduledTime(), ex);
            }
            String text = FailureText.withRoot(ex);
            error = text.substring(0, Math.min(text.length(), ScheduleState.MAX_ERROR_LENGTH));
        }
        finally {
            // A stop is also visible through isActive(), and must not fail the next
            // write.
            Thread.interrupted();
            this.stats.ended();
        }
        Outcome outcome = (error == null) ? Outcome.SUCCEEDED : Outcome.FAILED;
        this.stats.record(outcome, Time.nanos() - begin);
        ScheduleState ended = started.end(run, outcome, error, this.schedule.timetable(), this.clock.instant())
            .fitInto(this.maxStateSize);
        this.unconfirmed.set(new UnconfirmedRun(run, ended, null));
        save(child, ended);
        return true;
    }

    /** A run must not see the thread-local values that an earlier one has left. */
    private RunAttempt.Result invokeOnNewThread(Run run, CurrentRun current) throws Throwable {
        AtomicReference<RunAttempt.Result> result = new AtomicReference<>(RunAttempt.Result.DEFERRED);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Runnable attempts = () -> {
            try (Execution _ = this.stats.begin(run)) {
                while (result.get() == RunAttempt.Result.DEFERRED) {
                    result.set(new RunAttempt(this.schedule, this.stats.codeOwner()).invoke(this.beans, current,
                            current.child()::isActive));
                }
            }
            catch (Throwable ex) {
                failure.set(ex);
            }
        };
        Threads.virtual(Thread.currentThread().getName() + "/run")
            .runAndWait(ThreadContext.delegate(() -> this.stats.measure(attempts)));
        Throwable thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
        return result.get();
    }

    /** Return the stored state, or null if the first write is still pending. */
    @Override
    public @Nullable ScheduleState receive(String message) {
        if (message.equals(TRIGGER)) {
            this.triggeredAt.compareAndSet(null, this.clock.instant());
        }
        return this.state;
    }

    @Override
    public boolean readyToMove() {
        return exportState().running() == null && this.triggeredAt.get() == null;
    }

    @Override
    public ScheduleState exportState() {
        return Objects.requireNonNullElseGet(this.state,
                () -> ScheduleState.of(null, this.schedule.timetable(), this.beginning));
    }

    @Override
    public void importState(ScheduleState stored) {
        // The member that wrote the state may have had a higher limit.
        this.state = stored.fitInto(this.maxStateSize);
    }

    /** One run of the schedule, which records whether it has been told to stop. */
    private static final class CurrentRun implements ScheduledRun {

        private final String name;

        private final Instant scheduledTime;

        private final ChildContext<Void> child;

        private final AtomicBoolean stopped = new AtomicBoolean();

        CurrentRun(String name, Instant scheduledTime, ChildContext<Void> child) {
            this.name = name;
            this.scheduledTime = scheduledTime;
            this.child = child;
        }

        @Override
        public String name() {
            return this.name;
        }

        @Override
        public Instant scheduledTime() {
            return this.scheduledTime;
        }

        ChildContext<Void> child() {
            return this.child;
        }

        AtomicBoolean stopped() {
            return this.stopped;
        }

        @Override
        public long epoch() {
            return this.child.epoch();
        }

        @Override
        public boolean isActive() {
            if (!this.child.isActive()) {
                this.stopped.set(true);
            }
            return !this.stopped.get();
        }

    }

}
