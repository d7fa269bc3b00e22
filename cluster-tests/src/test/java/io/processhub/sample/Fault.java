package io.processhub.sample;

import java.time.Duration;

/**
 * A scenario of the fault suite.
 *
 * @param title the name in the report
 * @param script the steps from a healthy cluster to the end of the fault
 * @param stateLoss the loss of state that the scenario permits
 * @param traits the scenario's properties and expectations
 */
record Fault(String title, Script script, StateLoss stateLoss, Traits traits) {

    /**
     * Expected time from a monitor's {@code isActive()} check to the arrival of its call,
     * on a busy machine with no member paused. The members and the target run on one
     * machine, and faults never affect the link between them.
     */
    static final Duration IN_FLIGHT = Duration.ofMillis(250);

    /** The loss of state that a scenario permits. */
    enum StateLoss {

        /** Every state must survive. */
        NONE,

        /** More members are killed than there are backups. Each loss must be logged. */
        REPORTED,

        /** All members stop, so no member remains to hold a state or report its loss. */
        ALL

    }

    /** Injects the fault. */
    interface Script {

        void run(Trial trial) throws Exception;

    }

    /**
     * The properties and expectations of a scenario.
     *
     * @param isBrief whether the scenario is also part of the short suite
     * @param isHarmless whether no monitor may move or restart
     * @param isSplit whether several sides keep running under {@code divergence}
     * @param longestStop how long a member, and therefore its in-flight calls, may be
     * paused
     * @param takeover the expected time until the side with quorum runs every monitor:
     * failure detection, plus the lease, plus two seconds
     */
    record Traits(boolean isBrief, boolean isHarmless, boolean isSplit, Duration longestStop, Duration takeover) {
    }

    static Fault of(String title, Script script) {
        return new Fault(title, script, StateLoss.NONE,
                new Traits(false, false, false, Duration.ZERO, Duration.ofSeconds(5 + 1 + 2)));
    }

    Fault permitting(StateLoss loss) {
        return new Fault(this.title, this.script, loss, this.traits);
    }

    Fault brief() {
        return new Fault(this.title, this.script, this.stateLoss, new Traits(true, this.traits.isHarmless,
                this.traits.isSplit, this.traits.longestStop, this.traits.takeover));
    }

    Fault harmless() {
        return new Fault(this.title, this.script, this.stateLoss, new Traits(this.traits.isBrief, true,
                this.traits.isSplit, this.traits.longestStop, this.traits.takeover));
    }

    Fault harmlessIf(boolean condition) {
        return condition ? harmless() : this;
    }

    Fault split() {
        return new Fault(this.title, this.script, this.stateLoss, new Traits(this.traits.isBrief,
                this.traits.isHarmless, true, this.traits.longestStop, this.traits.takeover));
    }

    Fault stopping(Duration longest) {
        return new Fault(this.title, this.script, this.stateLoss, new Traits(this.traits.isBrief,
                this.traits.isHarmless, this.traits.isSplit, longest, this.traits.takeover));
    }

    Fault expectingTakeover(Duration longest) {
        return new Fault(this.title, this.script, this.stateLoss, new Traits(this.traits.isBrief,
                this.traits.isHarmless, this.traits.isSplit, this.traits.longestStop, longest));
    }

    /** Return how late a call is expected to follow one with a newer epoch. */
    Duration inFlight() {
        return IN_FLIGHT.plus(this.traits.longestStop);
    }

    @Override
    public String toString() {
        return this.title;
    }

}
