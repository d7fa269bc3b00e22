package io.processhub.internal.simulation;

import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.restart.ExitReason;

/**
 * Simulates the child's side of a handover: it pauses, saves its state and exits, or
 * rejects the move.
 */
final class SimHandover {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimNode node;

    private final SimChildren children;

    SimHandover(Simulation simulation, Scheduler scheduler, SimNode node, SimChildren children) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.node = node;
        this.children = children;
    }

    void freeze(Effect.FreezeChild freeze) {
        SimChild child = this.children.find(freeze.key());
        if (child == null || !child.is(freeze.epoch(), freeze.incarnation()) || child.isStopping()) {
            return;
        }
        this.simulation.trace(child.key(), this.node.name(), "freezes " + child);
        if (!freeze.forced()
                && (this.simulation.upstream().behavior(this.node, child.key()) == SimUpstream.Behavior.DEFERS_MOVES
                        || this.simulation.setup().isChildDifficult(this.simulation.setup().chanceOfDeferral()))) {
            reject(child, true);
            return;
        }
        child.freeze();
        SimEntity entity = child.entity();
        if (entity != null) {
            entity.stop();
        }
        else if (this.children.ignoresStop(child)) {
            this.children.stop(new Effect.StopChild(freeze.key(), freeze.epoch(), freeze.incarnation(), true));
        }
        else {
            this.scheduler.after(this.scheduler.millis(0, 100), () -> export(child));
        }
    }

    private void reject(SimChild child, boolean deferred) {
        this.scheduler.after(this.scheduler.millis(0, 50), () -> {
            if (this.children.isCurrent(child) && child.isFreezing() != deferred) {
                // A child that defers has not frozen, and may have been stopped since.
                if (!deferred) {
                    child.thaw();
                }
                this.node.signal(new CoordinatorInput.MoveRejected(child.key(), child.startEpoch(), child.incarnation(),
                        deferred, "not now"));
            }
        });
    }

    private void export(SimChild child) {
        if (!this.children.isCurrent(child) || !child.isFreezing()) {
            return;
        }
        if (this.node.isPaused()) {
            this.scheduler.after(this.scheduler.millis(50, 100), () -> export(child));
        }
        else if ((this.simulation.setup().doesExportFail()
                || this.simulation.upstream().behavior(this.node, child.key()) == SimUpstream.Behavior.CANNOT_EXPORT)) {
            reject(child, false);
        }
        else if (!child.isUp()) {
            this.children.exit(child, new ExitReason.Stopped());
        }
        else if (this.simulation.bug() == Bug.EXIT_BEFORE_SAVED) {
            this.simulation.stateCheck().handedOver(child, this.node.side());
            this.scheduler.after(this.scheduler.millis(0, 300), () -> this.children.save(child, child.count()));
            this.children.exit(child, new ExitReason.Stopped());
        }
        else {
            this.scheduler.after(this.scheduler.millis(0, 50), () -> saved(child, child.count()));
        }
    }

    private void saved(SimChild child, long count) {
        if (!this.children.isCurrent(child) || !child.isFreezing()) {
            return;
        }
        boolean saved = this.children.save(child, count);
        if (this.simulation.bug() == Bug.WORKS_AFTER_EXPORT) {
            child.thaw();
            child.work();
        }
        if (saved) {
            this.simulation.stateCheck().handedOver(child, this.node.side());
        }
        child.freeze();
        this.children.exit(child, new ExitReason.Stopped());
    }

}
