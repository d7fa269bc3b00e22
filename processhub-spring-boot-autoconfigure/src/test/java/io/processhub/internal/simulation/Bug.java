package io.processhub.internal.simulation;

/**
 * Bugs that can be injected into the simulated environment to verify that the simulation
 * detects them.
 */
enum Bug {

    /** The map grants a claim without checking the expected epoch. */
    NO_COMPARE_AND_SET,

    /**
     * A record that the map lost is restored with the possibly outdated epoch from a
     * member's view.
     */
    EPOCH_REUSED,

    /** A child is reported as exited as soon as it is asked to stop. */
    RELEASED_BEFORE_STOPPED,

    /** Digests and scans find no differences, so lost updates are never repaired. */
    NO_REPAIR,

    /** Tombstones are purged immediately, so a late update can revive a stopped child. */
    NO_TOMBSTONES(RunKind.MANY_STOPS),

    /** The state with the higher epoch wins a merge, even if it began empty. */
    HIGHER_EPOCH_WINS_STATE,

    /** An exit is reported for the wrong incarnation. */
    STALE_EXIT,

    /** A frozen child continues working after its state was saved. */
    WORKS_AFTER_EXPORT,

    /** A frozen child is reported as exited before its state is saved. */
    EXIT_BEFORE_SAVED,

    /** A promotion does not demote the previously active replica. */
    OTHERS_STAY_ACTIVE(RunKind.REPLICAS),

    /** The map promotes a replica without checking the expected epoch. */
    PROMOTED_WITHOUT_EPOCH_CHECK(RunKind.REPLICAS),

    /**
     * A promoted replica continues from the state that it loaded at startup instead of
     * the latest state.
     */
    PROMOTED_FROM_MEMORY(RunKind.REPLICAS),

    /** Members do not exchange their settings. */
    SETTINGS_NOT_SHARED(RunKind.DIFFERING_SETTINGS),

    /**
     * When partitions merge, the newer record keeps its spec even if the other record has
     * a later spec revision.
     */
    LATER_SPEC_LOST(RunKind.CHANGES),

    /**
     * The table of children accepts any record with a later epoch, also that of a second
     * start.
     */
    SECOND_START_STORED(RunKind.DURABLE);

    /** The kind of simulation run that exposes a bug quickly. */
    enum RunKind {

        ORDINARY, MANY_STOPS, REPLICAS, DIFFERING_SETTINGS, CHANGES, DURABLE

    }

    private final RunKind runKind;

    Bug() {
        this(RunKind.ORDINARY);
    }

    Bug(RunKind runKind) {
        this.runKind = runKind;
    }

    RunKind runKind() {
        return this.runKind;
    }

}
