package io.processhub.internal.simulation;

import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Bugs in the lease and voting protocol, injected by changing method return values in
 * bytecode, to verify that the simulation detects them.
 */
enum Mutant {

    /** A voter grants a child to another member before the holder's lease has expired. */
    NO_WAIT("GrantTable", Change.NO, "millisLeft"),

    /**
     * A restarted voter does not wait for the leases that its predecessor confirmed to
     * expire.
     */
    NO_EMBARGO(Story.VOTERS_BACK_DURING_LEASE, "PaxosVoting", Change.YES, "isOver"),

    /** A restarted voter does not read the other voters' grants. */
    NO_READING(Story.VOTER_BACK_WITHOUT_MEMORY, "GrantReading", Change.YES, "hasReadEnough"),

    /**
     * A voter that lost its state does not report the epoch up to which it rejects
     * grants.
     */
    FLOOR_UNTOLD(Story.VOTERS_BACK_ONE_AFTER_THE_OTHER, "GrantTable", Change.NO, "floor"),

    /** A member counts its own vote without checking for rejections. */
    OWN_VOTE_UNCHECKED(Story.HOLDER_HEARD_BY_ONE, "SimNetwork", Change.YES, "isUnchecked"),

    /** A child checks the lease only when it starts. */
    LEASE_UNCHECKED(Story.HOLDER_FROZEN, "SimNode", Change.YES, "isBefore"),

    /** Voters grant an epoch that is not greater than the last one. */
    OLDER_EPOCH(Story.STALE_HOLDER_BACK, "GrantEntry", Change.YES, "allows"),

    /**
     * A lease is measured from the arrival of late responses instead of from the request.
     */
    LATE_ANSWERS("Lease", Change.MORE, "isLate", "endOf"),

    /** A child starts before a lease round has covered it. */
    COVERED_TOO_SOON(Story.GRANT_ON_ITS_WAY, "Lease", Change.YES, "covers"),

    /** One vote less than a quorum is enough. */
    OFF_BY_ONE("VoterSet", Change.MORE, "count"),

    /** A restarted voter reads grants only from the voters that are reachable. */
    THOSE_HERE_DO(Story.VOTER_BACK_AMONG_THE_OUTDATED, "GrantReading", Change.YES, "isRestHarmless"),

    /** A restarted voter accepts any proposal, as if it had made no promises. */
    PROMISES_FORGOTTEN(Story.VOTER_FORGETS_ELECTORATE, "PaxosVoting", Change.YES, "remembers"),

    /** Epochs are reused after the members that knew the latest ones are lost. */
    EPOCH_REUSED(Story.WINNERS_LOST, "CoordinatorParts", Change.NO, "highestEpoch"),

    /** After a voter is removed, the remaining voters do not read each other's grants. */
    LAST_WORDS_UNREAD(Story.GRANT_KNOWN_TO_ONE, "VoterSet", Change.YES, "keepsAll"),

    /** Grants are read from one voter too few. */
    TOO_FEW_READ(Story.GRANT_KNOWN_TO_NOBODY, "GrantReading", Change.MORE, "count"),

    /** A standby becomes active without a grant. */
    UNFENCED(Life.FIGHT_FOR_ROLES, "Roles", Change.NO, "isFenced"),

    /** The arbiter replaces its record without checking the expected record number. */
    RULED_BLINDLY(Life.BEFORE_ARBITER, "SimArbiter", Change.YES, "isCurrent"),

    /** A voter continues after it has been unable to reach the arbiter for too long. */
    OUTAGE_IGNORED(Story.ARBITER_HEARD_BY_OTHERS, "ArbiterVoting", Change.YES, "isSafe"),

    /** A voter announces the short timeout and keeps voting beyond it. */
    SHORT_TIMEOUT_IGNORED(Story.EVICTOR_ISOLATED, "ArbiterLease", Change.YES, "isWithinShortTimeout"),

    /** An evicted member replaces the voters before its own clock allows it. */
    RULING_EXPIRES_EARLY(Story.ARBITER_CLOCK_STEPS_FORWARD, "IdleRulingDetector", Change.YES, "isExpired"),

    /**
     * A member that replaces all voters continues from the highest epoch that it happens
     * to know.
     */
    RULING_WITHOUT_FLOOR(Story.WINNERS_LOST_BEFORE_ARBITER, "Arbitration", Change.NO, "floor"),

    /**
     * Unresponsive voters are considered dead, although they may be running elsewhere.
     */
    SILENT_TAKEN_FOR_DEAD(Life.BEFORE_ARBITER, "Arbitration", Change.YES, "hasDeadVoter"),

    /** Like {@link #LATE_ANSWERS}, with a database arbiter. */
    LATE_BEFORE_ARBITER(Life.BEFORE_ARBITER, "Lease", Change.MORE, "isLate", "endOf"),

    /** A restarted voter waits for all voters, including one that is permanently down. */
    REST_FEARED(Life.CRASH_OF_THREE, "GrantReading", Change.NO, "isRestHarmless");

    /**
     * The kind of simulation run that exposes a mutant that needs no scripted scenario.
     */
    enum Life {

        /** Members compete for two children. */
        FIGHT,

        /** Members compete for two children that each have a standby. */
        FIGHT_FOR_ROLES,

        /** Members compete for two children with an unreliable database arbiter. */
        BEFORE_ARBITER,

        /** Three of five members crash and restart. */
        CRASH_OF_THREE

    }

    /** How a method's return value is changed. */
    enum Change {

        /** Return 0 or {@code false}. */
        NO,

        /** Return 1 or {@code true}. */
        YES,

        /**
         * Return a number that is too high by one, an instant that is 3 s too late, or
         * {@code false}.
         */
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

    /**
     * Return the scenario that exposes this mutant, or {@code null} if random runs expose
     * it.
     */
    @Nullable Story story() {
        return this.story;
    }

    /** Return the kind of run to use if there is no scenario. */
    Life life() {
        return this.life;
    }

    /** Return the simple name of the mutated class. */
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
