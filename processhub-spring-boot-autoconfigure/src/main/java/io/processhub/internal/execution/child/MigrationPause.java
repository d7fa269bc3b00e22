package io.processhub.internal.execution.child;

import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.execution.handover.StatefulBean;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Pauses an incarnation so that the child can move. The hub checks that the child is
 * ready, waits for its {@code run} method to return, and writes its state. The
 * incarnation then ends. If the handover fails, it can resume with the same bean instead.
 */
public final class MigrationPause {

    private static final Logger log = EscapingLogger.of(MigrationPause.class);

    private final Incarnation incarnation;

    private final ExecutionState executionState;

    private final ChildHost host;

    private volatile Effect.@Nullable FreezeChild request;

    MigrationPause(Incarnation incarnation, ExecutionState executionState) {
        this.incarnation = incarnation;
        this.executionState = executionState;
        this.host = incarnation.host();
    }

    /**
     * Pause the incarnation unless the child is not ready to move. Does not block.
     * @param frozen called once the child has been asked to return from {@code run}
     */
    public void begin(Effect.FreezeChild freeze, Runnable frozen) {
        if (!(this.incarnation.state() instanceof HandoverBinding handover)
                || handover.bean().isPrepared() && (freeze.forced() || !handover.bean().checksReadiness())) {
            pause(freeze, frozen);
            return;
        }
        Threads.virtual("processhub-freeze-" + LogText.inLine(freeze.key()))
            .start(() -> checkAndPause(handover.bean(), freeze, frozen));
    }

    private void checkAndPause(StatefulBean bean, Effect.FreezeChild freeze, Runnable frozen) {
        try (Execution _ = this.incarnation.enter(Kind.MOVE_CHECK, "readyToMove")) {
            String objection = freeze.forced() ? null : bean.notReadyReason();
            if (objection != null) {
                reject(freeze, true, objection);
                return;
            }
            bean.prepare();
            pause(freeze, frozen);
        }
        catch (InterruptedException ex) {
            // Not expected: the hub never interrupts this thread.
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Ask the child to return from {@code run}. Does not block or run application code.
     */
    private void pause(Effect.FreezeChild freeze, Runnable frozen) {
        this.request = freeze;
        // Get the mailbox before pausing the child. If the move fails quickly, the child
        // resumes with a new mailbox, which must not be closed.
        ChildMailbox mailbox = this.incarnation.mailbox();
        if (this.executionState.freeze(this.incarnation.deferredInterrupt())) {
            this.incarnation.frozen(mailbox);
            frozen.run();
        }
    }

    private void reject(Effect.FreezeChild freeze, boolean deferred, String reason) {
        this.host.signal(new CoordinatorInput.MoveRejected(freeze.key(), freeze.epoch(), freeze.incarnation(), deferred,
                reason));
    }

    /**
     * Return whether the child is still pausing for the given request, and has neither
     * ended nor resumed.
     */
    boolean isPending(Effect.FreezeChild freeze) {
        return this.request == freeze && this.incarnation.isAlive()
                && this.executionState.phase() == ExecutionState.Phase.FROZEN;
    }

    /**
     * Hand over the state. Called on the child's thread after it has paused.
     * @return whether the child resumes on this member
     * @throws InterruptedException if the child has to stop
     */
    boolean handOverOrResume() throws InterruptedException {
        Effect.FreezeChild freeze = this.request;
        if (freeze == null || !(this.incarnation.state() instanceof HandoverBinding handover)) {
            return false;
        }
        HandoverBinding.Result handedOver = handover.handOver();
        String problem = handedOver.problem();
        if (problem == null) {
            publishOutcome(ProcessHubEvent.HandoverOutcome.DELIVERED, handedOver.bytes(), null);
        }
        return problem != null && handOverOrResume(freeze, problem);
    }

    private boolean handOverOrResume(Effect.FreezeChild freeze, String problem) {
        if (this.host.checkpoints().handover().onFailure() == HandoverSettings.OnFailure.MOVE_WITHOUT_STATE) {
            log.warn("Failed to hand over the state of child {}; moving the child with its last checkpoint, if any"
                    + " (processhub.migration.hot-swap.on-handover-failure): {}", freeze.key(), problem);
            publishOutcome(ProcessHubEvent.HandoverOutcome.WITHOUT_STATE, 0, problem);
            return false;
        }
        if (!this.executionState.resume()) {
            return false;
        }
        log.warn("Failed to hand over the state of child {}; the child stays on this member"
                + " (processhub.migration.hot-swap.on-handover-failure): {}", freeze.key(), problem);
        publishOutcome(ProcessHubEvent.HandoverOutcome.REFUSED, 0, problem);
        reject(freeze, false, problem);
        return true;
    }

    private void publishOutcome(ProcessHubEvent.HandoverOutcome outcome, int bytes, @Nullable String reason) {
        this.host.outputs()
            .events()
            .accept(new ProcessHubEvent.HandoverDelivered(this.incarnation.key(), this.incarnation.context().epoch(),
                    outcome, bytes, reason));
    }

}
