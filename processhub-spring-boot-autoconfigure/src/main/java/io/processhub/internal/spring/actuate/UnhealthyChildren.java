package io.processhub.internal.spring.actuate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.Hub;
import io.processhub.internal.core.restart.FailingReplicas;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import org.jspecify.annotations.Nullable;

/** Collects the children of this member that need an operator's attention. */
public final class UnhealthyChildren {

    /** The maximum number of IDs in one health detail. The endpoint lists all of them. */
    private static final int MAX_NAMES = 10;

    private final List<String> restarting = new ArrayList<>();

    private final List<String> parked = new ArrayList<>();

    private final List<String> quarantined = new ArrayList<>();

    private final List<String> stuck = new ArrayList<>();

    private final List<String> failing = new ArrayList<>();

    private final Map<ChildKey, String> computing;

    private @Nullable String lastError;

    /** The claims of the active replicas, by type. */
    private final Map<String, List<Claim>> active = new HashMap<>();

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
        StatusOverlayRegistry.count(hub.registry(), (row, _) -> {
            Claim claim = row.claimOf(self);
            if (claim != null) {
                troubles.add(row, claim);
            }
        });
        Collections.sort(troubles.restarting);
        Collections.sort(troubles.parked);
        Collections.sort(troubles.quarantined);
        Collections.sort(troubles.stuck);
        Collections.sort(troubles.failing);
        return troubles;
    }

    private void add(ChildRecord row, Claim claim) {
        String name = row.key().value();
        if (claim.state() == Claim.State.STUCK) {
            this.stuck.add(name);
        }
        if (row.isRemoved()) {
            return;
        }
        if (claim.role() == Role.ACTIVE) {
            this.active.computeIfAbsent(row.spec().type(), (_) -> new ArrayList<>()).add(claim);
        }
        if (FailingReplicas.failsOn(claim.member(), row)) {
            this.failing.add(name);
        }
        if (claim.state() == Claim.State.FAILED) {
            this.parked.add(name);
            if (claim.isQuarantined()) {
                this.quarantined.add(name);
            }
        }
        else if (claim.condition() != Claim.Condition.HEALTHY) {
            // Check the condition and not the state, because the child may run briefly
            // between failures.
            this.restarting.add(name);
            this.lastError = claim.error();
        }
    }

    /**
     * Return why a type that has not worked on this member takes it out of service, or
     * {@code null} if it does not.
     * @param share the fraction of the type's children that must be parked or keep
     * failing
     *
     */
    public @Nullable String objection(String type, double share) {
        List<Claim> claims = this.active.getOrDefault(type, List.of());
        // A quarantined child is suspected of crashing another member, not this one.
        long failed = claims.stream()
            .filter((claim) -> claim.condition() == Claim.Condition.FAILING
                    || claim.state() == Claim.State.FAILED && !claim.isQuarantined())
            .count();
        if (failed == 0 || failed < share * claims.size()) {
            return null;
        }
        String error = claims.stream().map(Claim::error).filter(Objects::nonNull).findFirst().orElse("");
        return "no child of type '" + type
                + "' has worked on this member, although the type was working on others when it joined. " + failed
                + " of the " + claims.size() + " here are parked or keep failing. Error: " + error;
    }

    /** Return the health details, which are empty if all children are healthy. */
    public Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        put(details, "restarting", this.restarting, "lastError", this.lastError);
        put(details, "failing", this.failing, "", null);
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
