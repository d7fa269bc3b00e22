package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.ReplyGate;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passivates one active entity. The passivation is queued in the entity's mailbox like a
 * call. It writes the entity's state, and then ends the entity unless a call has arrived
 * in the meantime. A call that arrives after the end is returned to the calling member,
 * which activates the entity again. This class is thread-safe.
 */
public final class Passivation {

    private static final Logger log = EscapingLogger.of(Passivation.class);

    private static final LogThrottle failures = new LogThrottle(log);

    /**
     * How long a newly activated entity is protected from passivation while its first
     * call has not arrived.
     */
    private static final long FIRST_CALL = Duration.ofSeconds(1).toNanos();

    private static final long RETRY_DELAY = Duration.ofSeconds(5).toNanos();

    private final TimedChild incarnation;

    private final ReplyGate gate;

    private final Duration idleTimeout;

    private final long activatedAt = Time.nanos();

    private volatile long notBefore = this.activatedAt;

    private volatile boolean requested;

    public Passivation(TimedChild incarnation, ReplyGate gate, Duration idleTimeout) {
        this.incarnation = incarnation;
        this.gate = gate;
        this.idleTimeout = idleTimeout;
        gate.touch();
    }

    /** A closed mailbox is not final: a failed handover opens a new one. */
    boolean isRequested() {
        return this.requested || this.incarnation.mailbox().isClosed();
    }

    /**
     * Return whether the entity's memory will be freed soon. A call that has overtaken
     * the passivation, or an event that waits for a connection, can delay it
     * indefinitely.
     */
    boolean isEnding() {
        ChildMailbox mailbox = this.incarnation.mailbox();
        return (this.requested && !mailbox.hasBlockedWork()) || mailbox.isClosed();
    }

    /** An entity that was activated only for an alarm is idle as soon as that fails. */
    boolean isIdle(Instant now, @Nullable AlarmTimer alarm) {
        return alarm != null && alarm.awaitsRetry() && this.gate.uses() == 0
                || now.toEpochMilli() - this.gate.lastUsedMillis() >= this.idleTimeout.toMillis();
    }

    long lastUsedNanos() {
        return this.gate.lastUsedNanos();
    }

    /**
     * Start the passivation, unless the entity is busy, expects its first call, has a due
     * alarm that has not failed, or recently failed to passivate. Called by one thread at
     * a time; never blocks.
     * @return whether the passivation was started
     */
    boolean request(Instant now, @Nullable AlarmTimer alarm) {
        long nanos = Time.nanos();
        long uses = this.gate.uses();
        boolean expectsCall = uses == 0 && nanos - this.activatedAt < FIRST_CALL
                && (alarm == null || !alarm.wasAttempted());
        boolean expectsAlarm = this.incarnation.state().isAlarmDue(now) && (alarm == null || !alarm.awaitsRetry());
        if (nanos - this.notBefore < 0 || expectsCall || expectsAlarm || this.incarnation.mailbox().isBusy()) {
            return false;
        }
        this.requested = true;
        this.incarnation.submit(Kind.PASSIVATION, "passivation", false, (_) -> passivate(uses))
            .thenRun(() -> this.requested = false);
        return true;
    }

    /** Return when the entity becomes idle unless it is called. */
    public Instant idleAt() {
        return Instant.ofEpochMilli(this.gate.lastUsedMillis() + this.idleTimeout.toMillis());
    }

    /**
     * Attempt the passivation in place of {@link #request}, for a test kit.
     * @return completes after the attempt; fails if the state cannot be written
     */
    public CompletableFuture<Boolean> passivateNow() {
        CompletableFuture<Boolean> attempt = new CompletableFuture<>();
        this.incarnation.submit(Kind.PASSIVATION, "passivation", false, (_) -> {
            try {
                this.incarnation.state().writeUnsaved();
                completeIfUnused(this.gate.uses());
            }
            catch (RuntimeException ex) {
                attempt.completeExceptionally(ex);
            }
        }).thenAccept(attempt::complete);
        return attempt;
    }

    private void passivate(long uses) {
        if (this.gate.uses() != uses) {
            return;
        }
        try {
            this.incarnation.state().writeUnsaved();
        }
        catch (RuntimeException ex) {
            this.notBefore = Time.nanos() + RETRY_DELAY;
            failures.warn(LogThrottle.at("", ex), "Entity {} stays active because its state could not be written: {}",
                    this.incarnation.key(), FailureText.withRoot(ex));
            return;
        }
        completeIfUnused(uses);
    }

    private void completeIfUnused(long uses) {
        if (this.incarnation.mailbox().closeIfAlone(() -> this.gate.uses() == uses)) {
            this.incarnation.complete();
        }
    }

}
