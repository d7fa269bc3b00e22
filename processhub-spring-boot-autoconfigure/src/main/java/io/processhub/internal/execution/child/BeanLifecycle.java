package io.processhub.internal.execution.child;

import java.time.Duration;

import io.processhub.AlarmListener;
import io.processhub.ChildLifecycle;
import io.processhub.Handover;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.entity.Passivation;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.execution.transaction.Attempts;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.restart.ExitReason;
import org.slf4j.Logger;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ClassUtils;

/**
 * Connects a child's bean to its state, transactions, passivation and alarm, and closes
 * the state and the bean when the child ends. It runs on the child's main thread. An
 * incarnation does not retain it, which saves memory.
 */
final class BeanLifecycle {

    private static final Logger log = EscapingLogger.of(Incarnation.class);

    private final Incarnation child;

    private final ChildHost host;

    BeanLifecycle(Incarnation child, ChildHost host) {
        this.child = child;
        this.host = host;
    }

    /**
     * Give a new bean its state, and activate it.
     * @return {@code false} if the entity ends instead, because it was deleted elsewhere
     */
    boolean initialize(ChildTypes.Instance instance) throws Exception {
        instance.begin(this.child.context());
        instance.attach(this.child);
        this.child.claim().begin(instance);
        ChildState loaded = this.child.claim().loader().loaded();
        if (loaded != null && this.host.supervisor().deletions().wasDeletedElsewhere(this.child.key(), loaded)) {
            loaded.setAccess(ChildState.Access.CLOSED);
            this.child.retirement().retire(true);
            return false;
        }
        if (instance.state() != null) {
            CurrentWork.setMainThreadOf(this.child::state);
        }
        if (instance.state() != null || this.child.state().database() != null
                && !(instance.bean() instanceof Handover<?> || instance.bean() instanceof AlarmListener)) {
            Attempts.observe(instance.bean());
        }
        if (!instance.hasRun() && instance.bean() instanceof ChildLifecycle lifecycle) {
            lifecycle.onActivate();
            this.child.state().requireNoChangeInPlace();
        }
        Duration idleTimeout = this.child.idleTimeout();
        if (!instance.hasRun() && this.child.state() instanceof HandoverBinding handover) {
            handover.recordInitial();
        }
        if (idleTimeout != null) {
            this.host.timers()
                .addEntity(this.child, new Passivation(this.child, this.child.calls().gate(), idleTimeout));
        }
        if (instance.bean() instanceof AlarmListener) {
            this.host.timers().addAlarm(this.child);
        }
        return true;
    }

    /**
     * Save or offer the last state once all calls have ended, and remove an empty entry.
     */
    void closeState(ExitReason reason, boolean initialized, ExecutionState execution) {
        // Send the state to the child's other copy for merging. Without a quorum
        // strategy, do so also when a newer claim has replaced this one, because this
        // bean may hold changes that the other copy has never seen.
        if (this.child.state() instanceof HandoverBinding handover
                && (this.child.offersState() || handover.state().isSuperseded() && !this.host.lease().isRequired())) {
            handover.offer(this.host.outputs().stateOffers());
        }
        boolean entity = this.child.idleTimeout() != null;
        // A passivation has exported the state, but callbacks may have run since.
        if (entity && initialized
                && (!(reason instanceof ExitReason.Completed) || this.child.calls().hasFinishedCallbacks())
                && this.child.state() instanceof HandoverBinding handover) {
            guarded("exportState", handover::export);
        }
        this.child.claim().end();
        ChildState loaded = this.child.claim().loader().loaded();
        if (reason instanceof ExitReason.Stopped && loaded != null && loaded.isStored()) {
            this.host.supervisor().deletions().stoppedWithState(this.child.key());
        }
        if (entity && reason instanceof ExitReason.Completed && loaded != null) {
            guarded("the removal of its empty entry",
                    () -> loaded.removeIfEmpty(this.host.types().stateType(this.child.type()) != null).join());
        }
        else if (ChildTraits.of(this.child.key()).startsOnDemand()
                && (this.child.offersState() || execution.mayBeFenced())) {
            // The other members may have erased the entity before its row was opened.
            this.child.claim().loader().removeEmptyRow();
        }
        if (entity && loaded != null) {
            // The row may be gone, so a transaction of the last callbacks must open it
            // again.
            this.child.claim().releaseFence();
        }
    }

    /**
     * Invoke {@code onDeactivate}, and return whether the bean overrides it. Only then
     * can it have closed its client.
     */
    boolean deactivate(ChildTypes.Instance instance) {
        if (instance.hasRun() || !(instance.bean() instanceof ChildLifecycle lifecycle)) {
            return false;
        }
        guarded("onDeactivate", lifecycle::onDeactivate);
        return ClassUtils.getMethod(AopProxyUtils.ultimateTargetClass(lifecycle), "onDeactivate")
            .getDeclaringClass() != ChildLifecycle.class;
    }

    /** Let a deactivated bean connect again, because its move has failed. */
    void reactivate(ChildTypes.Instance instance) throws Exception {
        try (Execution _ = this.child.enter(Kind.LIFECYCLE, "onActivate")) {
            ((ChildLifecycle) instance.bean()).onActivate();
        }
    }

    void destroy(ChildTypes.Instance instance, boolean active) {
        if (active) {
            deactivate(instance);
        }
        try (Execution _ = this.child.enter(Kind.LIFECYCLE, "its destroy methods")) {
            PrewarmedBeans.destroy(this.child.key(), instance);
        }
    }

    private void guarded(String step, AutoCloseable action) {
        try (Execution _ = this.child.enter(Kind.LIFECYCLE, step)) {
            action.close();
        }
        catch (Exception | Error ex) {
            if (this.child.exitReasons().isFirstFailure("failed in " + step + " while they were ending", ex)) {
                log.warn("Child {} failed in {} while it was ending.", this.child.key(), step, ex);
            }
        }
    }

}
