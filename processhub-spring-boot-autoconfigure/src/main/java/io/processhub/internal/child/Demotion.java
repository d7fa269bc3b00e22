package io.processhub.internal.child;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import io.processhub.Role;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.time.Time;
import io.processhub.internal.type.ChildTypes;

/**
 * Turns a running active replica into a standby. The child keeps working until it has
 * seen its new role, and only then may another replica be promoted. A child that does not
 * check its role again would never stop working, so it has to end instead.
 *
 * @param possible whether it is still worth waiting for the child
 */
record Demotion(Incarnation child, RoleNotifier roles, BooleanSupplier possible) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /**
     * Wait until the child has stopped working, for at most its grace period, and then
     * save its state.
     * @return whether the child is now a standby
     */
    boolean complete(ChildTypes.Instance instance) throws InterruptedException {
        IncarnationContext context = this.child.context();
        // The hub cannot tell when the threads of a child without a run method are idle.
        if (!this.roles.signals(Role.PASSIVE)
                && (this.roles.signals(Role.ACTIVE) || !instance.hasRun() && context.hasReadRole())) {
            return false;
        }
        long deadline = Time.after(context.spec().shutdown());
        boolean polls = instance.hasRun() && context.hasReadRole();
        context.demote(polls);
        if (!await(() -> !this.child.hasActiveRole(), deadline)) {
            return false;
        }
        this.roles.add(Role.PASSIVE);
        ChildMailbox mailbox = this.child.mailbox();
        mailbox.close();
        // The child may still be closing its connection or saving a checkpoint. Its
        // thread also looks idle while it waits for another thread to do so.
        if (!await(() -> this.roles.isIdle() && !mailbox.isExecuting() && !this.child.work().continues(this.child.key())
                && (!polls || context.hasLooped() && ThreadActivity.of(this.child.thread()) == ThreadActivity.IDLE),
                deadline) || !this.child.freezing().saveState()) {
            return false;
        }
        this.child.claim().changeClaim(context.claim());
        this.child.reopenMailbox(instance);
        return true;
    }

    private boolean await(BooleanSupplier condition, long deadline) throws InterruptedException {
        while (this.possible.getAsBoolean() && !Time.hasPassed(deadline)) {
            if (condition.getAsBoolean()) {
                return true;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return false;
    }

}
