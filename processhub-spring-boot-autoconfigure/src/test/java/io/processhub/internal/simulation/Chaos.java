package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.protocol.Message;
import io.processhub.migration.ColdSwap;
import io.processhub.migration.HotSwap;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.synchronization.Gossip;
import org.jspecify.annotations.Nullable;

/**
 * Kinds of lives full of trouble: faults and calls at random moments, overlapping each
 * other.
 */
final class Chaos {

    private static final List<MigrationStrategy> MOVES = List.of(new ColdSwap(5), hotSwap(true), hotSwap(false));

    private static final RedundancyStrategy WARM_STANDBY = new Replication(new Replication.Factor(2),
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE);

    private static final RedundancyStrategy STANDBY_EVERYWHERE = new Replication(Replication.Factor.CLUSTER_SIZE,
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE);

    private Chaos() {
    }

    /**
     * Runs one seed; throws an {@link AssertionError} with the story if something does
     * not hold.
     * @return how many calls of the application were answered
     */
    static int run(long seed, @Nullable Bug bug) {
        return switch ((bug == null) ? Bug.Life.ORDINARY : bug.life()) {
            case ORDINARY -> run(seed, bug, new Divergence());
            case MANY_STOPS -> stopping(seed, bug);
            case REPLICAS -> replicating(seed, bug, new Divergence(), STANDBY_EVERYWHERE);
            case DIFFERING_SETTINGS -> differing(seed, bug, new Divergence());
            case CHANGES -> changing(seed, bug, new Divergence());
        };
    }

    /** Runs one seed in which children are given other arguments amid everything else. */
    static int changing(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, (life) -> {
            life.withChanges();
            life.play();
        });
    }

    /** Runs one seed in which many children are stopped amid everything else. */
    static int stopping(long seed, @Nullable Bug bug) {
        return run(seed, bug, new Divergence(), (life) -> {
            life.withStops();
            life.play();
        });
    }

    /**
     * Runs one seed under a quorum strategy, and looks only for two that are active at
     * the same time, and for epochs out of order.
     */
    static int runForSafety(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance);
    }

    /** Runs one seed in which news spread as a strategy says. */
    static int spreading(long seed, PartitionToleranceStrategy tolerance, SynchronizationStrategy strategy) {
        return run(seed, null, tolerance, (life) -> {
            life.simulation().setup().spreadBy(strategy);
            life.play();
        });
    }

    /**
     * Runs one seed in which members have different settings, as while they are replaced:
     * in the end every child is where the eldest wants it.
     */
    static int differing(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, (life) -> {
            life.simulation().setup().differ();
            life.play();
        });
    }

    /**
     * Runs one long life of a cluster that is never small for long.
     * @param actions how many things happen
     * @return how many calls of the application were answered
     */
    static int live(long seed, int actions, SynchronizationStrategy strategy) {
        return run(seed, null, new Divergence(), (life) -> {
            life.simulation().setup().spreadBy(strategy);
            life.live(actions);
        });
    }

    /**
     * Runs one seed in which members are cordoned, take children again, get other weights
     * and are told to rebalance, amid everything else.
     */
    static int operating(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        return run(seed, null, tolerance, (life) -> {
            life.withOperators();
            life.simulation().setup().replicateBy(redundancy);
            life.play();
        });
    }

    /**
     * Runs one seed in which a database says who votes, and is slow or away now and then,
     * for all or for some, amid everything else.
     */
    static int arbitrating(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.mishaps().troubleArbiter();
            life.play();
        });
    }

    /** The same, and now and then the database forgets whom it has struck off. */
    static int failingOver(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.mishaps().troubleArbiter();
            life.mishaps().failOver();
            life.play();
        });
    }

    /**
     * Runs one seed in which members fight for two children before an arbiter, without an
     * end.
     */
    static int fightBeforeArbiter(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.mishaps().troubleArbiter();
            life.fight();
        });
    }

    /** Run the same with a database whose clock steps by up to five minutes. */
    static int steppingArbiterClock(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.mishaps().troubleArbiter();
            life.mishaps().stepArbiterClock(Duration.ZERO, seed % 2 == 0);
            life.fight();
        });
    }

    /**
     * Runs one seed in which some members hear the eldest and nobody else for a while,
     * amid everything else.
     */
    static int secluding(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.withSeclusions();
            life.play();
        });
    }

    /**
     * Runs one seed in which hubs end on nodes that stay in the cluster, and hellos come
     * late, some after the goodbye.
     */
    static int parting(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            // a goodbye that is lost looks like a crash of a member that is still there
            life.simulation().network().reliable();
            life.simulation().keepNodes();
            life.simulation()
                .network()
                .weather((from, to, message) -> (message instanceof Message.Hello && life.random().nextInt(3) == 0)
                        ? Duration.ofMillis(life.random().nextInt(3000)) : Duration.ZERO);
            life.play();
        });
    }

    /**
     * Runs one seed in which answers of the registry map to stops get lost, and the
     * children are started anew, before the stops are repeated or after.
     */
    static int renewing(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomLife::renew);
    }

    /** Run one seed in which starved members are partitioned and merge again. */
    static int starving(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomLife::starve);
    }

    private static MigrationStrategy hotSwap(boolean handover) {
        return new HotSwap(Duration.ofSeconds(5), handover, Duration.ofSeconds(10), Duration.ofSeconds(30), 5);
    }

    /**
     * Runs one seed in which children hand their states over when they move.
     * @return how many went on from the state that was handed over
     */
    static long handover(long seed) {
        long[] continuations = { 0 };
        run(seed, null, new Divergence(), (life) -> {
            life.simulation().setup().moveBy(hotSwap(true));
            life.play();
            continuations[0] = life.simulation().memory().continuations();
        });
        return continuations[0];
    }

    /**
     * Runs one seed in which many children cannot be started, and go to another member.
     */
    static int relocating(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy strategy) {
        return run(seed, null, tolerance, (life) -> {
            life.simulation().setup().replicateBy(strategy);
            life.simulation().setup().failStarts();
            life.play();
        });
    }

    /**
     * Runs one seed in which starts wait until their children are built, and many cannot
     * be.
     */
    static int awaiting(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.simulation().client().awaitBuilt();
            life.simulation().setup().failStarts();
            life.play();
        });
    }

    /**
     * Runs one seed in which strategies throw now and then; collects which methods did.
     */
    static int moody(long seed, PartitionToleranceStrategy tolerance, Set<String> thrown) {
        return run(seed, null, tolerance, (life) -> {
            life.simulation().setup().spoil(thrown);
            if (seed % 2 == 0) {
                life.simulation().setup().spreadBy(new Gossip());
            }
            life.play();
        });
    }

    /** Runs one seed in which children have replicas. */
    static int replicating(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            RedundancyStrategy strategy) {
        return run(seed, bug, tolerance, (life) -> {
            life.simulation().setup().replicateBy(strategy);
            life.play();
        });
    }

    /**
     * Runs one seed in which children have a warm standby.
     * @return how many replicas became active, and went on from what another one had kept
     */
    static long promotions(long seed, PartitionToleranceStrategy tolerance) {
        long[] promotions = { 0 };
        run(seed, null, tolerance, (life) -> {
            life.simulation().setup().replicateBy(WARM_STANDBY);
            life.play();
            promotions[0] = life.simulation().memory().promotions();
        });
        return promotions[0];
    }

    /** Runs one seed in which members fight for the active role of two children. */
    static int fightForRoles(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (life) -> {
            life.simulation().setup().replicateBy(WARM_STANDBY);
            life.fight();
        });
    }

    private static int run(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, RandomLife::play);
    }

    /**
     * Runs one seed in which a cluster of one member grows to seven, and shrinks to one
     * again as its members leave; then as many come as make a quorum.
     */
    static int growAndShrink(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomLife::growAndShrink);
    }

    /**
     * Runs one seed in which three to five members fight for two children, with little
     * time between restarts, cuts and pauses, and without an end.
     */
    static int fight(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomLife::fight);
    }

    /**
     * Runs one seed in which members come back at other addresses, most of them at once
     * now and then, while two live by one name.
     */
    static int comingBackElsewhere(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomLife::comeBackElsewhere);
    }

    private static int run(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            Consumer<RandomLife> course) {
        Simulation simulation = new Simulation(seed, bug, tolerance);
        simulation.setup().moveBy(MOVES.get((int) (seed % MOVES.size())));
        try {
            course.accept(new RandomLife(simulation));
            return simulation.client().answers();
        }
        catch (AssertionError | RuntimeException ex) {
            throw new AssertionError(
                    "seed " + seed + ": " + ex.getMessage() + "\n" + String.join("\n", simulation.trace()), ex);
        }
    }

}
