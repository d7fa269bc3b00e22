package io.processhub.internal.child;

import java.util.function.Supplier;

import io.processhub.ProcessHubEvent;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.LogText;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.HandoverSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * How an incarnation pauses so that its child can move: it is asked, has to return, and
 * its state is written. Then it ends; or it goes on with the same bean if that failed.
 */
final class Freezing {

    private static final Logger log = EscapingLogger.of(Freezing.class);

    private final Incarnation incarnation;

    private final ExecutionState activity;

    private final Supplier<ChildState> state;

    private final ChildHost host;

    private volatile Effect.@Nullable FreezeChild wanted;

    Freezing(Incarnation incarnation, ExecutionState activity, Supplier<ChildState> state, ChildHost host) {
        this.incarnation = incarnation;
        this.activity = activity;
        this.state = state;
        this.host = host;
    }

    /**
     * Freezes the incarnation unless the child objects, without waiting for either.
     * @param frozen called when it was told to return
     */
    void begin(Effect.FreezeChild freeze, Runnable frozen) {
        ChildState kept = this.state.get();
        if (kept.isPreparedForHandOver() && (freeze.forced() || !kept.consents())) {
            pause(freeze, frozen);
            return;
        }
        Threads.virtual("processhub-freeze-" + LogText.inLine(freeze.key())).start(() -> askAndPause(freeze, frozen));
    }

    private void askAndPause(Effect.FreezeChild freeze, Runnable frozen) {
        try {
            String objection = freeze.forced() ? null : this.state.get().objection();
            if (objection != null) {
                refuse(freeze, true, objection);
                return;
            }
            this.state.get().prepareHandOver();
            pause(freeze, frozen);
        }
        catch (InterruptedException ex) {
            // nobody does that
            Thread.currentThread().interrupt();
        }
    }

    /** Runs nothing of the application, and waits for nothing. */
    private void pause(Effect.FreezeChild freeze, Runnable frozen) {
        this.wanted = freeze;
        // it may be going on with another one by the time this thread does
        ChildMailbox mailbox = this.incarnation.mailbox();
        if (this.activity.freeze(this.incarnation.deferredInterrupt())) {
            this.incarnation.frozen(mailbox);
            frozen.run();
        }
    }

    private void refuse(Effect.FreezeChild freeze, boolean deferred, String reason) {
        this.host.signals()
            .accept(new CoordinatorInput.MoveRefused(freeze.key(), freeze.epoch(), freeze.incarnation(), deferred,
                    reason));
    }

    /** Whether this wish has not made the child end, or go on, yet. */
    boolean isPending(Effect.FreezeChild freeze) {
        return this.wanted == freeze && this.incarnation.isAlive()
                && this.activity.course() == ExecutionState.Course.FROZEN;
    }

    /**
     * Called by the thread of the child when it is frozen: writes its state. Answers
     * whether the child goes on here.
     * @throws InterruptedException if it has to stop
     */
    boolean goesOn() throws InterruptedException {
        Effect.FreezeChild freeze = this.wanted;
        if (freeze == null || !freeze.handover() || !this.state.get().isKept()) {
            return false;
        }
        ChildState.HandedOver handedOver = this.state.get().handOver();
        String problem = handedOver.problem();
        if (problem == null) {
            tell(ProcessHubEvent.HandoverOutcome.DELIVERED, handedOver.bytes(), null);
            return false;
        }
        return goesOn(freeze, problem);
    }

    private boolean goesOn(Effect.FreezeChild freeze, String problem) {
        if (this.host.checkpoints().handover().onFailure() == HandoverSettings.OnFailure.MOVE_WITHOUT_STATE) {
            log.warn("child {} moves with its last checkpoint at most, its state cannot be handed over: {}",
                    freeze.key(), problem);
            tell(ProcessHubEvent.HandoverOutcome.WITHOUT_STATE, 0, problem);
            return false;
        }
        if (!this.activity.resume()) {
            return false;
        }
        log.warn("child {} does not move, its state cannot be handed over: {}", freeze.key(), problem);
        tell(ProcessHubEvent.HandoverOutcome.REFUSED, 0, problem);
        refuse(freeze, false, problem);
        return true;
    }

    private void tell(ProcessHubEvent.HandoverOutcome outcome, int bytes, @Nullable String reason) {
        this.host.events()
            .accept(new ProcessHubEvent.HandoverDelivered(this.incarnation.key(), this.incarnation.context().epoch(),
                    outcome, bytes, reason));
    }

}
