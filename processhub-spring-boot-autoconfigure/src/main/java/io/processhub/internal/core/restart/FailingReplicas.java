package io.processhub.internal.core.restart;

import java.util.Comparator;
import java.util.Optional;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;

/** Defines which children keep failing, for the endpoint, health and the meters. */
public final class FailingReplicas {

    private FailingReplicas() {
    }

    /**
     * Return the replica because of which a child needs attention, preferably the active
     * one: a replica that keeps failing, or a parked standby. A child that is parked as a
     * whole has a state of its own.
     */
    public static Optional<Claim> failingReplica(ChildRecord row) {
        if (row.isRemoved() || row.isPaused()
                || row.active().filter((claim) -> claim.state() == Claim.State.FAILED).isPresent()) {
            return Optional.empty();
        }
        return row.claims()
            .stream()
            .filter((claim) -> claim.condition().keepsFailing() || claim.state() == Claim.State.FAILED)
            .min(Comparator.comparing(Claim::role));
    }

    /** Return whether a member has the {@link #failingReplica} of a child. */
    public static boolean failsOn(MemberId member, ChildRecord row) {
        return failingReplica(row).map(Claim::member).filter(member::equals).isPresent();
    }

}
