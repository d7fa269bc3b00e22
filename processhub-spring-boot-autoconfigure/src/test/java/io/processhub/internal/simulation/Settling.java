package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.support.LongRun;

/**
 * The final phase of a simulation run: faults stop, and the cluster gets time to converge
 * before the {@link ConvergenceAudit}.
 */
final class Settling {

    private static final Duration QUIET = Duration.ofSeconds(60);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /**
     * The minimum time to wait. Only long test runs verify for a full minute that a
     * converged cluster stays converged.
     */
    private static final Duration MIN_QUIET = Duration.ofSeconds(LongRun.size(5, 60));

    /** The number of seconds within which members must regain a quorum if they can. */
    private static final int QUORUM_TIMEOUT_SECONDS = 60;

    /**
     * The final period without message delays, so that no member loses its lease just
     * before the audit.
     */
    private static final Duration CALM = Duration.ofSeconds(10);

    private static final int MAX_SCREENING_MINUTES = 5;

    private static final int PROOF_TIMEOUT_SECONDS = 360;

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimSettings setup;

    private final ConvergenceAudit audit;

    private boolean moved;

    Settling(Simulation simulation, Scheduler scheduler, SimSettings setup) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.setup = setup;
        this.audit = new ConvergenceAudit(simulation, setup);
    }

    /**
     * Record that a child was moved manually, which pins it to its member until the
     * membership changes.
     */
    void onManualMove() {
        this.moved = true;
    }

    /**
     * Stop injecting start failures, restart the parked children and let the relocated
     * ones return, as an operator would.
     */
    private void restartParked() {
        this.setup.stopFailingStarts();
        this.simulation.run(QUIET);
        this.simulation.alive()
            .forEach((node) -> node.view()
                .list(node.id(), "", Integer.MAX_VALUE)
                .forEach((row) -> row.claims()
                    .stream()
                    .filter((claim) -> claim.state() == Claim.State.FAILED && claim.member().equals(node.id()))
                    .forEach((claim) -> node
                        .signal(new CoordinatorInput.Restart(row.key(), node.id(), claim.epoch())))));
        this.simulation.alive().forEach((node) -> node.signal(new CoordinatorInput.Rebalance()));
    }

    /**
     * Add members until there are enough for a quorum. They must then regain it unless
     * too many voters were lost. In that case, and occasionally at random, reset the
     * cluster size.
     */
    private void regainQuorum() {
        while (this.simulation.alive().stream().filter(SimNode::isStaying).count() < this.setup.minMembers()) {
            this.simulation.join();
        }
        this.simulation.run(Duration.ofSeconds(15));
        for (int i = 0; i < QUORUM_TIMEOUT_SECONDS && !isHeldByAll(); i++) {
            this.simulation.run(Duration.ofSeconds(1));
        }
        if (!isHeldByAll()
                && (this.setup.isArbitrated() || this.simulation.voterSets().canContinue(this.simulation.alive())
                        || this.simulation.voterSets().canReset(this.simulation.alive()))) {
            throw new AssertionError("no quorum on " + withoutQuorum() + " although a majority of the voters is alive: "
                    + this.simulation.voterSets());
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
        StrategyFaults moods = this.setup.strategyFaults();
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
        if (this.setup.areStartsFailing() || this.setup.restartPolicy().maxRestarts() < 10) {
            restartParked();
        }
        if (this.moved) {
            this.simulation.run(QUIET);
            this.simulation.join();
            if (this.setup.hasStandbys()) {
                // A role that has moved stays through a membership change.
                this.simulation.alive().forEach((node) -> node.signal(new CoordinatorInput.Rebalance()));
            }
        }
        awaitProofs();
        awaitConvergence();
        audit();
    }

    /** A member whose trials have met faults waits for minutes before the next. */
    private void awaitProofs() {
        if (this.setup.hasProbation()) {
            this.setup.makeBeansReliable();
        }
        for (int i = 0; i < PROOF_TIMEOUT_SECONDS && !staying().stream().allMatch(SimNode::isProven); i++) {
            this.simulation.run(Duration.ofSeconds(1));
        }
    }

    /** Compare the members at a time when no update is in flight. */
    private void audit() {
        this.setup.exhaustEpochs(false);
        this.simulation.network().calm();
        this.simulation.run(CALM);
        this.audit.compareAll();
        this.setup.setReliableExports(false);
    }

    private void awaitConvergence() {
        Instant begin = this.scheduler.now();
        do {
            // A child whose export keeps failing rightly stays where it is.
            this.setup.setReliableExports(this.scheduler.now().isAfter(begin.plus(QUIET.dividedBy(2))));
            releaseQuarantined();
            this.simulation.run(CHECK_INTERVAL);
        }
        while (this.scheduler.now().isBefore(begin.plus(MIN_QUIET))
                || this.scheduler.now().isBefore(begin.plus(QUIET)) && !hasConverged());
    }

    /**
     * Release quarantined children as an operator would, because random crashes can hit
     * the members of one child several times in a row. Return whether there were any.
     */
    boolean releaseQuarantined() {
        boolean found = false;
        for (SimNode node : this.simulation.alive()) {
            for (ChildRecord row : node.view().list(node.id(), "", Integer.MAX_VALUE)) {
                Claim claim = row.claimOf(node.id());
                if (claim != null && claim.isQuarantined()) {
                    node.signal(new CoordinatorInput.Restart(row.key(), node.id(), claim.epoch()));
                    found = true;
                }
            }
        }
        return found;
    }

    private boolean hasSuspects() {
        return this.simulation.alive()
            .stream()
            .flatMap((node) -> node.view().list(node.id(), "", Integer.MAX_VALUE).stream())
            .flatMap((row) -> row.claims().stream())
            .anyMatch((claim) -> claim.condition().isSuspect());
    }

    /** The move of a loan can be pending although every child is on its owner. */
    private boolean hasConverged() {
        try {
            this.audit.compareAll();
            return !this.setup.hasProbation() || this.simulation.alive().stream().noneMatch(SimNode::isRedistributing);
        }
        catch (AssertionError ex) {
            return false;
        }
    }

    /**
     * Run without faults, then audit the cluster. The members must regain their quorum
     * without a cluster size reset.
     */
    void settleWithoutReset() {
        settleWithoutReset(() -> {
        });
    }

    /**
     * Like {@link #settleWithoutReset()}, with an action for the case that a majority of
     * the voters has crashed. The survivors then need every address to return.
     */
    void settleWithoutReset(Runnable restartMissing) {
        this.simulation.arbiter().calm();
        this.simulation.run(QUIET);
        if (!this.setup.isArbitrated() && !isHeldByAll()
                && !this.simulation.voterSets().canContinue(this.simulation.alive())) {
            restartMissing.run();
            this.simulation.run(QUIET);
        }
        if (releaseQuarantined()) {
            this.simulation.run(QUIET);
        }
        // Suspected children are screened one after another.
        for (int i = 0; i < MAX_SCREENING_MINUTES && hasSuspects(); i++) {
            this.simulation.run(QUIET);
        }
        if (this.setup.isArbitrated()) {
            // With an arbiter, one late message can cost all members their quorum.
            this.simulation.network().calm();
            this.simulation.run(CALM);
        }
        if (!isHeldByAll()) {
            throw new AssertionError("quorum was never regained on " + withoutQuorum() + this.simulation.voterSets());
        }
        audit();
    }

}
