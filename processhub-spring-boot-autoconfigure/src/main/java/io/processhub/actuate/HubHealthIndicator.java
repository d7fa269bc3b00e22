package io.processhub.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.Hub;
import io.processhub.Quorum;
import io.processhub.internal.actuate.UnhealthyChildren;
import io.processhub.internal.child.BlockedCode;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.hub.Vitals;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.Lifecycle;

/**
 * Health of the hub: up while children may run here; out of service without quorum, while
 * too many of its children fail, and while the hub does not run; down if it has ended in
 * a living application, which only a restart mends.
 */
public final class HubHealthIndicator implements HealthIndicator {

    private static final String REASON = "reason";

    private static final int MAX_STACKS = 3;

    private final Hub hub;

    private final Lifecycle lifecycle;

    private final Supplier<Map<ChildKey, String>> computing;

    private final Supplier<Map<String, Object>> moreDetails;

    private final double failingShare;

    /**
     * Indicator of a hub that is well however its children fare.
     * @param lifecycle runs from the start of the hub until the application stops it
     */
    public HubHealthIndicator(Hub hub, Lifecycle lifecycle) {
        this(hub, lifecycle, Map::of, Map::of, 0);
    }

    /**
     * Indicator of a hub.
     * @param lifecycle runs from the start of the hub until the application stops it
     * @param computing stacks of children that compute without a pause
     * @param moreDetails details that do not change the status
     * @param failingShare share of the children that have to fail to take it out of
     * service, 0 for never
     */
    HubHealthIndicator(Hub hub, Lifecycle lifecycle, Supplier<Map<ChildKey, String>> computing,
            Supplier<Map<String, Object>> moreDetails, double failingShare) {
        this.hub = hub;
        this.lifecycle = lifecycle;
        this.computing = computing;
        this.moreDetails = moreDetails;
        this.failingShare = failingShare;
    }

    /** Return the details that need more than the {@link Hub} interface. */
    public static Map<String, Object> detailsOf(LocalHub hub) {
        Map<String, Object> details = new LinkedHashMap<>();
        List<String> peers = hub.unreachedPeers();
        if (!peers.isEmpty()) {
            details.put("unreachedPeers", peers);
        }
        Vitals vitals = hub.vitals();
        if (vitals.arbiterTrouble() != null) {
            details.put("database", "it has the casting vote and does not answer (" + vitals.arbiterTrouble()
                    + "): members that see each other go on for a while, and all stop if one is lost");
        }
        if (!vitals.stalled().isEmpty()) {
            details.put("stalled", vitals.stalled());
        }
        List<BlockedCode> blocked = hub.monitor().blocked((_) -> true, MAX_STACKS);
        if (!blocked.isEmpty()) {
            details.put("blocked",
                    Map.of("count", Math.max(blocked.size(), hub.monitor().blockedCount()), "longest", blocked));
        }
        Map<String, String> sources = hub.sourceProblems();
        if (!sources.isEmpty()) {
            details.put("sources", sources);
        }
        return details;
    }

    @Override
    public Health health() {
        if (this.hub.isAlive()) {
            return health(this.hub.quorum());
        }
        Optional<String> lost = this.lifecycle.isRunning() ? this.hub.endedBecause() : Optional.empty();
        return lost.map(HubHealthIndicator::lost).orElseGet(this::stopped);
    }

    private static Health lost(String reason) {
        return Health.down()
            .withDetail(REASON,
                    "this member has lost its cluster and runs no children (" + reason + "); restart the application")
            .build();
    }

    private Health stopped() {
        return Health.outOfService()
            .withDetail(REASON,
                    "the hub does not run: it was stopped or drained, or the application is about to start or stop")
            .withDetails(UnhealthyChildren.of(this.hub, this.computing.get()).details())
            .build();
    }

    private Health health(Quorum quorum) {
        UnhealthyChildren unhealthy = UnhealthyChildren.of(this.hub, this.computing.get());
        Health.Builder health = Health.up();
        if (!quorum.held()) {
            health = Health.outOfService()
                .withDetail(REASON, "no quorum: this member runs no children, and refuses starts"
                        + " and stops, until it sees enough others, or resetClusterSize says that they are gone for good");
        }
        else if (unhealthy.isFailing(this.failingShare)) {
            health = Health.outOfService().withDetail(REASON, unhealthy.failing());
        }
        if (quorum.required() == 0) {
            health.withDetail("members", this.hub.members().size());
        }
        else {
            health.withDetail("visible", quorum.visible()).withDetail("required", quorum.required());
        }
        health.withDetails(this.moreDetails.get());
        if (!this.hub.differingSettings().isEmpty()) {
            health.withDetail("differingSettings", this.hub.differingSettings());
        }
        if (this.hub.areMovesPaused()) {
            health.withDetail("movesPaused", true);
        }
        return health.withDetails(unhealthy.details()).build();
    }

}
