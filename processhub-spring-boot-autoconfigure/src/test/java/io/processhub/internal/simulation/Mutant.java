package io.processhub.internal.simulation;

import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Bugs in the lease and voting protocol and in entities, injected by changing method
 * return values in bytecode, to verify that the simulation detects them.
 */
enum Mutant {

    /** A voter grants a child to another member before the holder's lease has expired. */
    NO_WAIT("GrantTable", Change.NO, "millisLeft"),

    /**
     * A restarted voter does not wait for the leases that its predecessor confirmed to
     * expire.
     */
    NO_EMBARGO(ScriptedScenario.VOTERS_BACK_DURING_LEASE, "PaxosVoting", Change.YES, "isOver"),

    /** A restarted voter does not read the other voters' grants. */
    NO_READING(ScriptedScenario.VOTER_BACK_WITHOUT_MEMORY, "GrantReader", Change.YES, "hasReadEnough"),

    /**
     * A voter that lost its state does not report the epoch up to which it rejects
     * grants.
     */
    FLOOR_NOT_REPORTED(ScriptedScenario.VOTERS_BACK_ONE_AFTER_THE_OTHER, "GrantTable", Change.NO, "floor"),

    /** A member counts its own vote without checking for rejections. */
    OWN_VOTE_UNCHECKED(ScriptedScenario.HOLDER_CONFIRMED_BY_ONE, "SimNetwork", Change.YES, "isUnchecked"),

    /** A child checks the lease only when it starts. */
    LEASE_UNCHECKED(ScriptedScenario.HOLDER_FROZEN, "SimNode", Change.YES, "isBefore"),

    /** Voters grant an epoch that is not greater than the last one. */
    OLDER_EPOCH(ScriptedScenario.STALE_HOLDER_BACK, "GrantEntry", Change.YES, "allows"),

    /**
     * A lease is measured from the arrival of late responses instead of from the request.
     */
    LATE_RESPONSES("Lease", Change.MORE, "isLate", "endOf"),

    /** A child starts before a lease round has covered it. */
    COVERED_TOO_SOON(ScriptedScenario.GRANT_IN_FLIGHT, "Lease", Change.YES, "covers"),

    /** One vote less than a quorum is enough. */
    OFF_BY_ONE("VoterSet", Change.MORE, "count"),

    /** A restarted voter reads grants only from the voters that are reachable. */
    READS_REACHABLE_VOTERS_ONLY(ScriptedScenario.VOTER_BACK_AMONG_THE_OUTDATED, "GrantReader", Change.YES,
            "isRestHarmless"),

    /** A restarted voter accepts any proposal, as if it had made no promises. */
    PROMISES_FORGOTTEN(ScriptedScenario.VOTER_LOSES_VOTER_SET, "PaxosVoting", Change.YES, "remembers"),

    /** Epochs are reused after the members that knew the latest ones are lost. */
    EPOCH_REUSED(ScriptedScenario.WINNERS_LOST, "CoordinatorParts", Change.NO, "highestEpoch"),

    /** After a voter is removed, the remaining voters do not read each other's grants. */
    NO_READ_AFTER_REMOVAL(ScriptedScenario.GRANT_KNOWN_TO_ONE, "VoterSet", Change.YES, "keepsAll"),

    /** Grants are read from one voter too few. */
    TOO_FEW_READ(ScriptedScenario.GRANT_KNOWN_TO_NOBODY, "GrantReader", Change.MORE, "count"),

    /** A standby becomes active without a grant. */
    UNFENCED(RunKind.FIGHT_FOR_ROLES, "Roles", Change.NO, "isFenced"),

    /** A standby of a limited type is promoted without a start permit. */
    PROMOTED_WITHOUT_PERMIT(RunKind.PRESET, "StartLimits", Change.YES, "admitsPromotion"),

    /** Each replica counts only its own failures in the active role. */
    FAILURES_NOT_SHARED(RunKind.PRESET, "Roles", Change.NO, "shareFailures"),

    /** The active role never moves to the first owner. */
    ROLE_NEVER_RETURNS(RunKind.PRESET, "RoleMoves", Change.NO, "preferredStandby"),

    /** A child that sends no heartbeat keeps running. */
    SILENCE_IGNORED(RunKind.PRESET, "HeartbeatTimer", Change.NO, "advance"),

    /** A successor is ready although no child has worked on it. */
    READY_WITHOUT_TRIAL(RunKind.PRESET, "LocalChild", Change.YES, "hasWorked"),

    /** A member receives its share of the children before it has proved itself. */
    UNPROVEN_MEMBER_IS_UP(RunKind.PRESET, "Probation", Change.NO, "isUnproven"),

    /** A borrowed child that keeps failing stays on the unproven member. */
    FAILED_LOAN_STAYS(RunKind.PRESET, "Loan", Change.NO, "end"),

    /** The arbiter replaces its record without checking the expected record number. */
    ARBITER_SKIPS_COMPARE(RunKind.WITH_ARBITER, "SimArbiter", Change.YES, "isCurrent"),

    /** A voter continues after it has been unable to reach the arbiter for too long. */
    OUTAGE_IGNORED(ScriptedScenario.ARBITER_REACHABLE_ONLY_BY_EVICTED, "ArbiterVoting", Change.YES, "isSafe"),

    /** A voter announces the short timeout and keeps voting beyond it. */
    SHORT_TIMEOUT_IGNORED(ScriptedScenario.EVICTOR_ISOLATED, "ArbiterLease", Change.YES, "isWithinShortTimeout"),

    /** The only voter keeps voting beyond the timeout that it has announced. */
    LONE_TIMEOUT_IGNORED(ScriptedScenario.LONE_VOTER_ISOLATED, "ArbiterLease", Change.YES, "isWithinShortTimeout"),

    /** The successor of the only voter does not wait for that timeout. */
    LONE_VOTER_REPLACED_EARLY(ScriptedScenario.LONE_VOTER_ISOLATED, "IdleRecordDetector", Change.YES, "isExpired"),

    /** An evicted member replaces the voters before its own clock allows it. */
    ARBITER_RECORD_EXPIRES_EARLY(ScriptedScenario.ARBITER_CLOCK_STEPS_FORWARD, "IdleRecordDetector", Change.YES,
            "isExpired"),

    /**
     * A member that replaces all voters continues from the highest epoch that it happens
     * to know.
     */
    ARBITER_RECORD_WITHOUT_FLOOR(ScriptedScenario.WINNERS_LOST_WITH_ARBITER, "Arbitration", Change.NO, "floor"),

    /**
     * Unresponsive voters are considered dead, although they may be running elsewhere.
     */
    SILENT_TAKEN_FOR_DEAD(ScriptedScenario.VOTERS_ISOLATED, "VoterReplacement", Change.YES, "hasDeadVoter"),

    /** The voters grant the children of an evicted member at once. */
    EVICTED_NOT_AWAITED(ScriptedScenario.COMMITTER_EVICTED, "GrantTable", Change.NO, "awaitEvicted"),

    /** A voter promises a long lease and does not wait for it. */
    LONG_LEASE_NOT_RESERVED(ScriptedScenario.SLOW_MEMBER_EVICTED, "GrantTable", Change.NO, "extend"),

    /** A new voter does not learn of the long leases that the others have promised. */
    LONG_LEASE_NOT_READ(ScriptedScenario.SLOW_MEMBER_EVICTED_BEFORE_JOIN, "GrantTable", Change.NO, "mergeReservations"),

    /** A restarted voter replaces the others before a long lease has ended. */
    LONG_LEASE_NOT_AWAITED(ScriptedScenario.VOTER_OF_SLOW_MEMBER_RESTARTS, "VoterReplacement", Change.YES,
            "haveLongLeasesEnded"),

    /** The last voter empties the voter set before a long lease has ended. */
    VACATED_DURING_LONG_LEASE(ScriptedScenario.LAST_VOTER_LEAVES, "QuorumProtocol", Change.NO,
            "millisBeforeFinalRequest"),

    /** A commit resumes children that were taken over meanwhile. */
    COMMIT_RENEWS_LOST_CHILD(ScriptedScenario.EVICTED_MEMBER_ADDED_UNAWARES, "Lease", Change.YES, "isConfirmedAsVoter"),

    /**
     * The successor of a voter that has resigned assumes that the others have stopped.
     */
    RESIGNED_TAKEN_FOR_CRASHED(ScriptedScenario.RESIGNED_VOTER_RESTARTS, "VoterReplacement", Change.YES,
            "hasKeptItsVote"),

    /** A voter resigns although its eviction of another one may still take effect. */
    RESIGNS_AFTER_EVICTING(ScriptedScenario.EVICTOR_LEAVES, "Resignations", Change.NO, "hasBoundOthers"),

    /** A leaving voter waits for an arbiter that is known to be unavailable. */
    RESIGNS_LATE(ScriptedScenario.LEAVING_VOTER_KILLED, "Arbitration", Change.YES, "isArbiterAvailable"),

    /** A member that returns from a partition counts as down until its hello arrives. */
    RETURN_NOT_AWAITED(ScriptedScenario.HELLO_OF_RETURNING_MEMBER_LATE, "MembershipView", Change.NO, "mayBeReturning"),

    /** Every lease needs every voter. */
    COMMIT_RENEWS_NOTHING(ScriptedScenario.ONE_MEMBER_SILENT, "Lease", Change.NO, "renewFromCommit"),

    /** A read of the arbiter renews the lease. */
    READ_RENEWS_LEASE(ScriptedScenario.CUT_OFF_WITH_FORMER_PRIMARY, "ArbiterRecord", Change.YES, "committed"),

    /** A member adopts a voter set that exists only on a former primary. */
    UNPROVEN_RECORD_ADOPTED(ScriptedScenario.FORMER_PRIMARY_SHOWS_EVICTION, "ArbiterRecord", Change.YES, "isProven"),

    /** A minority evicts the others as soon as its connections close. */
    MINORITY_EVICTS_AT_ONCE(ScriptedScenario.MINORITY_SEES_CONNECTIONS_CLOSE, "LiveVoterSelector", Change.YES,
            "hasLargerSideHadTime"),

    /** A majority that sees only silence does not show that it is alive. */
    MAJORITY_SHOWS_NO_PRESENCE(ScriptedScenario.MINORITY_SEES_CONNECTIONS_CLOSE, "LiveVoterSelector", Change.NO,
            "mustShowPresence"),

    /** A child stops for a move although a voter is silent. */
    MOVE_IGNORES_SILENCE(ScriptedScenario.MEMBER_LEAVES_DURING_SILENCE, "VoterCheck", Change.YES, "haveAllResponded"),

    /** A leaving member loses its vote although a voter is silent. */
    REMOVAL_IGNORES_SILENCE(ScriptedScenario.MEMBER_LEAVES_DURING_SILENCE_OF_THE_YOUNGEST, "LiveVoterSelector",
            Change.YES, "mayRemove"),

    /** A member blames the others for its own pause. */
    OWN_PAUSE_COUNTED(ScriptedScenario.ALL_MEMBERS_PAUSED, "OwnPauses", Change.NO, "observe"),

    /** A slow member never requests a longer lease. */
    LEASE_NEVER_EXTENDED(ScriptedScenario.EVERY_RESPONSE_LATE, "LeaseExtension", Change.NO, "renewed"),

    /** The voters give an evicted member no time to stop its children. */
    STOP_NOT_AWAITED(ScriptedScenario.SILENT_MEMBER_LOSES_ARBITER, "GrantTable", Change.NO, "awaitStop"),

    /** The same without an arbiter. */
    STOP_NOT_AWAITED_BY_MAJORITY(ScriptedScenario.SILENT_MEMBER_REMOVED_EARLY, "GrantTable", Change.NO, "awaitStop"),

    /** A member takes a slow commit for a lost connection to the arbiter. */
    SLOW_COMMIT_NOT_AWAITED(ScriptedScenario.SLOW_EVICTION, "Arbitration", Change.NO, "awaitsSlowCommit"),

    /** A member blames the others for the loss of its own address. */
    LOST_ADDRESS_IGNORED(ScriptedScenario.ADDRESS_LOST, "LocalMember", Change.NO, "isAddressLost"),

    /** Like {@link #LATE_RESPONSES}, with a database arbiter. */
    LATE_RESPONSES_WITH_ARBITER(RunKind.WITH_ARBITER, "Lease", Change.MORE, "isLate", "endOf"),

    /** A restarted voter waits for all voters, including one that is permanently down. */
    WAITS_FOR_ALL_VOTERS(RunKind.CRASH_OF_THREE, "GrantReader", Change.NO, "isRestHarmless"),

    /** A range activates entities while it is being handed over. */
    CLOSED_RANGE_ACTIVATES(ScriptedScenario.RANGE_MOVES, "HostedRange", Change.YES, "isServing"),

    /** A range is handed over before its entities have ended. */
    RANGE_ENDS_FIRST(ScriptedScenario.RANGE_MOVES, "HostedRange", Change.YES, "isEmpty"),

    /** A passivated entity gets the same epoch again. */
    ENTITY_EPOCH_REUSED(ScriptedScenario.RANGE_MOVES, "HostedRange", Change.NO, "skip"),

    /** The next holder of a range does not skip the epochs of its entities. */
    RANGE_EPOCHS_OVERLAP(ScriptedScenario.RANGE_MOVES_WITHOUT_QUORUM, "ChildTraits", Change.NO, "reservedEpochs"),

    /** A restarted range begins with its first epoch again. */
    RANGE_EPOCHS_FORGOTTEN(ScriptedScenario.RANGE_RESTARTS, "HostedRange", Change.NO, "unusedEpoch"),

    /** Activation: two members that hold the same epoch can both open the state. */
    EPOCH_OPENED_TWICE(RunKind.DIVERGING_ENTITIES, "StateRows", Change.YES, "isOpenedBy"),

    /** Activation: an entity starts without its stored state. */
    STATE_NOT_RESTORED(RunKind.ENTITIES, "StateJournal", Change.NO, "state"),

    /** Passivation: an entity completes without writing its state. */
    STATE_NOT_EXPORTED(RunKind.ENTITIES, "StateJournal", Change.NO, "export"),

    /** Confirmed writes: a reply does not wait for the store. */
    REPLY_NOT_HELD(RunKind.ENTITIES, "StateJournal", Change.NO, "hasStaged"),

    /** Confirmed writes: a repeated idempotency key is not recognized. */
    RECEIPT_NOT_FOUND(RunKind.ENTITIES, "StateEnvelope", Change.NO, "receipt"),

    /**
     * Alarms: an alarm that the callback has set is cleared when the callback returns.
     */
    NEXT_ALARM_CLEARED(RunKind.ENTITIES, "StateJournal", Change.NO, "isAlarmReplacedSince"),

    /** Alarms: the store does not index the alarm, so a passivated entity never wakes. */
    ALARM_NOT_INDEXED(RunKind.ENTITIES, "StateEnvelope", Change.NO, "alarmOf"),

    /** Rollback: an inner transaction commits the changes of a method that then fails. */
    FAILED_CALL_COMMITS(RunKind.TRANSACTIONS, "CallTransaction", Change.YES, "isMethodsOwn"),

    /** Commit: a message or an alarm is consumed before its work has completed. */
    CONSUMED_BEFORE_COMPLETION(RunKind.TRANSACTIONS, "CallTransaction", Change.YES, "isComplete"),

    /** Commit: a retry with the same key repeats an inner transaction. */
    COMMITTED_PART_REPEATED(RunKind.TRANSACTIONS, "CallTransaction", Change.NO, "hasLeftWork"),

    /** Rollback: the state survives the rollback of the application's transaction. */
    ROLLBACK_KEEPS_STATE(RunKind.TRANSACTIONS, "CallTransaction", Change.NO, "restore"),

    /** Rollback: the state survives a rollback to a savepoint. */
    SAVEPOINT_IGNORED(RunKind.TRANSACTIONS, "CallTransaction", Change.NO, "rollBackTo"),

    /** Commit: an independent transaction commits the changes of the enclosing one. */
    INNER_COMMITS_OUTER(RunKind.TRANSACTIONS, "CallTransaction", Change.NO, "wouldCommitOuterChanges"),

    /** Restore: a write builds on commits that the database has lost. */
    BUILDS_ON_LOST_COMMIT(RunKind.TRANSACTIONS, "StateRows", Change.NO, "lowestVersion"),

    /** Commit: the idempotency key is left out. */
    KEY_NOT_COMMITTED(RunKind.TRANSACTIONS, "CallTransaction", Change.NO, "keyToStore"),

    /** Commit: an attempt needs the row that a replacement overwrites. */
    NAMED_ROW_CONSUMED(RunKind.TRANSACTIONS, "StoredMessage", Change.NO, "needsRunningCopy"),

    /** Commit: the delivered message stays in the table. */
    MESSAGE_NOT_CONSUMED(RunKind.TRANSACTIONS, "CallTransaction", Change.NO, "messageToConsume"),

    /**
     * Commit: the instance continues from its state before the application's transaction.
     */
    COMMIT_NOT_ADOPTED(RunKind.TRANSACTIONS, "StateJournal", Change.NO, "applyWritten"),

    /** Commit: pipelined calls are answered without their shared write. */
    PIPELINE_NOT_WRITTEN(RunKind.TRANSACTIONS, "StateJournal", Change.NO, "takeStaged");

    /**
     * The kind of simulation run that exposes a mutant that needs no scripted scenario.
     */
    enum RunKind {

        /** Members compete for two children. */
        FIGHT,

        /** Members compete for two children that each have a standby. */
        FIGHT_FOR_ROLES,

        /** Members compete for two children with an unreliable database arbiter. */
        WITH_ARBITER,

        /** The preset runs with a subset of the features and faults. */
        PRESET,

        /** Three of five members crash and restart. */
        CRASH_OF_THREE,

        /** Entities receive calls under a quorum strategy. */
        ENTITIES,

        /** Entities receive calls under {@code divergence}. */
        DIVERGING_ENTITIES,

        /** Calls and messages use transactions. */
        TRANSACTIONS

    }

    /** How a method's return value is changed. */
    enum Change {

        /** Return 0, {@code false} or {@code null}. */
        NO,

        /** Return 1 or {@code true}. */
        YES,

        /**
         * Return a number that is too high by one, an instant that is 3 s too late, or
         * {@code false}.
         */
        MORE

    }

    private final @Nullable ScriptedScenario scenario;

    private final RunKind runKind;

    private final String type;

    private final Change change;

    private final Set<String> methods;

    Mutant(String type, Change change, String... methods) {
        this(null, RunKind.FIGHT, type, change, methods);
    }

    Mutant(RunKind runKind, String type, Change change, String... methods) {
        this(null, runKind, type, change, methods);
    }

    Mutant(ScriptedScenario scenario, String type, Change change, String... methods) {
        this(scenario, RunKind.FIGHT, type, change, methods);
    }

    Mutant(@Nullable ScriptedScenario scenario, RunKind runKind, String type, Change change, String... methods) {
        this.scenario = scenario;
        this.runKind = runKind;
        this.type = type;
        this.change = change;
        this.methods = Set.of(methods);
    }

    /**
     * Return the scenario that exposes this mutant, or {@code null} if random runs expose
     * it.
     */
    @Nullable ScriptedScenario scenario() {
        return this.scenario;
    }

    /** Return the kind of run to use if there is no scenario. */
    RunKind runKind() {
        return this.runKind;
    }

    boolean concernsEntities() {
        return this.runKind == RunKind.ENTITIES || this.runKind == RunKind.DIVERGING_ENTITIES
                || this.runKind == RunKind.TRANSACTIONS;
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
