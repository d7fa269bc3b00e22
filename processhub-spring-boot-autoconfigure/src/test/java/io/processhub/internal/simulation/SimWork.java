package io.processhub.internal.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;

/**
 * Simulates the running work of a member's children. They are idle unless a test makes
 * them slow.
 */
final class SimWork {

    private final Simulation simulation;

    private final SimNode node;

    /** The instances whose new work is held back, and whether work is still running. */
    private final Map<SimChild, Boolean> held = new LinkedHashMap<>();

    private final List<CoordinatorInput> ended = new ArrayList<>();

    private final Set<SimChild> interrupted = new HashSet<>();

    private int awaited;

    SimWork(Simulation simulation, SimNode node) {
        this.simulation = simulation;
        this.node = node;
    }

    void await(Effect.AwaitWork await) {
        SimChild child = this.node.children().find(await.key());
        if (child == null || !child.is(await.epoch(), await.incarnation())) {
            return;
        }
        CoordinatorInput report = new CoordinatorInput.WorkEnded(await.key(), await.epoch(), await.incarnation());
        Scheduler scheduler = this.simulation.scheduler();
        boolean busy = this.simulation.setup().hasSlowWork() && scheduler.chance(0.5);
        this.held.keySet().removeIf((other) -> !this.node.children().isCurrent(other));
        this.held.put(child, busy);
        if (!busy) {
            this.ended.add(report);
            return;
        }
        this.awaited++;
        scheduler.after(scheduler.millis(0, scheduler.chance(0.5) ? 1000 : 20_000), () -> {
            if (this.node.children().isCurrent(child) && this.held.replace(child, true, false)) {
                this.node.signalCoordinator(report);
            }
        });
    }

    void resume(Effect.ResumeWork resume) {
        if (resume.stays()) {
            this.held.remove(this.node.children().find(resume.key()));
        }
    }

    /** Record that a child stops, or loses its claim, in order to move. */
    void moves(ChildKey key) {
        SimChild child = this.node.children().find(key);
        if (child != null && this.simulation.setup().hasSlowWork() && !Boolean.FALSE.equals(this.held.get(child))) {
            this.interrupted.add(child);
        }
    }

    /** Return the reports of idle children, which need no event of the scheduler. */
    List<CoordinatorInput> takeEnded() {
        List<CoordinatorInput> reports = List.copyOf(this.ended);
        this.ended.clear();
        return reports;
    }

    int awaited() {
        return this.awaited;
    }

    Set<SimChild> interrupted() {
        return this.interrupted;
    }

    List<SimChild> held() {
        return this.held.keySet().stream().filter(this.node.children()::isCurrent).toList();
    }

}
