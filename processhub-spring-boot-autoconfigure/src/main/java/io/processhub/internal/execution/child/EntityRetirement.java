package io.processhub.internal.execution.child;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildCallException;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.LocalTask;
import io.processhub.internal.execution.mailbox.MailboxWork;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Ends the incarnation of an entity that has been deleted or repaired, or that could not
 * be activated, and replies to the calls that this affects. Thread-safe.
 */
final class EntityRetirement {

    private static final Logger log = EscapingLogger.of(Incarnation.class);

    /**
     * How long an entity that cannot be activated waits for the call that requested the
     * activation.
     */
    private static final Duration FIRST_CALL = Duration.ofMillis(200);

    private final Incarnation child;

    private final ChildHost host;

    private volatile boolean failedToActivate;

    private volatile @Nullable CompletableFuture<Boolean> deletion;

    EntityRetirement(Incarnation child) {
        this.child = child;
        this.host = child.host();
    }

    /**
     * End an entity whose state has been deleted or replaced. The bean's fields are
     * outdated, so it must not serve another call.
     */
    void retire(boolean deleted) {
        if (deleted) {
            this.deletion = this.host.supervisor().deletions().deleted(this.child.key());
        }
        giveBack(this.child.mailbox().closeAfterFirstCall(Duration.ZERO));
        this.child.complete();
    }

    /**
     * Return the work that has not started. The hub's own requests would activate a
     * deleted entity again, so they end here. Polling finds any stored message.
     */
    private void giveBack(List<MailboxWork> unstarted) {
        boolean staysDeleted = this.deletion != null && this.host.types().worksUncalled(this.child.type());
        List<MailboxWork> returned = new ArrayList<>();
        for (MailboxWork work : unstarted) {
            if (staysDeleted && work instanceof IncomingCall call
                    && (call.command() == HubCommand.ACTIVATE || call.command() == HubCommand.DELIVER)) {
                call.reply(new CallResult.Shared(null));
            }
            else {
                returned.add(work);
            }
        }
        this.child.mailbox().giveBack(returned);
    }

    /** Execute a request to repair or expire the entity. */
    void maintain(IncomingCall call) {
        new EntityMaintenance(this.host.checkpoints().settings(), this.host.types()).execute(call, this.child.state(),
                this.child.claim().loader(), this::retire);
    }

    /**
     * Acknowledge a deletion once no takeover can bring the entity back. Another call
     * that has deleted it must not time out, because its own changes are committed, so it
     * waits for at most half of its remaining time. A message has no caller, and its row
     * was deleted with the entity, so there is no acknowledgment to delay.
     */
    void reply(MailboxWork work, CallResult result) {
        CompletableFuture<Boolean> pending = this.deletion;
        if (pending == null || result instanceof CallResult.Failed || !(work instanceof IncomingCall call)) {
            work.reply(result);
        }
        else if (call.command() == HubCommand.DELETE) {
            pending.thenAcceptAsync((recorded) -> call.reply(recorded ? result : CallResult.Failed.of(
                    ChildCallException.Reason.CHILD_STOPPED,
                    "the deletion was not confirmed, because this member lost its claim on the entity or could not record it")),
                    pending.isDone() ? Runnable::run : Threads.virtual("processhub-confirm")::start);
        }
        else {
            pending.copy()
                .completeOnTimeout(false, (call.deadline() - Time.nanos()) / 2, TimeUnit.NANOSECONDS)
                .thenRunAsync(() -> call.reply(result),
                        pending.isDone() ? Runnable::run : Threads.virtual("processhub-confirm")::start);
        }
    }

    /**
     * Fail the queued calls of an entity that could not be activated. The entity is not
     * restarted, because its next call or its alarm activates it again.
     */
    ExitReason activationFailed(Throwable ex) {
        if (this.child.exitReasons().isFirstFailure("could not be activated", ex)) {
            log.warn("Entity {} could not be activated; its waiting calls fail", this.child.key(), ex);
        }
        this.host.timers()
            .failedActivation()
            .record("Entity " + this.child.key()
                    + " could not be activated. The log and the dashboard's Entities view show the cause.");
        this.child.claim().discardBean();
        this.child.state().recordError("activation", ex);
        this.failedToActivate = true;
        List<MailboxWork> calls = this.child.mailbox().closeAfterFirstCall(FIRST_CALL);
        for (int i = 0; i < calls.size(); i++) {
            MailboxWork call = calls.get(i);
            if (call instanceof IncomingCall request && !request.isExpired() && repair(request)) {
                giveBack(calls.subList(i + 1, calls.size()));
                break;
            }
            if (call instanceof LocalTask task) {
                task.drop();
            }
            else {
                call.reply(CallResult.Failed.notExecuted(ChildCallException.Reason.CHILD_STOPPED,
                        "the call was not executed, because the entity could not be activated: "
                                + FailureText.withRoot(ex)));
            }
        }
        return new ExitReason.Completed();
    }

    /** Execute a call if it needs no bean, and return whether it did. */
    private boolean repair(IncomingCall call) {
        switch (call.command()) {
            case DELETE -> deleteUnread(call);
            case MAINTAIN -> maintain(call);
            case null, default -> {
                return false;
            }
        }
        return true;
    }

    private void deleteUnread(IncomingCall call) {
        try {
            ChildState unread = this.child.claim().loader().load(true);
            unread.stage(StateJournal::delete);
            unread.confirm();
            this.failedToActivate = false;
            this.deletion = this.host.supervisor().deletions().deleted(this.child.key());
            reply(call, new CallResult.Shared(null));
        }
        catch (InterruptedException | RuntimeException ex) {
            call.fail(ChildCallException.Reason.CHILD_STOPPED,
                    "the deletion was not confirmed: " + FailureText.withRoot(ex));
        }
    }

    /** Return whether this entity could not be activated, and has not been deleted. */
    boolean hasFailedToActivate() {
        return this.failedToActivate;
    }

}
