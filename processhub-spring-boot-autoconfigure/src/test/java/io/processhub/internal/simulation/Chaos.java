package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.protocol.Message;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.Seeds;
import io.processhub.synchronization.Gossip;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Entry points for randomized simulation runs, in which faults and client calls overlap
 * at random times. Each method runs one seed, throws an {@link AssertionError} with the
 * trace if a check fails, and returns the number of completed client calls unless
 * documented otherwise.
 */
final class Chaos {

    private static final List<MigrationStrategy> MOVES = List.of(new ColdSwap(5), hotSwap(true), hotSwap(false));

    private static final RedundancyStrategy WARM_STANDBY = new Replication(new Replication.Factor(2),
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE);

    private static final RedundancyStrategy STANDBY_EVERYWHERE = new Replication(Replication.Factor.CLUSTER_SIZE,
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE);

    private Chaos() {
    }

    /** Run a simulation once per seed, and assert that some client calls completed. */
    static void assertCallsComplete(int seeds, LongUnaryOperator run) {
        assertThat(Seeds.sum(seeds, run)).as("completed client calls").isPositive();
    }

    private static int play(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            Consumer<RandomRun> setup) {
        return run(seed, bug, tolerance, setup.andThen(RandomRun::play));
    }

    /**
     * Run the kind of simulation that best exposes the given bug, or the default kind if
     * it is {@code null}.
     */
    static int run(long seed, @Nullable Bug bug) {
        return switch ((bug == null) ? Bug.RunKind.ORDINARY : bug.runKind()) {
            case ORDINARY -> run(seed, bug, new Divergence());
            case MANY_STOPS -> stopping(seed, bug);
            case REPLICAS -> replicating(seed, bug, new Divergence(), STANDBY_EVERYWHERE);
            case DIFFERING_SETTINGS -> withDifferentSettings(seed, bug, new Divergence());
            case CHANGES -> changing(seed, bug, new Divergence());
            case DURABLE -> durable(seed, bug, new Divergence());
        };
    }

    /** Run with durable children that are often stopped, paused or fail to start. */
    static int durable(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, (run) -> {
            SimChildTable table = run.simulation().useChildTable();
            if (seed % 4 == 0) {
                run.simulation().client().awaitBuilt();
                run.simulation().setup().failStarts();
            }
            if (seed % 4 == 1) {
                run.withPauses();
            }
            run.withStops();
            run.play();
            table.audit();
        });
    }

    /** Run with frequent pauses, resumes and updates of children. */
    static int pausing(long seed, PartitionToleranceStrategy tolerance, boolean replicated) {
        return play(seed, null, tolerance, (run) -> {
            if (replicated) {
                run.simulation().setup().useRedundancy(WARM_STANDBY);
            }
            run.withPauses();
            run.withChanges();
        });
    }

    /** Run with frequent updates of the children's arguments. */
    static int changing(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return play(seed, bug, tolerance, RandomRun::withChanges);
    }

    /** Run with frequent stops. */
    static int stopping(long seed, @Nullable Bug bug) {
        return play(seed, bug, new Divergence(), RandomRun::withStops);
    }

    /**
     * Run the default mix of faults under a quorum strategy, which must never allow two
     * active instances of a child or out-of-order epochs.
     */
    static int runForSafety(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance);
    }

    /** Run with the given synchronization strategy. */
    static int withSynchronization(long seed, PartitionToleranceStrategy tolerance, SynchronizationStrategy strategy) {
        return play(seed, null, tolerance, (run) -> run.simulation().setup().useSynchronization(strategy));
    }

    /**
     * Run with members whose settings differ, as during a rolling deployment. Every child
     * must end up where the oldest member's settings place it.
     */
    static int withDifferentSettings(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return play(seed, bug, tolerance, (run) -> run.simulation().setup().useDifferentSettings());
    }

    /**
     * Run a long simulation in which the cluster is continually refilled to five members.
     * @param actions the number of faults and client calls
     */
    static int longRun(long seed, int actions, SynchronizationStrategy strategy) {
        return run(seed, null, new Divergence(), (run) -> {
            run.simulation().setup().useSynchronization(strategy);
            run.longRun(actions);
        });
    }

    /**
     * Run with operator actions: cordoning, uncordoning, weight changes and rebalancing.
     */
    static int withOperatorActions(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        return play(seed, null, tolerance, (run) -> {
            run.withOperators();
            run.simulation().setup().useRedundancy(redundancy);
        });
    }

    /**
     * Run with an unreliable database arbiter, and with failovers that lose its latest
     * write.
     */
    static int failingOver(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, null, tolerance, (run) -> {
            run.faults().injectArbiterFaults();
            run.faults().failOver();
        });
    }

    /** Like {@link #fight}, with an unreliable database arbiter. */
    static int fightWithArbiter(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (run) -> {
            run.faults().injectArbiterFaults();
            run.fight();
        });
    }

    /** Like {@link #fight}, with former primaries that some members still read. */
    static int fightWithDeposedArbiter(long seed, PartitionToleranceStrategy tolerance) {
        return runWithCurrentSizes(seed, null, tolerance, (run) -> {
            run.faults().deposeArbiter();
            if (seed % 2 == 0) {
                run.faults().injectArbiterFaults();
                run.faults().injectSlowness();
            }
            run.fight();
        });
    }

    /** Like {@link #fightWithArbiter}, with slow members and slow commits. */
    static int fightSlowly(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (run) -> {
            run.faults().injectArbiterFaults();
            run.faults().injectSlowness();
            run.fight();
        });
    }

    /**
     * Like {@link #fightWithArbiter}, with a database clock that steps by up to five
     * minutes.
     */
    static int steppingArbiterClock(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (run) -> {
            run.faults().injectArbiterFaults();
            run.faults().stepArbiterClock(Duration.ZERO, seed % 2 == 0);
            run.fight();
        });
    }

    /** Run with partial partitions in which a member can reach only the oldest member. */
    static int withPartialPartitions(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, null, tolerance, RandomRun::withPartialPartitions);
    }

    /**
     * Run with hubs that stop while their nodes stay in the cluster, and with delayed
     * hello messages that may arrive after the goodbye.
     */
    static int withStoppingHubs(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, null, tolerance, (run) -> {
            // A lost goodbye would look like the crash of a member whose node is still
            // present.
            run.simulation().network().reliable();
            run.simulation().keepNodes();
            run.simulation()
                .network()
                .delayRule((from, to, message) -> (message instanceof Message.Hello && run.random().nextInt(3) == 0)
                        ? Duration.ofMillis(run.random().nextInt(3000)) : Duration.ZERO);
        });
    }

    /**
     * Run with lost map responses to stop commands. The children are started again before
     * or after the stops are retried.
     */
    static int withRetriedStops(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomRun::stopAndStartAgain);
    }

    /** Run with CPU-starved members that are partitioned and merge again. */
    static int starving(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomRun::starve);
    }

    /**
     * Run with entities that receive calls and alarms, and with an unreliable database.
     * @return the number of calls to entities that were answered during the faults
     */
    static int withEntities(long seed, PartitionToleranceStrategy tolerance) {
        int[] answered = { 0 };
        run(seed, null, tolerance, (run) -> answered[0] = new EntityRun(run.simulation(), run.faults()).play());
        return answered[0];
    }

    /** Run with entities whose ranges keep renewing their claims. */
    static int withRenewedRanges(long seed, PartitionToleranceStrategy tolerance) {
        int[] answered = { 0 };
        run(seed, null, tolerance, (run) -> {
            run.simulation().setup().exhaustEpochs(true);
            answered[0] = new EntityRun(run.simulation(), run.faults()).play();
        });
        return answered[0];
    }

    private static MigrationStrategy hotSwap(boolean handover) {
        return new HotSwap(Duration.ofSeconds(5), handover, Duration.ofSeconds(10), Duration.ofSeconds(30), 5);
    }

    /**
     * Run with hot swaps that hand over state.
     * @return how often a child continued from handed-over state
     */
    static long handover(long seed) {
        long[] continuations = { 0 };
        run(seed, null, new Divergence(), (run) -> {
            run.simulation().setup().useMigration(hotSwap(true));
            run.play();
            continuations[0] = run.simulation().stateCheck().continuations();
        });
        return continuations[0];
    }

    /** Run with many children that fail to start and are relocated to another member. */
    static int relocating(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy strategy) {
        return play(seed, null, tolerance, (run) -> {
            run.simulation().setup().useRedundancy(strategy);
            run.simulation().setup().failStarts();
        });
    }

    /** Run with start calls that wait for bean creation, which often fails. */
    static int awaiting(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, null, tolerance, (run) -> {
            run.simulation().client().awaitBuilt();
            run.simulation().setup().failStarts();
        });
    }

    /**
     * Run with strategies that throw at random, and add the names of the methods that
     * threw to {@code thrown}.
     */
    static int withStrategyFaults(long seed, PartitionToleranceStrategy tolerance, Set<String> thrown) {
        return play(seed, null, tolerance, (run) -> {
            run.simulation().setup().injectStrategyFaults(thrown);
            if (seed % 2 == 0) {
                run.simulation().setup().useSynchronization(new Gossip());
            }
        });
    }

    /** Run with the given redundancy strategy. */
    static int replicating(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            RedundancyStrategy strategy) {
        return play(seed, bug, tolerance, (run) -> run.simulation().setup().useRedundancy(strategy));
    }

    /**
     * Run with children whose numbers of replicas change, and whose active replicas keep
     * failing.
     */
    static int changingReplicas(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy strategy,
            Consumer<RandomRun> course) {
        return run(seed, null, tolerance, (run) -> {
            run.simulation().setup().useRedundancy(strategy);
            run.simulation().setup().allowReplicas(3);
            course.accept(run);
        });
    }

    /**
     * Run with a warm standby for each child.
     * @return how often a promoted replica continued from another replica's checkpoint
     */
    static long promotions(long seed, PartitionToleranceStrategy tolerance) {
        long[] promotions = { 0 };
        run(seed, null, tolerance, (run) -> {
            run.simulation().setup().useRedundancy(WARM_STANDBY);
            run.play();
            promotions[0] = run.simulation().stateCheck().promotions();
        });
        return promotions[0];
    }

    /**
     * Like {@link #fight}, with members competing for the active role of replicated
     * children.
     */
    static int fightForRoles(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (run) -> {
            run.simulation().setup().useRedundancy(WARM_STANDBY);
            run.fight();
        });
    }

    private static int run(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, RandomRun::play);
    }

    /**
     * Run a cluster that grows from one member to seven and drains back to one. Enough
     * members for a quorum then join.
     */
    static int growAndShrink(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomRun::growAndShrink);
    }

    /**
     * Run three to five members that compete for two children under rapid restarts, link
     * failures and pauses. Only the invariants are checked, because the cluster never
     * settles.
     */
    static int fight(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomRun::fight);
    }

    /**
     * Run with members that restart at new addresses, sometimes a majority at once. At
     * one point, two live members share a name.
     */
    static int withNewAddresses(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, RandomRun::restartAtNewAddresses);
    }

    private static int run(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            Consumer<RandomRun> course) {
        return Simulation.withSizesOf(seed, () -> runWithCurrentSizes(seed, bug, tolerance, course));
    }

    private static int runWithCurrentSizes(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            Consumer<RandomRun> course) {
        Simulation simulation = new Simulation(seed, bug, tolerance);
        // Every fourth cold swap hands over state.
        simulation.setup()
            .useMigration((seed % 12 == 9) ? new ColdSwap(5, true, Duration.ofSeconds(30))
                    : MOVES.get((int) (seed % MOVES.size())));
        try {
            course.accept(new RandomRun(simulation));
            return simulation.client().completedCalls();
        }
        catch (AssertionError | RuntimeException ex) {
            throw new AssertionError(
                    "seed " + seed + ": " + ex.getMessage() + "\n" + String.join("\n", simulation.trace()), ex);
        }
    }

}
