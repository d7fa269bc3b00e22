package io.processhub.internal.simulation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;

/** A snapshot of which members run, or hold claims for, the replicas of each child. */
final class ReplicaInventory {

    private final Map<ChildKey, Map<MemberId, Claim>> replicas = new TreeMap<>();

    /**
     * Collect the replicas that have a thread.
     * @param retiring whether to include instances that run only until their successors
     * have started
     */
    static ReplicaInventory running(List<SimNode> nodes, boolean retiring) {
        ReplicaInventory inventory = new ReplicaInventory();
        nodes.forEach((node) -> node.children().replicas().forEach((key, claim) -> {
            if (retiring || !node.children().isRetiring(key)) {
                inventory.of(key).put(node.id(), claim);
            }
        }));
        return inventory;
    }

    /** Collect the claims in the given records. */
    static ReplicaInventory claims(List<ChildRecord> rows) {
        ReplicaInventory inventory = new ReplicaInventory();
        rows.stream()
            .filter((row) -> !row.isSettled() && !(row.isPaused() && row.claims().isEmpty()))
            .forEach((row) -> {
                Map<MemberId, Claim> claims = inventory.of(row.key());
                row.claims().forEach((claim) -> claims.put(claim.member(), claim));
            });
        return inventory;
    }

    private Map<MemberId, Claim> of(ChildKey key) {
        return this.replicas.computeIfAbsent(key, (k) -> new TreeMap<>());
    }

    Set<ChildKey> keys() {
        return this.replicas.keySet();
    }

    /** Check that no child has too many replicas or too many active replicas. */
    void checkLimits(int copies, boolean oneActive, Predicate<ChildKey> excused) {
        this.replicas.forEach((key, claims) -> {
            boolean twoActive = oneActive && active(claims).size() > 1;
            if ((claims.size() > copies || twoActive) && !excused.test(key)) {
                throw new AssertionError("too many instances of " + key + ": " + claims.values());
            }
        });
    }

    private static List<Claim> active(Map<MemberId, Claim> claims) {
        return claims.values().stream().filter((claim) -> claim.role() == Role.ACTIVE).toList();
    }

    void compare(ReplicaInventory other, String what) {
        if (!toString().equals(other.toString())) {
            throw new AssertionError("running " + this + "\n but " + what + " " + other);
        }
    }

    /**
     * Check that every child runs on its owners, with the expected number of active
     * replicas. A single one must be on the first owner.
     */
    void checkOwners(Function<ChildKey, List<Member>> distribution, boolean oneActive) {
        keys().forEach((key) -> {
            List<Member> owners = distribution.apply(key);
            Map<MemberId, Claim> claims = of(key);
            Set<MemberId> due = owners.stream().map(Member::id).collect(Collectors.toCollection(TreeSet::new));
            if (!due.equals(claims.keySet())) {
                throw new AssertionError(key + " runs as " + claims.values() + ", owners " + due);
            }
            int expected = oneActive ? 1 : claims.size();
            if (active(claims).size() != expected) {
                throw new AssertionError(expected + " active replicas expected for " + key + ": " + claims.values());
            }
            if (claims.get(owners.getFirst().id()).role() != Role.ACTIVE) {
                throw new AssertionError(key + " is not active on " + owners.getFirst().id() + ": " + claims.values());
            }
        });
    }

    @Override
    public String toString() {
        return this.replicas.entrySet()
            .stream()
            .map((entry) -> entry.getKey() + "="
                    + entry.getValue()
                        .values()
                        .stream()
                        .map((claim) -> claim.member() + " " + claim.epoch() + " " + claim.role())
                        .toList())
            .collect(Collectors.joining(", "));
    }

}
