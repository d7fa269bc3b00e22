package io.processhub.internal.spring.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.Quorum;
import io.processhub.internal.Hub;
import io.processhub.internal.core.status.BlockedCode;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.member.health.Vitals;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.Lifecycle;

/**
 * {@link HealthIndicator} for a hub on this member. The status is:
 * <ul>
 * <li>{@code UP} while this member may run children.</li>
 * <li>{@code OUT_OF_SERVICE} while this member has no quorum, is
 * {@linkplain Member.Status#UNPROVEN unproven}, is kept out of the cluster by its TLS
 * settings, or the hub is not running.</li>
 * <li>{@code DOWN} if the hub has lost its cluster while the application is still
 * running. The application must then be restarted.</li>
 * </ul>
 * <p>
 * {@code docs/reference/actuator.md#health} has the exact rules and lists the details.
 */
public final class HubHealthIndicator implements HealthIndicator {

    private static final String REASON = "reason";

    private static final int MAX_STACKS = 3;

    private static final int MAX_PAUSES = 3;

    /** The details that can quote an exception of the application. */
    private static final Set<String> ERRORS = Set.of("lastError", "alarms", "activations", "noProgress", "schedules",
            "sources", "unprovenMembers");

    private final LocalHub hub;

    private final Lifecycle lifecycle;

    private final Supplier<Map<ChildKey, String>> computing;

    private final Supplier<Map<String, Object>> moreDetails;

    private final double failingShare;

    /** Whether the member has to prove itself, because its readiness includes the hub. */
    private volatile boolean needsProof;

    private final @Nullable TlsStatus tls;

    private final boolean showsErrors;

    /**
     * Create an indicator.
     * @param hub the hub to check
     * @param lifecycle a lifecycle that is running from the start of the hub until the
     * application stops it
     * @param computing supplies the stack traces of children that compute without
     * yielding
     * @param moreDetails supplies details that do not affect the status
     * @param failingShare the fraction of an unproven type's children that must fail, or
     * 0 to ignore such types
     * @param tls the state of TLS between members, or {@code null} if it is unknown
     * @param showsErrors whether to show the messages of the application's exceptions
     */
    public HubHealthIndicator(LocalHub hub, Lifecycle lifecycle, Supplier<Map<ChildKey, String>> computing,
            Supplier<Map<String, Object>> moreDetails, double failingShare, @Nullable TlsStatus tls,
            boolean showsErrors) {

        this.hub = hub;
        this.lifecycle = lifecycle;
        this.computing = computing;
        this.moreDetails = moreDetails;
        this.failingShare = failingShare;
        this.tls = tls;
        this.showsErrors = showsErrors;
    }

    /**
     * Return the health details that are not available through the {@link Hub} interface.
     * @param hub the hub to inspect
     * @return the details by name, empty if there is nothing to report
     */
    public static Map<String, Object> detailsOf(LocalHub hub) {
        Map<String, Object> details = new LinkedHashMap<>();
        List<String> peers = hub.inspector().unreachedPeers();
        if (!peers.isEmpty()) {
            details.put("unreachedPeers", peers);
        }
        Map<String, String> silent = new LinkedHashMap<>();
        hub.inspector()
            .silentMembers()
            .forEach((member, silence) -> silent.put(member.address(), "has not responded for " + silence.toSeconds()
                    + " s. The state of its children is unknown, and calls to them wait or time out."));
        if (!silent.isEmpty()) {
            details.put("unresponsiveMembers", silent);
        }
        Vitals vitals = hub.inspector().vitals();
        if (vitals.arbiterFailure() != null) {
            details.put("database", "the last request to the arbiter database failed (" + vitals.arbiterFailure()
                    + "). Until a request succeeds, this member cannot add or evict a voter. Children that are still"
                    + " running continue for at most processhub.partition-tolerance.database.outage, and may stop"
                    + " earlier if a member is lost, was just evicted, or is the only one (lone-outage).");
        }
        Optional.ofNullable(vitals.writes().problem()).ifPresent((problem) -> details.put("writes", problem));
        Optional.ofNullable(vitals.alarms().problem()).ifPresent((problem) -> details.put("alarms", problem));
        Optional.ofNullable(vitals.failedActivation()).ifPresent((problem) -> details.put("activations", problem));
        Optional.ofNullable(vitals.undefinedTypes()).ifPresent((problem) -> details.put("undefinedTypes", problem));
        Optional.ofNullable(hub.inspector().unknownFieldsProblem())
            .ifPresent((problem) -> details.put("unknownFields", problem));
        Optional.ofNullable(hub.inspector().memory().problem()).ifPresent((problem) -> details.put("memory", problem));
        hub.messages().snapshotProblem().ifPresent((problem) -> details.put("snapshot", problem));
        MessageBacklog messages = MessageBacklog.of(vitals.messages(), hub.messages().stalls());
        if (messages.deservesMention()) {
            details.put("messages", messages);
        }
        List<String> noProgress = hub.inspector().noProgress();
        if (!noProgress.isEmpty()) {
            details.put("noProgress", noProgress);
        }
        List<String> pauses = hub.messages().pauses().describe(MAX_PAUSES);
        if (!pauses.isEmpty()) {
            details.put("messagePauses", pauses);
        }
        if (!vitals.stalled().isEmpty()) {
            details.put("stalled", vitals.stalled());
        }
        List<BlockedCode> blocked = hub.monitor().blocked((_) -> true, MAX_STACKS);
        if (!blocked.isEmpty()) {
            details.put("blocked",
                    Map.of("count", Math.max(blocked.size(), hub.monitor().blockedCount()), "longest", blocked));
        }
        Map<String, String> unproven = new LinkedHashMap<>();
        hub.inspector().probations().forEach((member, status) -> unproven.put(member.address(), status.describe()));
        if (!unproven.isEmpty()) {
            details.put("unprovenMembers", unproven);
        }
        Map<String, String> sources = hub.inspector().sourceProblems();
        if (!sources.isEmpty()) {
            details.put("sources", sources);
        }
        return details;
    }

    @Override
    public Health health() {
        Health health = hubHealth();
        return (this.tls != null) ? TlsHealth.addTo(health, this.tls, this.hub) : health;
    }

    private Health hubHealth() {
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
                    "the hub is not running: it was stopped or drained, or the application is starting or stopping")
            .withDetails(sanitize(UnhealthyChildren.of(this.hub, this.computing.get()).details(), false))
            .build();
    }

    /**
     * Explain why this member has no quorum and what to check. The advice depends on
     * whether a database acts as arbiter.
     */
    private String noQuorumReason(Quorum quorum) {
        if (this.hub.isCallOnly()) {
            return "this member only calls, and no worker is available. Check that one has a quorum and runs with the same processhub.hub-id, processhub.cluster.name and database.";
        }
        String effect = "no quorum: this member runs no children and cannot start or stop any";
        if (this.hub.inspector().vitals().arbitrated()) {
            return effect + " until the arbiter database lists it as a voter and all voters confirm its lease."
                    + " Check that the database commits writes and the other members are reachable. If all previous voters"
                    + " were killed, new members may wait for processhub.partition-tolerance.database.outage;"
                    + " call resetClusterSize to skip the wait only if those voters are permanently down.";
        }
        return effect + " until enough voters confirm its lease (" + quorum.lack() + ")."
                + " Check that enough members are running, reachable and not overloaded. Call resetClusterSize"
                + " only if the missing voters are permanently down; it does not lower a static quorum-size.";
    }

    /** Make the member prove itself, because its readiness depends on this indicator. */
    public void requireProof() {
        if (this.failingShare > 0) {
            this.needsProof = true;
            this.hub.requireProof();
        }
    }

    private Optional<String> objection(UnhealthyChildren unhealthy) {
        if (this.needsProof) {
            return Optional.ofNullable(this.hub.inspector().probations().get(this.hub.localMember().id()))
                .map(ProbationStatus::describe);
        }
        return this.hub.inspector()
            .untriedTypes()
            .stream()
            .flatMap((type) -> Stream.ofNullable(unhealthy.objection(type, this.failingShare)))
            .reduce((one, other) -> one + "; " + other);
    }

    private Health health(Quorum quorum) {
        UnhealthyChildren unhealthy = UnhealthyChildren.of(this.hub, this.computing.get());
        Health.Builder health = Health.up();
        if (!quorum.held()) {
            health = Health.outOfService().withDetail(REASON, noQuorumReason(quorum));
        }
        else if (this.hub.inspector().isCutOff()) {
            health = Health.outOfService()
                .withDetail(REASON,
                        "this member's children are suspended, because it has neither the votes of all members nor"
                                + " a recent commit in the database. Check that it reaches the primary server, and that commits complete in time.");
        }
        else if (this.failingShare > 0) {
            health = objection(unhealthy)
                .map((reason) -> Health.outOfService().withDetail(REASON, sanitizeValue(reason, true)))
                .orElse(health);
        }
        if (quorum.required() == 0) {
            health.withDetail("members", this.hub.members().size());
        }
        else {
            health.withDetail("visible", quorum.visible()).withDetail("required", quorum.required());
        }
        health.withDetails(sanitize(this.moreDetails.get(), false));
        if (!this.hub.differingSettings().isEmpty()) {
            health.withDetail("differingSettings", this.hub.differingSettings());
        }
        if (this.hub.areMovesPaused()) {
            health.withDetail("movesPaused", true);
        }
        return health.withDetails(sanitize(unhealthy.details(), false)).build();
    }

    private Map<String, Object> sanitize(Map<?, ?> details, boolean areErrors) {
        Map<String, Object> shown = new LinkedHashMap<>();
        details.forEach(
                (name, value) -> shown.put(name.toString(), sanitizeValue(value, areErrors || ERRORS.contains(name))));
        return shown;
    }

    private Object sanitizeValue(Object value, boolean isError) {
        return switch (value) {
            case Map<?, ?> details -> sanitize(details, isError);
            case List<?> texts when isError -> texts.stream().map((text) -> sanitizeValue(text, true)).toList();
            case String text when isError && !this.showsErrors -> FailureText.mask(text, "******");
            default -> value;
        };
    }

}
