package io.processhub.internal.simulation;

import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Mistakes in the protocol of leases and votes, made by changing what methods answer, to
 * see that the simulation finds them.
 */
enum Mutant {

    /** A voter gives a child away without waiting for the end of its holder's lease. */
    NO_WAIT("GrantTable", Change.NO, "millisLeft"),

    /** A restarted voter does not wait for the leases its predecessor has confirmed. */
    NO_EMBARGO(Story.VOTERS_BACK_DURING_LEASE, "PaxosVoting", Change.YES, "isOver"),

    /** A restarted voter does not read what the others have granted. */
    NO_READING(Story.VOTER_BACK_WITHOUT_MEMORY, "GrantReading", Change.YES, "hasReadEnough"),

    /** A voter that has forgotten does not tell others what it will not vote for. */
    FLOOR_UNTOLD(Story.VOTERS_BACK_ONE_AFTER_THE_OTHER, "GrantTable", Change.NO, "floor"),

    /** A member takes its own vote for granted. */
    OWN_VOTE_UNCHECKED(Story.HOLDER_HEARD_BY_ONE, "SimNetwork", Change.YES, "isUnchecked"),

    /** A child looks at its lease when it is started, and never again. */
    LEASE_UNCHECKED(Story.HOLDER_FROZEN, "SimNode", Change.YES, "isBefore"),

    /** Voters grant an epoch that is not greater than the last one. */
    OLDER_EPOCH(Story.STALE_HOLDER_BACK, "GrantEntry", Change.YES, "allows"),

    /** A lease counts from late answers, not from when they were asked for. */
    LATE_ANSWERS("Lease", Change.MORE, "isLate", "endOf"),

    /** A child is started before a round of the lease has named it. */
    COVERED_TOO_SOON(Story.GRANT_ON_ITS_WAY, "Lease", Change.YES, "covers"),

    /** One vote less than a quorum is enough. */
    OFF_BY_ONE("VoterSet", Change.MORE, "count"),

    /** A restarted voter makes do with those that happen to be here. */
    THOSE_HERE_DO(Story.VOTER_BACK_AMONG_THE_OUTDATED, "GrantReading", Change.YES, "isRestHarmless"),

    /**
     * A restarted voter agrees to whatever it is asked, as if it had promised nothing.
     */
    PROMISES_FORGOTTEN(Story.VOTER_FORGETS_ELECTORATE, "PaxosVoting", Change.YES, "remembers"),

    /** Epochs begin again where those who knew of the last ones were lost. */
    EPOCH_REUSED(Story.WINNERS_LOST, "CoordinatorParts", Change.NO, "highestEpoch"),

    /** Those who stay when a voter is let go do not read what each other has granted. */
    LAST_WORDS_UNREAD(Story.GRANT_KNOWN_TO_ONE, "VoterSet", Change.YES, "keepsAll"),

    /** They read from one voter less than they should. */
    TOO_FEW_READ(Story.GRANT_KNOWN_TO_NOBODY, "GrantReading", Change.MORE, "count"),

    /** A replica that stands by becomes active without a grant. */
    UNFENCED(Life.FIGHT_FOR_ROLES, "Roles", Change.NO, "isFenced"),

    /** An arbiter replaces whatever it has ruled, also what it was not asked about. */
    RULED_BLINDLY(Life.BEFORE_ARBITER, "SimArbiter", Change.YES, "isCurrent"),

    /** A voter goes on although the arbiter has not heard of it for long. */
    OUTAGE_IGNORED(Story.ARBITER_HEARD_BY_OTHERS, "ArbiterVoting", Change.YES, "isSafe"),

    /** A voter announces the short timeout and keeps voting beyond it. */
    SHORT_TIMEOUT_IGNORED(Story.EVICTOR_ISOLATED, "ArbiterLease", Change.YES, "isWithinShortTimeout"),

    /** An evicted member replaces the voters before its own clock allows it. */
    RULING_EXPIRES_EARLY(Story.ARBITER_CLOCK_STEPS_FORWARD, "IdleRulingDetector", Change.YES, "isExpired"),

    /** A member that takes all places begins with the epochs that it happens to know. */
    RULING_WITHOUT_FLOOR(Story.WINNERS_LOST_BEFORE_ARBITER, "Arbitration", Change.NO, "floor"),

    /** Voters that do not answer are taken for dead, wherever they go on. */
    SILENT_TAKEN_FOR_DEAD(Life.BEFORE_ARBITER, "Arbitration", Change.YES, "hasDeadVoter"),

    /** A lease that all voters confirm counts from late answers. */
    LATE_BEFORE_ARBITER(Life.BEFORE_ARBITER, "Lease", Change.MORE, "isLate", "endOf"),

    /** Who has forgotten waits for all voters, also for one that is gone for good. */
    REST_FEARED(Life.CRASH_OF_THREE, "GrantReading", Change.NO, "isRestHarmless");

    /** Where a mistake shows that takes no story. */
    enum Life {

        /** Members fight for two children. */
        FIGHT,

        /** The same, and each child has a replica that stands by. */
        FIGHT_FOR_ROLES,

        /**
         * They fight, and a database that is slow or away now and then says who votes.
         */
        BEFORE_ARBITER,

        /** Three members of five crash, and two of them come back. */
        CRASH_OF_THREE

    }

    /** What is wrong with a method. */
    enum Change {

        /** It answers 0, or false. */
        NO,

        /** It answers 1, or true. */
        YES,

        /** It answers one more than it should, a time 3 s later, or false. */
        MORE

    }

    private final @Nullable Story story;

    private final Life life;

    private final String type;

    private final Change change;

    private final Set<String> methods;

    Mutant(String type, Change change, String... methods) {
        this(null, Life.FIGHT, type, change, methods);
    }

    Mutant(Life life, String type, Change change, String... methods) {
        this(null, life, type, change, methods);
    }

    Mutant(Story story, String type, Change change, String... methods) {
        this(story, Life.FIGHT, type, change, methods);
    }

    Mutant(@Nullable Story story, Life life, String type, Change change, String... methods) {
        this.story = story;
        this.life = life;
        this.type = type;
        this.change = change;
        this.methods = Set.of(methods);
    }

    /** What happens where this mistake matters; null if any life shows it. */
    @Nullable Story story() {
        return this.story;
    }

    /** What shows it if there is no story. */
    Life life() {
        return this.life;
    }

    /** Simple name of the class that is changed. */
    String type() {
        return this.type;
    }

    Change change() {
        return this.change;
    }

    Set<String> methods() {
        return this.methods;
    }

}
