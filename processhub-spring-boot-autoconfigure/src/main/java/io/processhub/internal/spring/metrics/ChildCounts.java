package io.processhub.internal.spring.metrics;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.Hub;
import io.processhub.internal.core.restart.FailingReplicas;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.support.time.Time;

/**
 * Counts this member's children by type, state and role, and the totals for the other
 * gauges. One scan of the registry computes all counts, which are cached for a second.
 * While the member has no quorum or the hub is not running, only children that have
 * failed to stop are counted by type. This class is thread-safe.
 */
final class ChildCounts {

    /** The tag value for child types that this member does not know. */
    static final String UNKNOWN = "unknown";

    private static final long VALID = Duration.ofSeconds(1).toNanos();

    private final Hub hub;

    private final Set<String> types;

    private Counts counts = new Counts();

    private long countedAt = Time.nanos() - VALID;

    /** The combination of tags by which children are counted. */
    record Kind(String type, Claim.State state, Role role) {
    }

    /** The result of one scan, which does not change afterward. */
    static final class Counts {

        private final Map<Kind, Integer> byKind = new HashMap<>();

        int size;

        int pending;

        int paused;

        int quarantined;

        int failing;

        int of(Kind kind) {
            return this.byKind.getOrDefault(kind, 0);
        }

    }

    ChildCounts(Hub hub, Set<String> types) {
        this.hub = hub;
        this.types = types;
    }

    String typeOf(String name) {
        return this.types.contains(name) ? name : UNKNOWN;
    }

    synchronized Counts get() {
        if (Time.nanos() - this.countedAt >= VALID) {
            this.counts = count();
            this.countedAt = Time.nanos();
        }
        return this.counts;
    }

    private Counts count() {
        boolean runs = this.hub.isAlive() && this.hub.quorum().held();
        MemberId self = this.hub.localMember().id();
        Counts counts = new Counts();
        StatusOverlayRegistry.count(this.hub.registry(), (row, count) -> {
            Claim claim = row.claimOf(self);
            counts.size += row.isRemoved() ? 0 : count;
            counts.pending += row.isPending() ? 1 : 0;
            counts.paused += row.isPaused() ? 1 : 0;
            counts.quarantined += (claim != null && claim.isQuarantined()) ? 1 : 0;
            counts.failing += (claim != null && FailingReplicas.failsOn(self, row)) ? 1 : 0;
            if (claim != null && (runs || claim.state() == Claim.State.STUCK)) {
                counts.byKind.merge(new Kind(typeOf(row.spec().type()), claim.state(), claim.role()), count,
                        Integer::sum);
            }
        });
        return counts;
    }

}
