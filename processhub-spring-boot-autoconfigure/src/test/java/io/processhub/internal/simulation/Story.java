package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.DynamicQuorum;
import io.processhub.partition.MajorityQuorum;
import io.processhub.partition.StaticQuorum;

/**
 * Three members in just the trouble in which one mistake in the protocol lets two of them
 * be active for a child, or one under an epoch that is past. Without the mistake nothing
 * happens. The seed only moves messages by milliseconds.
 */
enum Story {

    /**
     * The two voters that confirm the holder, which has no vote itself, crash and come
     * back at once; then they can read only from the third, which knows nothing of it,
     * while the lease still runs.
     */
    VOTERS_BACK_DURING_LEASE(new StaticQuorum(2, false), VoterPlots::votersBackDuringLease),

    /**
     * A member is cut off, and loses its child to the others; one of these crashes and
     * comes back on its side of the cut.
     */
    VOTER_BACK_WITHOUT_MEMORY(VoterPlots::voterBackWithoutMemory),

    /**
     * The same among five; all that have crashed come back, and then one of them once
     * more, which reads from the others.
     */
    VOTERS_BACK_ONE_AFTER_THE_OTHER(VoterPlots::votersBackOneAfterTheOther),

    /**
     * A member is cut off while two others are let in; then one that agreed to that
     * crashes, and comes back beside the one that has not heard of it.
     */
    VOTER_BACK_AMONG_THE_OUTDATED(VoterPlots::voterBackAmongTheOutdated),

    /**
     * A member is cut off; the others let more of them vote. Then one that agreed to that
     * crashes, comes back beside it, and agrees to let others vote that come, too.
     */
    VOTER_FORGETS_ELECTORATE(new DynamicQuorum(55, Duration.ofSeconds(30)), VoterPlots::voterForgetsElectorate),

    /**
     * The holder is confirmed by one voter, which is to take over from it when the
     * network rejects what the two say to each other.
     */
    HOLDER_HEARD_BY_ONE(HolderPlots::holderHeardByOne),

    /** A member is frozen, and wakes when another one has taken its child over. */
    HOLDER_FROZEN(HolderPlots::holderFrozen),

    /**
     * A member is cut off, and loses its child to another one, where it is stopped; then
     * it comes back, and its request for a lease is faster than the news.
     */
    STALE_HOLDER_BACK(HolderPlots::staleHolderBack),

    /**
     * The vote that completes a quorum is late; the lease, which does not name the child
     * yet, ends later than that voter waits. Then the member is cut off.
     */
    GRANT_ON_ITS_WAY(HolderPlots::grantOnItsWay),

    /**
     * A member is cut off, and loses its child to the others; these crash for good, and
     * someone says that it is alone.
     */
    WINNERS_LOST(VoterPlots::winnersLost),

    /** The same, and nobody says it: an arbiter knows who was left, and since when. */
    WINNERS_LOST_BEFORE_ARBITER(new DatabaseArbiter(Duration.ofSeconds(15)), ArbiterPlots::winnersLostBeforeArbiter),

    /**
     * A member strikes off the others, who do not reach the arbiter; then they do, and it
     * does not.
     */
    ARBITER_HEARD_BY_OTHERS(new DatabaseArbiter(Duration.ofSeconds(15)), ArbiterPlots::arbiterHeardByOthers),

    /**
     * A member evicts a paused one and is then cut off from it and from the arbiter,
     * which the paused one cannot distinguish from a crash.
     */
    EVICTOR_ISOLATED(new DatabaseArbiter(Duration.ofMinutes(2)), ArbiterPlots::evictorIsolated),

    /** The arbiter's clock steps forward while only an evicted member reaches it. */
    ARBITER_CLOCK_STEPS_FORWARD(new DatabaseArbiter(Duration.ofMinutes(2)), ArbiterPlots::arbiterClockStepsForward),

    /**
     * A member is cut off, and loses its child to another one; of the two voters that
     * agreed to that, one is let go and the other one crashes. Its successor can read
     * only from the third.
     */
    GRANT_KNOWN_TO_ONE(new Forgetful(), VoterPlots::grantKnownToOne),

    /**
     * The same, but the third cannot read from that one before it crashes, and a newcomer
     * was let in by then, which knows of no grants either.
     */
    GRANT_KNOWN_TO_NOBODY(new Forgetful(), VoterPlots::grantKnownToNobody);

    /** Two of at most three voters, who do not wait for those that are lost. */
    private record Forgetful() implements PartitionToleranceStrategy {

        @Override
        public int quorum(int members) {
            return 2;
        }

        @Override
        public Optional<Duration> memory() {
            return Optional.of(Duration.ZERO);
        }

    }

    private final PartitionToleranceStrategy tolerance;

    private final Consumer<Stage> plot;

    Story(Consumer<Stage> plot) {
        this(new MajorityQuorum(1, true), plot);
    }

    Story(PartitionToleranceStrategy tolerance, Consumer<Stage> plot) {
        this.tolerance = tolerance;
        this.plot = plot;
    }

    /** Plays it; throws an {@link AssertionError} if something does not hold. */
    void play(long seed) {
        Stage stage = new Stage(seed, this.tolerance);
        try {
            this.plot.accept(stage);
            stage.pass(5000);
        }
        catch (AssertionError ex) {
            throw new AssertionError(name() + ", seed " + seed + ": " + ex.getMessage() + "\n"
                    + String.join("\n", stage.simulation().trace()), ex);
        }
    }

    /** For a {@link MutantLoader}, to which all types of this package are strangers. */
    static void play(String name, long seed) {
        valueOf(name).play(seed);
    }

}
