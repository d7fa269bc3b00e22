package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.LongRun;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.restart.QuarantineMark;

/**
 * The final phase of a simulation run: faults stop, and the cluster gets time to converge
 * before the {@link Audit}.
 */
final class Settling {

    private static final Duration QUIET = Duration.ofSeconds(60);

    private static final Duration LOOK = Duration.ofSeconds(5);

    /**
     * The minimum time to wait. Only long test runs verify for a full minute that a
     * converged cluster stays converged.
     */
    private static final Duration LEAST_QUIET = Duration.ofSeconds(LongRun.size(5, 60));

    /** The number of seconds within which members must regain a quorum if they can. */
    private static final int MOST_ROUNDS = 60;

    /**
     * The final period without message delays, so that no member loses its lease just
     * before the audit.
     */
    private static final Duration CALM = Duration.ofSeconds(10);

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final Setup setup;

    private final Audit audit;

    private boolean moved;

    Settling(Simulation simulation, Scheduler scheduler, Setup setup) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.setup = setup;
        this.audit = new Audit(simulation, setup);
    }

    /**
     * Record that a child was moved manually, which pins it to its member until the
     * membership changes.
     */
    void guest() {
        this.moved = true;
    }

    /**
     * Stop injecting start failures and restart the parked children, as an operator
     * would.
     */
    private void restartParked() {
        this.setup.mendStarts();
        this.simulation.run(QUIET);
        this.simulation.alive()
            .forEach((node) -> node.view()
                .list(node.id(), "", Integer.MAX_VALUE)
                .forEach((row) -> row.claims()
                    .stream()
                    .filter((claim) -> claim.state() == Claim.State.FAILED && claim.member().equals(node.id()))
                    .forEach((claim) -> node
                        .signal(new CoordinatorInput.Restart(row.key(), node.id(), claim.epoch())))));
    }

    /**
     * Add members until there are enough for a quorum. They must then regain it unless
     * too many voters were lost. In that case, and occasionally at random, reset the
     * cluster size.
     */
    private void regainQuorum() {
        while (this.simulation.alive().stream().filter(SimNode::isStaying).count() < this.setup.leastMembers()) {
            this.simulation.join();
        }
        this.simulation.run(Duration.ofSeconds(15));
        for (int i = 0; i < MOST_ROUNDS && !isHeldByAll(); i++) {
            this.simulation.run(Duration.ofSeconds(1));
        }
        if (!isHeldByAll()
                && (this.setup.isArbitrated() || this.simulation.electorates().canGoOn(this.simulation.alive())
                        || this.simulation.electorates().canBeginAnew(this.simulation.alive()))) {
            throw new AssertionError("no quorum on " + withoutQuorum() + " although a majority of the voters is alive: "
                    + this.simulation.electorates());
        }
        if (!isHeldByAll() || this.scheduler.chance(0.2)) {
            resize();
        }
    }

    private List<String> withoutQuorum() {
        return staying().stream()
            .filter((node) -> !node.quorum().held())
            .map((node) -> node.name() + " " + node.quorum())
            .toList();
    }

    private boolean isHeldByAll() {
        return staying().stream().allMatch((node) -> node.quorum().held());
    }

    private List<SimNode> staying() {
        return this.simulation.alive().stream().filter(SimNode::isStaying).toList();
    }

    private void resize() {
        List<SimNode> staying = staying();
        this.simulation.note("reset cluster size to " + staying.size());
        staying.getFirst().signal(new CoordinatorInput.ResetClusterSize(staying.size()));
    }

    /**
     * Run without faults, then audit the cluster.
     * @param resized whether the cluster size may be reset, in case too many voters were
     * lost
     */
    void settle(boolean resized) {
        settle(resized, () -> {
        });
    }

    /**
     * Like {@link #settle(boolean)}, with an operator action that runs after the
     * partition has healed.
     */
    void settle(boolean resized, Runnable whenWhole) {
        this.simulation.network().lossy(false);
        this.simulation.arbiter().calm();
        Moods moods = this.setup.moods();
        if (moods != null) {
            // Keep the strategy faults active while deferred moves are retried.
            this.simulation.run(Duration.ofSeconds(25));
            moods.end();
        }
        this.simulation.sides().heal();
        if (resized && this.setup.isQuorate()) {
            this.simulation.run(Duration.ofSeconds(15));
            regainQuorum();
        }
        whenWhole.run();
        if (this.setup.areStartsFailing()) {
            restartParked();
        }
        if (this.moved) {
            this.simulation.run(QUIET);
            this.simulation.join();
        }
        awaitOrder();
        this.simulation.network().calm();
        this.simulation.run(CALM);
        this.audit.compareAll();
    }

    private void awaitOrder() {
        Instant begin = this.scheduler.now();
        do {
            releaseQuarantined();
            this.simulation.run(LOOK);
        }
        while (this.scheduler.now().isBefore(begin.plus(LEAST_QUIET))
                || this.scheduler.now().isBefore(begin.plus(QUIET)) && !isInOrder());
    }

    /**
     * Release quarantined children as an operator would, because random crashes can hit
     * the members of one child several times in a row. Return whether there were any.
     */
    private boolean releaseQuarantined() {
        boolean found = false;
        for (SimNode node : this.simulation.alive()) {
            for (ChildRecord row : node.view().list(node.id(), "", Integer.MAX_VALUE)) {
                Claim claim = row.claimOf(node.id());
                if (claim != null && QuarantineMark.isQuarantined(claim)) {
                    node.signal(new CoordinatorInput.Restart(row.key(), node.id(), claim.epoch()));
                    found = true;
                }
            }
        }
        return found;
    }

    private boolean isInOrder() {
        try {
            this.audit.compareAll();
            return true;
        }
        catch (AssertionError ex) {
            return false;
        }
    }

    /**
     * Run without faults, then audit the cluster. The members must regain their quorum
     * without a cluster size reset.
     */
    void settleAlone() {
        this.simulation.arbiter().calm();
        this.simulation.run(QUIET);
        if (releaseQuarantined()) {
            this.simulation.run(QUIET);
        }
        if (this.setup.isArbitrated()) {
            // With an arbiter, one late message can cost all members their quorum.
            this.simulation.network().calm();
            this.simulation.run(CALM);
        }
        if (!isHeldByAll()) {
            throw new AssertionError("quorum was never regained on " + withoutQuorum() + this.simulation.electorates());
        }
        this.simulation.network().calm();
        this.simulation.run(CALM);
        this.audit.compareAll();
    }

}
