package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.Divergence;

/**
 * Scripted fault scenarios that start with three members. In each one, a specific
 * {@link Mutant} causes a child to be active twice or under an outdated epoch, or to wait
 * or restart needlessly, while the correct protocol does not. The seed only shifts
 * message timing by milliseconds.
 */
enum ScriptedScenario {

    /**
     * The holder is not a voter. The two voters that confirm its lease crash and restart
     * immediately. While the lease is still valid, they can read grants only from the
     * third voter, which does not know of the holder.
     */
    VOTERS_BACK_DURING_LEASE(new StaticQuorum(2, false), VoterScenarios::votersBackDuringLease),

    /**
     * A member is partitioned, and its child is taken over. A member of the majority then
     * crashes and restarts on the minority side.
     */
    VOTER_BACK_WITHOUT_MEMORY(VoterScenarios::voterBackWithoutMemory),

    /**
     * Like {@link #VOTER_BACK_WITHOUT_MEMORY} with five members. All crashed members
     * restart, then one of them restarts again and reads grants from the others.
     */
    VOTERS_BACK_ONE_AFTER_THE_OTHER(VoterScenarios::votersBackOneAfterTheOther),

    /**
     * A member is partitioned while two voters are added. A voter that accepted the
     * change then crashes and restarts on the side that missed it.
     */
    VOTER_BACK_AMONG_THE_OUTDATED(VoterScenarios::voterBackAmongTheOutdated),

    /**
     * A member is partitioned, and the majority adds voters. A voter that accepted the
     * change then crashes, restarts on the minority side, and is asked to accept other
     * new voters there.
     */
    VOTER_LOSES_VOTER_SET(new DynamicQuorum(55, Duration.ofSeconds(30)), VoterScenarios::voterLosesVoterSet),

    /**
     * Only one other voter confirms the holder's lease. That voter takes over the child
     * when a partition separates the two.
     */
    HOLDER_CONFIRMED_BY_ONE(HolderScenarios::holderConfirmedByOne),

    /** A member is paused, and resumes after its child has been taken over. */
    HOLDER_FROZEN(HolderScenarios::holderFrozen),

    /**
     * A member is partitioned, and its child is taken over and then stopped. When the
     * member returns, its lease request arrives before it receives the registry updates.
     */
    STALE_HOLDER_BACK(HolderScenarios::staleHolderBack),

    /**
     * The vote that completes a grant arrives late. The lease, which does not cover the
     * child yet, outlasts that voter's reservation. The member is then partitioned.
     */
    GRANT_IN_FLIGHT(HolderScenarios::grantInFlight),

    /**
     * A member is partitioned, and its child is taken over. The majority then crashes
     * permanently, and an operator resets the cluster size to one.
     */
    WINNERS_LOST(VoterScenarios::winnersLost),

    /**
     * Like {@link #WINNERS_LOST} without the reset, because the arbiter records the last
     * voters and when they were seen.
     */
    WINNERS_LOST_WITH_ARBITER(new DatabaseArbiter(Duration.ofSeconds(15)), ArbiterScenarios::winnersLostWithArbiter),

    /**
     * A member evicts the others while they cannot reach the arbiter. They then regain
     * access to it, and the member loses access.
     */
    ARBITER_REACHABLE_ONLY_BY_EVICTED(new DatabaseArbiter(Duration.ofSeconds(15)),
            ArbiterScenarios::arbiterReachableOnlyByEvicted),

    /**
     * A member evicts a paused one and is then cut off from it and from the arbiter,
     * which the paused one cannot distinguish from a crash.
     */
    EVICTOR_ISOLATED(new DatabaseArbiter(Duration.ofMinutes(2)), ArbiterScenarios::evictorIsolated),

    /**
     * The only member is cut off from the arbiter and from its successor, and keeps
     * running.
     */
    LONE_VOTER_ISOLATED(new LoneVoterArbiter(Duration.ofMinutes(2), Duration.ofSeconds(8)),
            ArbiterScenarios::loneVoterIsolated),

    /** A member is cut off together with the primary, whose standby is promoted. */
    CUT_OFF_WITH_FORMER_PRIMARY(new DatabaseArbiter(Duration.ofMinutes(2)), ArbiterScenarios::cutOffWithFormerPrimary),

    /** The same with a majority, whose uncommitted eviction the former primary shows. */
    FORMER_PRIMARY_SHOWS_EVICTION(new DatabaseArbiter(Duration.ofMinutes(2)),
            ArbiterScenarios::formerPrimaryShowsEviction),

    /** The voters keep running, cut off from the arbiter and from a new member. */
    VOTERS_ISOLATED(new DatabaseArbiter(Duration.ofMinutes(2)), ArbiterScenarios::votersIsolated),

    /** The arbiter's clock steps forward while only an evicted member reaches it. */
    ARBITER_CLOCK_STEPS_FORWARD(new DatabaseArbiter(Duration.ofMinutes(2)), ArbiterScenarios::arbiterClockStepsForward),

    /**
     * A member is partitioned, and its child is taken over. Of the two voters that
     * granted the takeover, one is removed and the other crashes. Its successor can read
     * grants only from the third voter.
     */
    GRANT_KNOWN_TO_ONE(new ImmediateEviction(), VoterScenarios::grantKnownToOne),

    /**
     * Like {@link #GRANT_KNOWN_TO_ONE}, but the informed voter crashes before the third
     * voter can read from it. A new voter has been added by then, which knows no grants
     * either.
     */
    GRANT_KNOWN_TO_NOBODY(new ImmediateEviction(), VoterScenarios::grantKnownToNobody),

    /** A range moves from member to member while all of them receive calls. */
    RANGE_MOVES(RangeScenarios::moves),

    /** Like {@link #RANGE_MOVES}, without voters that remember the epochs. */
    RANGE_MOVES_WITHOUT_QUORUM(new Divergence(), RangeScenarios::moves),

    /** A range stops for lack of a quorum, and continues under the same claim. */
    RANGE_RESTARTS(RangeScenarios::restarts),

    /** A holder that renews its lease by commits is evicted. */
    COMMITTER_EVICTED(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::committerEvicted),

    /** A holder with a long lease is evicted. */
    SLOW_MEMBER_EVICTED(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::slowMemberEvicted),

    /** A holder with a long lease is evicted, and a new voter outlives the evictor. */
    SLOW_MEMBER_EVICTED_BEFORE_JOIN(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::slowMemberEvictedBeforeJoin),

    /** A voter confirms a long lease, and restarts on another side of a partition. */
    VOTER_OF_SLOW_MEMBER_RESTARTS(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::voterOfSlowMemberRestarts),

    /** A holder with a long lease is evicted, and the evictor empties the voter set. */
    LAST_VOTER_LEAVES(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::lastVoterLeavesBeforeSlowMemberStops),

    /** An evicted holder becomes a voter again before it learns of the takeover. */
    EVICTED_MEMBER_ADDED_UNAWARES(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::evictedMemberAddedUnawares),

    /** A voter leaves during an outage, and restarts on another side of a partition. */
    RESIGNED_VOTER_RESTARTS(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::resignedVoterRestarts),

    /** A voter is killed directly after it has begun to leave during an outage. */
    LEAVING_VOTER_KILLED(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::leavingVoterKilled),

    /** After a partition, a member's claims arrive before its hello message. */
    HELLO_OF_RETURNING_MEMBER_LATE(new Divergence(), SlowMemberScenarios::helloOfReturningMemberLate),

    /** A voter leaves while its eviction of the other one has not been committed. */
    EVICTOR_LEAVES(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::evictorLeaves),

    /** The children of the others must not wait for a paused member. */
    ONE_MEMBER_SILENT(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::oneMemberSilent),

    /** A member that alone sees its connections close must not evict the majority. */
    MINORITY_SEES_CONNECTIONS_CLOSE(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::minoritySeesConnectionsClose),

    /** A child must keep running for as long as a silent voter would block its move. */
    MEMBER_LEAVES_DURING_SILENCE(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::memberLeavesDuringSilence),

    /** The same, while the member that manages the voter set responds. */
    MEMBER_LEAVES_DURING_SILENCE_OF_THE_YOUNGEST(new DatabaseArbiter(Duration.ofMinutes(2)),
            SlowMemberScenarios::memberLeavesDuringSilenceOfTheYoungest),

    /** The member that resumes first must not evict the others. */
    ALL_MEMBERS_PAUSED(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::allMembersPaused),

    /** Children must keep working although each round trip outlasts the lease. */
    EVERY_RESPONSE_LATE(new DatabaseArbiter(Duration.ofMinutes(2)), SlowMemberScenarios::everyResponseLate),

    /**
     * A silent member renews its lease until its eviction, and then loses the arbiter.
     */
    SILENT_MEMBER_LOSES_ARBITER(new DatabaseArbiter(Duration.ofMinutes(2)),
            CutOffScenarios::silentMemberLosesTheArbiterLate),

    /** The cluster removes a silent member before that member has given up. */
    SILENT_MEMBER_REMOVED_EARLY(CutOffScenarios::silentMemberRemovedEarly),

    /**
     * A healthy member must not stop its children while it evicts a silent one. Commits
     * this slow need the {@code lone-outage} that the preset sets.
     */
    SLOW_EVICTION(new LoneVoterArbiter(Duration.ofMinutes(2), Duration.ofSeconds(10)),
            CutOffScenarios::otherMemberSilentWhileCommitsAreSlow),

    /** A member that has lost its address must not evict the other one. */
    ADDRESS_LOST(new DatabaseArbiter(Duration.ofMinutes(2)), CutOffScenarios::addressLost);

    /**
     * A quorum of two among at most three voters, which removes lost voters immediately.
     */
    private record ImmediateEviction() implements PartitionToleranceStrategy {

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

    private final Consumer<ScenarioCluster> steps;

    ScriptedScenario(Consumer<ScenarioCluster> steps) {
        this(new MajorityQuorum(1, true), steps);
    }

    ScriptedScenario(PartitionToleranceStrategy tolerance, Consumer<ScenarioCluster> steps) {
        this.tolerance = tolerance;
        this.steps = steps;
    }

    /**
     * Run the scenario, and throw an {@link AssertionError} if an invariant is violated.
     */
    void play(long seed) {
        ScenarioCluster stage = new ScenarioCluster(seed, this.tolerance);
        try {
            this.steps.accept(stage);
            stage.advance(5000);
        }
        catch (AssertionError ex) {
            throw new AssertionError(name() + ", seed " + seed + ": " + ex.getMessage() + "\n"
                    + String.join("\n", stage.simulation().trace()), ex);
        }
    }

    /**
     * The entry point for {@link MutantLoader}, which has its own copy of this enum and
     * so passes the constant by name.
     */
    static void play(String name, long seed) {
        valueOf(name).play(seed);
    }

}
