package io.processhub.internal.restart;

import java.util.Comparator;
import java.util.Optional;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Defines which children keep failing, for the endpoint, health and the meters. Like a
 * {@link QuarantineMark}, the mark is a prefix of a claim's error text. A replica gets it
 * after three failures without a long run in between, and keeps it through its restarts
 * until it has recovered.
 */
public final class FailureMark {

    private static final String PREFIX = "Failing repeatedly";

    private static final String AFTER_HEALTHY_RUNS = PREFIX + " after healthy runs";

    private FailureMark() {
    }

    /** Mark an error, and state whether the run that it ended has reset the backoff. */
    public static String addTo(String error, boolean healthyRun) {
        return isOn(error) ? error : (healthyRun ? AFTER_HEALTHY_RUNS : PREFIX) + ": " + error;
    }

    /**
     * Return whether a running replica with this error counts as working. The error of a
     * feed that is disconnected every few minutes never clears, although the feed works.
     */
    public static boolean isWorking(@Nullable String error) {
        return error == null || error.startsWith(AFTER_HEALTHY_RUNS);
    }

    public static boolean isOn(@Nullable String error) {
        return error != null && error.startsWith(PREFIX);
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
            .filter((claim) -> isOn(claim.error()) || claim.state() == Claim.State.FAILED)
            .min(Comparator.comparing(Claim::role));
    }

    /** Return whether a member has the {@link #failingReplica} of a child. */
    public static boolean failsOn(MemberId member, ChildRecord row) {
        return failingReplica(row).map(Claim::member).filter(member::equals).isPresent();
    }

}
