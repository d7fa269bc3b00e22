package io.processhub.internal.child;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

import io.processhub.AlarmListener;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.state.StateJournal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Invokes a child's {@code onAlarm} method when its alarm is due. The invocation is
 * queued in the child's mailbox like a call. This class is thread-safe.
 */
final class AlarmTimer {

    private static final Logger log = EscapingLogger.of(AlarmTimer.class);

    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private final Incarnation incarnation;

    private final InstantSource clock;

    private volatile boolean queued;

    private volatile Duration delay = Duration.ZERO;

    private volatile Instant notBefore = Instant.MIN;

    AlarmTimer(Incarnation incarnation, InstantSource clock) {
        this.incarnation = incarnation;
        this.clock = clock;
    }

    /** Queue the alarm if it is due. Called by one thread at a time; never blocks. */
    void tick(Instant now) {
        if (!this.queued && !now.isBefore(this.notBefore) && this.incarnation.claim().state().isAlarmDue(now)) {
            this.queued = true;
            this.incarnation.submit("onAlarm", this::deliver).thenRun(() -> this.queued = false);
        }
    }

    /** Return when the alarm is next delivered, or null if none is set. */
    @Nullable Instant next() {
        Instant alarm = this.incarnation.claim().state().alarm();
        return (alarm != null && alarm.isBefore(this.notBefore)) ? this.notBefore : alarm;
    }

    /**
     * Deliver the alarm if it is due, in place of {@link #tick}, for a test kit.
     * @return completes when the callback's changes are stored
     */
    CompletableFuture<Boolean> deliverNow() {
        return this.incarnation.submit("onAlarm", (bean) -> {
            deliver(bean);
            ConfirmedWrites writes = this.incarnation.claim().state().writes();
            if (writes != null) {
                writes.confirm();
            }
        });
    }

    private void deliver(Object bean) {
        ChildState state = this.incarnation.claim().state();
        ConfirmedWrites writes = state.writes();
        // Check the alarm again, because a call that was queued first may have changed
        // it.
        if (writes == null || !state.isAlarmDue(this.clock.instant())) {
            return;
        }
        long before = writes.read(StateJournal::changes);
        try {
            ((AlarmListener) bean).onAlarm();
            writes.change((journal) -> journal.alarmHandled(before));
            this.delay = Duration.ZERO;
        }
        catch (Throwable ex) {
            retryLater(ex);
        }
    }

    private void retryLater(Throwable failure) {
        boolean first = this.delay.isZero();
        Duration doubled = first ? Duration.ofSeconds(1) : this.delay.multipliedBy(2);
        this.delay = (doubled.compareTo(MAX_DELAY) < 0) ? doubled : MAX_DELAY;
        this.notBefore = this.clock.instant().plus(this.delay);
        if (first) {
            log.warn("The alarm of child {} failed; retrying in 1 s.", this.incarnation.key(), failure);
        }
        else {
            log.warn("The alarm of child {} failed again; retrying in {} s: {}", this.incarnation.key(),
                    this.delay.toSeconds(), FailureText.withRoot(failure));
        }
    }

}
