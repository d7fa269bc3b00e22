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
 * The end of a life: faults cease, and the cluster has time to get in order before the
 * {@link Audit}.
 */
final class Settling {

    private static final Duration QUIET = Duration.ofSeconds(60);

    private static final Duration LOOK = Duration.ofSeconds(5);

    /** What is as it should be stays so: only a long run makes sure for longer. */
    private static final Duration LEAST_QUIET = Duration.ofSeconds(LongRun.size(5, 60));

    /** Seconds within which members that can have a quorum have one. */
    private static final int MOST_ROUNDS = 60;

    /** Then not even a message is late, so that nobody happens to lose a lease. */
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

    /** A child goes where it stays until members come or go. */
    void guest() {
        this.moved = true;
    }

    /** Somebody has mended what made children fail. */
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
     * Whoever is in charge gives the cluster enough members. They have a quorum then,
     * unless too many voters were lost; only in that case, or by chance, someone has to
     * say how many members there are.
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
            throw new AssertionError("no quorum on " + withoutQuorum() + " though most voters are here: "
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
     * Lets time pass without faults, then compares everything with everything.
     * @param resized whether someone may say how many members there are: too many may
     * have been lost
     */
    void settle(boolean resized) {
        settle(resized, () -> {
        });
    }

    /** The same, with something that an operator does when all are together again. */
    void settle(boolean resized, Runnable whenWhole) {
        this.simulation.network().lossy(false);
        this.simulation.arbiter().calm();
        Moods moods = this.setup.moods();
        if (moods != null) {
            // those that asked for time are asked again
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
     * Random crashes sometimes hit the members of one child several times in a row. An
     * operator releases that child. Return whether there was one.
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
     * Lets time pass without faults, then compares everything with everything. Nobody
     * helps: those who are here must have a quorum by themselves.
     */
    void settleAlone() {
        this.simulation.arbiter().calm();
        this.simulation.run(QUIET);
        if (releaseQuarantined()) {
            this.simulation.run(QUIET);
        }
        if (this.setup.isArbitrated()) {
            // one late message can keep all of them from a quorum
            this.simulation.network().calm();
            this.simulation.run(CALM);
        }
        if (!isHeldByAll()) {
            throw new AssertionError("no quorum for good on " + withoutQuorum() + this.simulation.electorates());
        }
        this.simulation.network().calm();
        this.simulation.run(CALM);
        this.audit.compareAll();
    }

}
