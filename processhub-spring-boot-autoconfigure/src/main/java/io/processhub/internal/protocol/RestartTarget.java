package io.processhub.internal.protocol;

import java.util.Comparator;
import java.util.Optional;

import io.processhub.ChildRecord;
import io.processhub.Claim;

/** Selects the replica to which a request to restart a child applies. */
public final class RestartTarget {

    private RestartTarget() {
    }

    /** Return a parked replica, or otherwise the active one. */
    public static Optional<Claim> of(ChildRecord row) {
        return row.claims()
            .stream()
            .min(Comparator.comparing((Claim held) -> held.state() != Claim.State.FAILED).thenComparing(Claim::role));
    }

}
