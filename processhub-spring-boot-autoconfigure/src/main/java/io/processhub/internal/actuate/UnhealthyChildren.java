package io.processhub.internal.actuate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Hub;
import io.processhub.MemberId;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.hub.StatusOverlayRegistry;
import io.processhub.internal.restart.QuarantineMark;
import io.processhub.internal.restart.RecoveryMark;
import org.jspecify.annotations.Nullable;

/** Collects the children of this member that need an operator's attention. */
public final class UnhealthyChildren {

    /** The maximum number of IDs in one health detail. The endpoint lists all of them. */
    private static final int MAX_NAMES = 10;

    /**
     * The number of starts after which a child with an error counts as failing
     * repeatedly.
     */
    private static final int REPEATED_FAILURE_THRESHOLD = 3;

    private final List<String> restarting = new ArrayList<>();

    private final List<String> parked = new ArrayList<>();

    private final List<String> quarantined = new ArrayList<>();

    private final List<String> stuck = new ArrayList<>();

    private final Map<ChildKey, String> computing;

    private @Nullable String lastError;

    private int all;

    private final Map<String, Integer> failingByType = new HashMap<>();

    /** The children that have other replicas, and do not count as failing. */
    private final List<ChildKey> replicated = new ArrayList<>();

    private UnhealthyChildren(Map<ChildKey, String> computing) {
        this.computing = computing;
    }

    /**
     * Scan the registry for unhealthy children of this member.
     * @param computing the stack traces of children that compute without yielding
     */
    public static UnhealthyChildren of(Hub hub, Map<ChildKey, String> computing) {
        UnhealthyChildren troubles = new UnhealthyChildren(computing);
        MemberId self = hub.localMember().id();
        StatusOverlayRegistry.count(hub.registry(), (row, count) -> {
            Claim claim = row.claimOf(self);
            if (claim != null) {
                troubles.add(row, claim, count);
            }
        });
        Collections.sort(troubles.restarting);
        Collections.sort(troubles.parked);
        Collections.sort(troubles.quarantined);
        Collections.sort(troubles.stuck);
        return troubles;
    }

    private void add(ChildRecord row, Claim claim, int count) {
        String name = row.key().value();
        if (claim.state() == Claim.State.STUCK) {
            this.stuck.add(name);
        }
        if (row.isRemoved()) {
            return;
        }
        this.all += count;
        boolean failing = false;
        if (claim.state() == Claim.State.FAILED) {
            this.parked.add(name);
            failing = !QuarantineMark.isQuarantined(claim);
            if (!failing) {
                // The child is suspected of crashing another member. That is not this
                // member's fault, so the child does not count as failing.
                this.quarantined.add(name);
            }
        }
        else if (claim.error() != null) {
            // Check the error and not the state, because the child may run briefly
            // between failures.
            this.restarting.add(name);
            this.lastError = claim.error();
            // A child that has been running for some seconds may well have recovered, so
            // it must not keep the member out of service for minutes.
            boolean recovering = RecoveryMark.isOn(claim.error());
            failing = claim.incarnation() >= REPEATED_FAILURE_THRESHOLD && !recovering;
        }
        if (failing) {
            this.failingByType.merge(row.spec().type(), 1, Integer::sum);
        }
        else if (row.claims().size() > 1) {
            this.replicated.add(row.key());
        }
    }

    /**
     * Return the health reason if at least the given fraction of the children is parked
     * or failing repeatedly. A fraction of 0 disables the check. Children that have
     * already worked on this member do not count: their failures probably have an
     * external cause, which would take all members out of service at once.
     */
    public Optional<String> failing(double share, LocalHub hub) {
        long failing = this.failingByType.entrySet()
            .stream()
            .mapToLong((type) -> hub.runJournal().suspects(type.getKey(), type.getValue()))
            .sum();
        if (share <= 0 || failing == 0) {
            return Optional.empty();
        }
        // Standbys and newly promoted replicas do not show that this member can do the
        // work. If they are the majority, however, the failures do not show the opposite.
        long untried = this.replicated.stream().filter((key) -> !hub.isWorking(key)).count();
        long counted = this.all - ((untried <= failing) ? untried : 0);
        return (failing < share * counted) ? Optional.empty()
                : Optional.of(failing + " of " + counted + " children on this member are parked or failing repeatedly");
    }

    /** Return the health details, which are empty if all children are healthy. */
    public Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        put(details, "restarting", this.restarting, "lastError", this.lastError);
        put(details, "parked", this.parked, "", null);
        put(details, "quarantined", this.quarantined, "", null);
        put(details, "stuck", this.stuck, "", null);
        put(details, "computing", this.computing.keySet().stream().map(ChildKey::value).toList(), "stack",
                this.computing.values().stream().findFirst().orElse(null));
        return details;
    }

    private static void put(Map<String, Object> details, String name, Collection<String> children, String more,
            @Nullable String text) {
        if (!children.isEmpty()) {
            Map<String, Object> detail = new LinkedHashMap<>();
            detail.put("count", children.size());
            detail.put("children", children.stream().limit(MAX_NAMES).toList());
            if (text != null) {
                detail.put(more, text);
            }
            details.put(name, detail);
        }
    }

}
