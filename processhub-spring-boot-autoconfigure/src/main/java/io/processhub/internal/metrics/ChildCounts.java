package io.processhub.internal.metrics;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.processhub.Claim;
import io.processhub.Hub;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.hub.StatusOverlayRegistry;
import io.processhub.internal.time.Time;

/**
 * Counts this member's children by type, state and role. One scan of the registry
 * computes all counts, which are cached for a second. While the member has no quorum or
 * the hub is not running, only children that have failed to stop are counted. This class
 * is thread-safe.
 */
final class ChildCounts {

    /** The tag value for child types that this member does not know. */
    static final String UNKNOWN = "unknown";

    private static final long VALID = Duration.ofSeconds(1).toNanos();

    private final Hub hub;

    private final Set<String> types;

    private Map<Kind, Integer> counts = Map.of();

    private long countedAt = Time.nanos() - VALID;

    /** The combination of tags by which children are counted. */
    record Kind(String type, Claim.State state, Role role) {
    }

    ChildCounts(Hub hub, Set<String> types) {
        this.hub = hub;
        this.types = types;
    }

    String typeOf(String name) {
        return this.types.contains(name) ? name : UNKNOWN;
    }

    synchronized int count(Kind kind) {
        if (Time.nanos() - this.countedAt >= VALID) {
            this.counts = count();
            this.countedAt = Time.nanos();
        }
        return this.counts.getOrDefault(kind, 0);
    }

    private Map<Kind, Integer> count() {
        boolean runs = this.hub.isAlive() && this.hub.quorum().held();
        MemberId self = this.hub.localMember().id();
        Map<Kind, Integer> counts = new HashMap<>();
        StatusOverlayRegistry.count(this.hub.registry(), (row, count) -> {
            Claim claim = row.claimOf(self);
            if (claim != null && (runs || claim.state() == Claim.State.STUCK)) {
                counts.merge(new Kind(typeOf(row.spec().type()), claim.state(), claim.role()), count, Integer::sum);
            }
        });
        return counts;
    }

}
