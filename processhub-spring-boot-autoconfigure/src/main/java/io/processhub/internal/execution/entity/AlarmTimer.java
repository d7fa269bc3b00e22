package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

import io.processhub.AlarmListener;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.mailbox.LocalTask;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.background.WorkKind;
import io.processhub.internal.support.health.RecentFailure;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Backoff;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Invokes a child's {@code onAlarm} method when its alarm is due. The invocation is
 * queued in the child's mailbox like a call. This class is thread-safe.
 */
public final class AlarmTimer {

    private static final Logger log = EscapingLogger.of(AlarmTimer.class);

    /** How long an alarm waits that was not executed, usually because of a move. */
    private static final long REJECTED_DELAY = Duration.ofMillis(500).toNanos();

    public static final Backoff RETRIES = Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));

    private final TimedChild incarnation;

    private final InstantSource clock;

    private final Admission admission;

    private final RecentFailure failures;

    private volatile boolean queued;

    private volatile boolean running;

    private volatile boolean attempted;

    private volatile Retry retry = new Retry(0, Instant.MIN);

    AlarmTimer(TimedChild incarnation, InstantSource clock, Admission admission, RecentFailure failures) {
        this.admission = admission;
        this.failures = failures;
        this.incarnation = incarnation;
        this.clock = clock;
    }

    boolean isDue(Instant time) {
        Instant alarm = this.incarnation.state().alarm();
        return alarm != null && !alarm.isAfter(time);
    }

    String type() {
        return this.incarnation.type();
    }

    /**
     * Queue the alarm if it is due, and return its condition. Called by one thread at a
     * time; never blocks.
     */
    AlarmStatus tick(Instant now) {
        StateBinding state = this.incarnation.state();
        Instant alarm = state.isAlarmDue(now) ? state.alarm() : null;
        if (alarm == null) {
            return AlarmStatus.NONE;
        }
        if (!this.queued && !now.isBefore(this.retry.notBefore())) {
            this.queued = true;
            this.admission.work().execute(this.admission.kind(), type(), this::submit);
        }
        if (isFailing()) {
            return new AlarmStatus(Duration.ZERO, 1, null);
        }
        return this.running ? AlarmStatus.NONE : new AlarmStatus(Duration.between(alarm, now), 0, null);
    }

    /**
     * Return whether the alarm is due, and neither a failure nor a call explains that.
     */
    boolean isWaiting(Instant now) {
        return this.incarnation.state().isAlarmDue(now) && !isFailing() && !this.incarnation.mailbox().isExecuting();
    }

    boolean isRunning() {
        return this.running;
    }

    private void submit(BackgroundWork.Task slot) {
        try {
            if (!this.incarnation.submit(Kind.ALARM, "onAlarm", true, (bean) -> deliverInSlot(bean, slot)).join()) {
                slot.release();
                LockSupport.parkNanos(REJECTED_DELAY);
            }
        }
        finally {
            this.queued = false;
        }
    }

    private void deliverInSlot(Object bean, BackgroundWork.Task slot) {
        if (!slot.renew()) {
            return;
        }
        this.running = true;
        this.admission.attempts().increment();
        try {
            deliver(bean);
        }
        finally {
            this.attempted = true;
            this.running = false;
            slot.release();
        }
    }

    /** Return whether an alarm has been delivered to this incarnation. */
    boolean wasAttempted() {
        return this.attempted;
    }

    /** Return whether the last attempt failed and the next has not begun. */
    boolean awaitsRetry() {
        return isFailing() && !this.running;
    }

    private boolean isFailing() {
        return this.retry.failures() > 0;
    }

    /** Return when the alarm is next delivered, or null if none is set. */
    public @Nullable Instant next() {
        Instant alarm = this.incarnation.state().alarm();
        Instant notBefore = this.retry.notBefore();
        return (alarm != null && alarm.isBefore(notBefore)) ? notBefore : alarm;
    }

    /**
     * Deliver the alarm if it is due, in place of {@link #tick}, for a test kit.
     * @return completes when the callback's changes are stored
     */
    public CompletableFuture<Boolean> deliverNow() {
        return this.incarnation.submit(Kind.ALARM, "onAlarm", false, this::deliver);
    }

    private void deliver(Object bean) {
        UnitOfWork unit = Objects.requireNonNull(CurrentWork.unit());
        StateBinding child = unit.child();
        try {
            unit.lock();
            // Check the alarm again, because a call that was queued first may have
            // changed it.
            Instant due = (child.awaitEarlierCommits() && child.isAlarmDue(this.clock.instant())) ? child.alarm()
                    : null;
            if (due != null) {
                unit.handlesAlarm(due);
                ((AlarmListener) bean).onAlarm();
                unit.flush();
                this.retry = new Retry(0, this.retry.notBefore());
            }
        }
        catch (Throwable ex) {
            if (!unit.failures().wasDeniedShare(ex)) {
                retryLater(ex);
            }
            throw new LocalTask.ReportedFailure(ex);
        }
    }

    private void retryLater(Throwable failure) {
        int count = this.retry.failures() + 1;
        this.retry = new Retry(count, this.clock.instant().plus(RETRIES.delay(count)));
        StateBinding.Child child = this.incarnation.state().child();
        this.failures.record(child.key() + ": " + FailureText.withRoot(failure));
        // An outage of another service fails thousands of alarms at once.
        if (child.failures().isFirst(child.key(), child.type(), "failed in onAlarm", failure)) {
            log.warn("The alarm of child {} failed; it is retried after a delay that grows from 1 s to 1 min.",
                    child.key(), failure);
        }
    }

    /** The retry state of a failing alarm, which outlasts a restart of its child. */
    record Retry(int failures, Instant notBefore) {
    }

    @Nullable Retry backoff() {
        return isFailing() ? this.retry : null;
    }

    void resume(Retry backoff) {
        this.retry = backoff;
    }

    /** Where alarms wait for their turn. In a mailbox, they would delay calls. */
    static final class Admission {

        /** How long a slot is reserved for an alarm that waits behind calls. */
        private static final Duration RESERVATION = Duration.ofMillis(100);

        private final BackgroundWork work;

        private final WorkKind kind;

        private final LongAdder attempts = new LongAdder();

        Admission(BackgroundWork work, int limit) {
            this.work = work;
            this.kind = new WorkKind("alarms", limit, limit, limit, RESERVATION, false, true);
        }

        BackgroundWork work() {
            return this.work;
        }

        WorkKind kind() {
            return this.kind;
        }

        LongAdder attempts() {
            return this.attempts;
        }

    }

}
