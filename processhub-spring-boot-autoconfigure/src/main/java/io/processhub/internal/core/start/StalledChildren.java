package io.processhub.internal.core.start;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.status.StallStep;
import org.jspecify.annotations.Nullable;

/**
 * Detects children that should be running but have not run for 30 s, whatever the cause.
 * It logs and counts them by what they are waiting for, and queues them for
 * reconciliation. The cause is derived from the current state, so detection does not
 * depend on a notification that may have been lost.
 * <p>
 * Each member reports the children that it has claimed. The oldest member also reports
 * those that no member has claimed. Children that are parked or waiting for a restart are
 * left to their restart policy, and those that wait for their turn under a start limit
 * are not stalled either.
 */
public final class StalledChildren {

    private static final Duration THRESHOLD = Duration.ofSeconds(30);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(10);

    private static final int MAX_NAMED = 20;

    private static final String SWEEP = "stalls";

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final QuorumProtocol quorum;

    private final Roles roles;

    private final StartLimits limits;

    private Map<ChildKey, Stall> stalls = new TreeMap<>();

    private volatile Map<StallStep, Integer> counts = Map.of();

    public StalledChildren(LocalMember member, LocalChildren children, Registry registry, QuorumProtocol quorum,
            Roles roles, StartLimits limits) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.quorum = quorum;
        this.roles = roles;
        this.limits = limits;
    }

    private static final class Stall {

        private final Instant since;

        private Instant nextWarning = Instant.MIN;

        private Stall(Instant since) {
            this.since = since;
        }

    }

    public void begin() {
        this.member.later(CHECK_INTERVAL, this::check);
    }

    /**
     * Reset the stall time of a child that has started. The periodic check alone would
     * miss a child that starts and stops again between two checks.
     */
    public void started(ChildKey key) {
        this.stalls.remove(key);
    }

    /** Return the result of the latest check. May be called from any thread. */
    public Map<StallStep, Integer> counts() {
        return this.counts;
    }

    private void check() {
        begin();
        if (this.member.sweeps().isRunning(SWEEP)) {
            return;
        }
        Instant now = this.member.now();
        Map<ChildKey, Stall> current = new TreeMap<>();
        Map<ChildKey, StallStep> overdue = new TreeMap<>();
        this.member.sweeps().begin(SWEEP, this.registry.view().iterator(), (row) -> {
            StallStep step = step(row);
            if (step != null) {
                Stall stall = this.stalls.getOrDefault(row.key(), new Stall(now));
                current.put(row.key(), stall);
                if (!now.isBefore(stall.since.plus(THRESHOLD))) {
                    overdue.put(row.key(), step);
                }
            }
        }, () -> checked(current, overdue));
    }

    private void checked(Map<ChildKey, Stall> current, Map<ChildKey, StallStep> overdue) {
        this.stalls = current;
        overdue.keySet().forEach(this.children::reconsider);
        this.member.work().soon(overdue.keySet());
        if (!this.member.isOldest()) {
            overdue.keySet().removeIf((key) -> this.registry.view().claimOf(key, this.member.self()) == null);
        }
        report(overdue);
    }

    /**
     * Return the step that a child is waiting for, or {@code null} if it is running or
     * not expected to run.
     */
    private @Nullable StallStep step(ChildRecord row) {
        if (row.isRemoved() || row.isPaused()
                || ScheduleKeys.isDormant(row.spec(), this.member.membership().members())) {
            return null;
        }
        Claim claim = row.claimOf(this.member.self());
        LocalChild child = (claim != null) ? this.children.get(row.key()) : null;
        if (child != null && child.phase() == ChildPhase.RUNNING && !child.condition().isUp()) {
            return StallStep.START;
        }
        if (child != null && child.phase() == ChildPhase.STOPPING) {
            return StallStep.STOP;
        }
        if (child != null && child.phase() == ChildPhase.QUEUED && !this.quorum.status().isMissing()) {
            return this.limits.isIssuerSilent(row.spec().type()) ? StallStep.PERMIT : null;
        }
        boolean waitsHere = claim != null
                && (child == null || child.phase() == ChildPhase.STOPPED || child.phase() == ChildPhase.QUEUED);
        if (!waitsHere && !isUnclaimed(row)) {
            return null;
        }
        if (this.quorum.status().isMissing()) {
            return StallStep.QUORUM;
        }
        if (this.registry.calls().isBusy(row.key())) {
            return StallStep.REGISTRY;
        }
        if (claim == null || !waitsHere) {
            return StallStep.OWNER;
        }
        // If the child is not waiting for the voters, a registry command must be failing.
        boolean granted = !this.roles.isFenced(row.key(), claim.role())
                || this.quorum.lease().epochOf(row.key()) >= claim.epoch();
        return granted ? StallStep.REGISTRY : StallStep.GRANT;
    }

    private boolean isUnclaimed(ChildRecord row) {
        for (Claim claim : row.claims()) {
            if (this.member.membership().isPresent(claim.member())) {
                return claim.role() == Role.PASSIVE && this.roles.lacksActive(row);
            }
        }
        return true;
    }

    private void report(Map<ChildKey, StallStep> overdue) {
        Map<StallStep, Integer> found = new EnumMap<>(StallStep.class);
        Map<StallStep, List<ChildKey>> due = new EnumMap<>(StallStep.class);
        overdue.forEach((key, step) -> {
            found.merge(step, 1, Integer::sum);
            Stall stall = this.stalls.get(key);
            if (stall != null && !this.member.now().isBefore(stall.nextWarning)) {
                stall.nextWarning = this.member.now().plus(REMINDER_INTERVAL);
                due.computeIfAbsent(step, (_) -> new ArrayList<>()).add(key);
            }
        });
        due.forEach(this::warn);
        if (found.isEmpty() && !this.counts.isEmpty()) {
            this.member.info("No child is stalled on this member any more.");
        }
        this.counts = Collections.unmodifiableMap(found);
    }

    private void warn(StallStep step, List<ChildKey> keys) {
        MemberId holder = (step == StallStep.GRANT) ? this.quorum.table().holderOf(keys.getFirst()) : null;
        String reserved = (holder == null || holder.equals(this.member.self())) ? ""
                : " The voters reserve " + keys.getFirst() + " for member " + holder + ".";
        this.member.warn(("Children have been stalled for more than %d s at step '%s', waiting for %s."
                + " Affected children: %d %s%s.%s %s")
            .formatted(THRESHOLD.toSeconds(), step.id(), step.description(), keys.size(),
                    keys.subList(0, Math.min(keys.size(), MAX_NAMED)), (keys.size() > MAX_NAMED) ? " and more" : "",
                    reserved, (step == StallStep.START || step == StallStep.STOP)
                            ? "Their stacks are logged separately." : "The hub keeps retrying."));
    }

}
