package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.RestartPolicy;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.registry.Registry;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a joining member has shown that it can do the work of the others. A
 * child type is <em>unproven</em> if it was working on another member when this one
 * joined, and has not worked here. Entities and schedules do not take part.
 * <p>
 * If its readiness depends on that, the member requests a few <em>probes</em> of each
 * unproven type: children that were working, and that stay here even if they fail. A
 * successor would otherwise receive nothing until its predecessor leaves, which a rollout
 * allows only once the successor is ready. A type without probes does not count.
 */
final class Probation {

    private static final int PROBES = 3;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** The interval at which lost or expired requests for probes are repeated. */
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(5);

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final StrategyCalls strategies;

    private final EffectiveSettings settings;

    private final MoveRequests moves;

    private final RestartPolicy defaultPolicy;

    /** For each unproven type, the children that were working when this member joined. */
    private final Map<String, List<ChildKey>> candidates = new TreeMap<>();

    private volatile @Nullable Set<String> unproven;

    /**
     * When probes are requested next, which is never unless readiness depends on them.
     */
    private Instant nextRequest = Instant.MAX;

    Probation(LocalMember member, LocalChildren children, Registry registry, StrategyCalls strategies,
            EffectiveSettings settings, MoveRequests moves, RestartPolicy defaultPolicy) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.strategies = strategies;
        this.settings = settings;
        this.moves = moves;
        this.defaultPolicy = defaultPolicy;
    }

    /** Return the unproven types, or null if they are unknown yet. Thread-safe. */
    @Nullable Set<String> unprovenTypes() {
        return this.unproven;
    }

    void enableProbes() {
        this.nextRequest = this.nextRequest.equals(Instant.MAX) ? Instant.MIN : this.nextRequest;
    }

    /** Check until no type is unproven, and less often if readiness does not wait. */
    void scheduleCheck() {
        if (!Set.of().equals(this.unproven)) {
            boolean urgent = this.unproven == null || !this.nextRequest.equals(Instant.MAX);
            this.member.later(urgent ? CHECK_INTERVAL : REQUEST_INTERVAL, this::check);
        }
    }

    /** Note which types are working here, as a member that joins has to learn. */
    void recordWork() {
        this.children.all()
            .filter((child) -> child.phase().hasThread() && child.condition().hasWorked(this.member.now()))
            .map((child) -> child.spec().type())
            .distinct()
            .forEach(this::proven);
    }

    private void check() {
        scheduleCheck();
        if (this.unproven == null && !findCandidates()) {
            return;
        }
        recordWork();
        if (this.member.membership().self().isUp() && !this.member.now().isBefore(this.nextRequest)) {
            this.nextRequest = this.member.now().plus(REQUEST_INTERVAL);
            this.candidates.values().removeIf((keys) -> !requestProbes(keys));
        }
        this.unproven = new TreeSet<>(this.candidates.keySet());
    }

    /** Count the work of an instance that ends between two checks. */
    void exiting(CoordinatorInput.ChildExited exit) {
        LocalChild child = this.children.find(exit.key(), exit.epoch(), exit.incarnation());
        if (child != null && child.phase().hasThread()
                && child.condition().hasWorked(this.member.now(), exit.reason())) {
            proven(child.spec().type());
        }
    }

    private void proven(String type) {
        this.settings.addWorkedTypes(Set.of(type));
        Optional.ofNullable(this.candidates.remove(type)).ifPresent((keys) -> keys.forEach(this.moves::endProbe));
    }

    /**
     * A child is working if it reports no failure or its last run was healthy, and its
     * type has worked before. That excludes the first attempts in a new cluster.
     * @return whether this member knows enough of the hub
     */
    private boolean findCandidates() {
        MembershipView membership = this.member.membership();
        if (!this.registry.firstSync().isComplete() || !membership.knowsAllNodes()) {
            return false;
        }
        Set<String> worked = membership.profile(this.member.self()).workedTypes();
        this.registry.view().forEach((row) -> {
            String type = row.spec().type();
            Claim claim = (row.isRemoved() || row.isPaused()) ? null : row.active().orElse(null);
            if (claim != null && claim.state() == Claim.State.RUNNING && claim.condition().isWorking()
                    && membership.isPresent(claim.member()) && !ChildTraits.of(row.key()).neverOverlaps()
                    && membership.self().canRun(row.spec()) && worked.contains(type)) {
                this.candidates.computeIfAbsent(type, (_) -> new ArrayList<>()).add(row.key());
            }
        });
        this.candidates.values().forEach(Collections::sort);
        return true;
    }

    /**
     * Select the probes among the candidates of a type, and request those that run
     * elsewhere.
     * @return whether there are any, or that is unknown because the strategy has failed
     */
    private boolean requestProbes(List<ChildKey> keys) {
        List<ChildRecord> rows = keys.stream()
            .flatMap((key) -> this.registry.view().find(key).stream())
            .filter((row) -> !row.isPaused())
            .toList();
        List<ChildSpec> specs = rows.stream().map(ChildRecord::spec).toList();
        Map<ChildKey, List<Member>> owners = this.strategies.owners(specs);
        Map<ChildKey, List<Member>> allowed = this.strategies.ownersAmong(List.of(this.member.membership().self()),
                specs);
        if (owners == null || allowed == null) {
            return true;
        }
        Predicate<ChildRecord> owned = (
                row) -> ClaimDecisions.ownerIndex(owners.getOrDefault(row.key(), List.of()), this.member.self()) == 0;
        Predicate<ChildRecord> inherited = (row) -> !allowed.getOrDefault(row.key(), List.of()).isEmpty()
                && this.member.membership()
                    .others()
                    .stream()
                    .anyMatch((other) -> MoveRequests.isActiveOn(other.id(), row)
                            && other.application().isOutdatedBy(this.member.membership().self().application()));
        // A probe that another successor has taken is replaced, so that they do not
        // compete.
        List<ChildRecord> probes = Stream
            .<Predicate<ChildRecord>>of((row) -> this.moves.probes().contains(row.key()) && row.active().isEmpty(),
                    (row) -> MoveRequests.isActiveOn(this.member.self(), row), owned.and(this::mayRequest),
                    inherited.and(this::mayRequest))
            .flatMap((preference) -> rows.stream().filter(preference))
            .distinct()
            .sorted(Comparator.comparing((row) -> !this.moves.probes().contains(row.key())))
            .limit(PROBES)
            .toList();
        probes.forEach(this.moves::requestProbe);
        return !probes.isEmpty();
    }

    /** A temporary child would not survive a broken release. */
    private boolean mayRequest(ChildRecord row) {
        RestartPolicy policy = Objects.requireNonNullElse(row.spec().restart(), this.defaultPolicy);
        return !this.settings.areMovesPaused() && policy.mode() != RestartPolicy.Mode.TEMPORARY;
    }

}
