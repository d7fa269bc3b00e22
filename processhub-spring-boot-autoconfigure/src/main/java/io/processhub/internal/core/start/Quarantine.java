package io.processhub.internal.core.start;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Claim.Condition;
import io.processhub.Claim.Problem;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.restart.Suspicions;
import io.processhub.internal.core.settings.HubSettings;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a child that crashes its member from crashing all members, one after another.
 * <p>
 * A crashed member cannot report the cause, so every child that it ran is a
 * <em>suspect</em>. The culprit is found by <em>screenings</em>: suspects are started one
 * group at a time, and each group gets enough time to crash the member. That time is the
 * group's <em>turn</em>.
 * <ul>
 * <li>After the first crash, no takeover is delayed. However, a temporary child is parked
 * unless a healthy child has the same type and arguments.</li>
 * <li>If the new member is also lost shortly afterwards, suspects that resemble the
 * {@linkplain HealthyChildren healthy children} still start immediately. The others are
 * screened.</li>
 * <li>From the third crash on, all suspects are screened.</li>
 * </ul>
 * A child is quarantined if its member is lost while it is the only suspect in screening.
 */
public final class Quarantine {

    /**
     * The maximum number of groups into which the suspects are divided for their
     * screenings. If a group crashes the member, that group is divided again.
     */
    private static final int TURNS = 8;

    private static final Duration MIN_TURN = Duration.ofSeconds(2);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final CrashHistory history;

    private final Duration window;

    private final RestartPolicy defaultPolicy;

    private final IntSupplier requiredMembers;

    /**
     * The local suspects that have not been started. They wait for their screening, or
     * until the cluster can afford to lose another member.
     */
    private final Set<LocalChild> queue = new LinkedHashSet<>();

    private List<LocalChild> screened = List.of();

    private int groupSize = 1;

    private Instant turnEnds = Instant.MIN;

    private boolean checkScheduled;

    /** Caches the results of {@link #isExplained} until the next {@link #flush()}. */
    private final Map<MemberId, Boolean> explained = new HashMap<>();

    /**
     * The children that are not suspected. Computed lazily and cached until the next
     * {@link #flush()}.
     */
    private @Nullable HealthyChildren healthy;

    /**
     * Like {@link #healthy}, but only for the temporary children of surviving members.
     */
    private @Nullable HealthyChildren healthyTemporary;

    /**
     * Create an instance.
     * @param requiredMembers how many members must remain for children to run
     */
    public Quarantine(LocalMember member, LocalChildren children, RegistryView view, CrashHistory history,
            HubSettings settings, IntSupplier requiredMembers) {
        this.member = member;
        this.children = children;
        this.view = view;
        this.history = history;
        this.window = settings.crashWindow();
        this.defaultPolicy = settings.restart();
        this.requiredMembers = requiredMembers;
    }

    /**
     * Return whether no replica may be added, because an existing replica is suspected of
     * crashing members.
     */
    public boolean blocksReplicas(ChildRecord row) {
        return row.claims()
            .stream()
            .anyMatch((claim) -> claim.condition().isSuspect() && !this.member.isDown(claim.member()));
    }

    /**
     * Return the suspicion to store in the new claim when the child is taken over, or
     * {@code null} if the child may start normally.
     */
    public @Nullable Problem markForTakeover(ChildRecord row) {
        Claim lost = lostClaim(row);
        if (lost == null) {
            return null;
        }
        if (Suspicions.parks(lost.condition()) || this.member.membership().saidGoodbye(lost.member())) {
            return lost.condition().isSuspect() ? lost.problem() : null;
        }
        if (!wasRunning(lost)) {
            return null;
        }
        if (lost.condition() == Condition.IN_SCREENING) {
            return Suspicions.of(Condition.QUARANTINED, lost.member());
        }
        if (isTemporary(row) && !hasHealthyTwin(row) && !isExplained(lost.member())) {
            return Suspicions.of(Condition.QUARANTINED_TEMPORARY, lost.member());
        }
        int crashes = crashes(row, lost);
        if (crashes >= 2 && standsOut(row)) {
            return Suspicions.of(canSpareMember() ? Condition.AWAITING_SCREENING : Condition.QUARANTINED_UNTIL_JOIN,
                    lost.member());
        }
        // Tolerate more crashes if the child has migrated since its last takeover. It may
        // have moved back to a restarted member that keeps failing for unrelated reasons.
        int limit = this.history.isTaker(row.key(), lost) ? 3 : 5;
        // Skip the screening on a sole member: if it crashed, no member would be left to
        // observe the result.
        boolean witnessed = this.member.membership().members().size() > 1;
        return (crashes >= limit && witnessed) ? Suspicions.of(Condition.AWAITING_SCREENING, lost.member()) : null;
    }

    /**
     * Count a crash for the child. Called before this member replaces or frees the claim
     * of a lost member.
     */
    public void recordTakeover(ChildRecord row) {
        Claim lost = lostClaim(row);
        if (lost != null && !this.member.membership().saidGoodbye(lost.member())) {
            this.history.record(row, lost, crashes(row, lost));
        }
    }

    private int crashes(ChildRecord row, Claim lost) {
        int crashes = this.history.crashes(row, lost);
        return (crashes > 1 && wasRunning(lost) && !isExplained(lost.member())) ? crashes : 1;
    }

    /**
     * Return whether a member's crash is attributed to one child, because that child was
     * in screening there alone. The member's other children are then not suspected.
     */
    private boolean isExplained(MemberId lost) {
        return this.explained.computeIfAbsent(lost, (_) -> {
            boolean[] found = { false };
            this.view.forEach((row) -> found[0] |= row.claims()
                .stream()
                .anyMatch((claim) -> (claim.condition() == Condition.IN_SCREENING
                        || claim.condition() == Condition.QUARANTINED)
                        && lost.equals(Objects.requireNonNull(claim.problem()).member())));
            return found[0];
        });
    }

    private @Nullable Claim lostClaim(ChildRecord row) {
        Claim lost = null;
        for (Claim claim : row.claims()) {
            if (claim.role() == Role.ACTIVE && this.member.isDown(claim.member())) {
                lost = claim;
            }
        }
        return this.window.isZero() ? null : lost;
    }

    private static boolean wasRunning(Claim claim) {
        return claim.condition().isSuspect() ? claim.condition() == Condition.IN_SCREENING
                : claim.state() != Claim.State.FAILED;
    }

    private boolean canSpareMember() {
        return this.member.membership().up().size() > Math.max(1, this.requiredMembers.getAsInt());
    }

    /**
     * Delay the next screening until this child has had enough time to crash this member.
     */
    private void extendTurn(LocalChild started) {
        Duration observed = this.history.timeToCrash(started.key());
        Duration needed = observed.isZero() ? this.window.dividedBy(4)
                : observed.multipliedBy(3).dividedBy(2).plus(MIN_TURN);
        Instant end = this.member.now().plus((needed.compareTo(this.window) < 0) ? needed : this.window);
        this.turnEnds = end.isAfter(this.turnEnds) ? end : this.turnEnds;
    }

    private boolean standsOut(ChildRecord row) {
        if (this.healthy == null) {
            this.healthy = healthyAmong((_) -> true);
        }
        return this.healthy.differFrom(row, LocalMember.epochAt(this.member.now().minus(this.window.multipliedBy(2))));
    }

    private boolean hasHealthyTwin(ChildRecord row) {
        if (this.healthyTemporary == null) {
            this.healthyTemporary = healthyAmong((other) -> isTemporary(other) && lostClaim(other) == null);
        }
        return this.healthyTemporary.includeTwinOf(row);
    }

    private HealthyChildren healthyAmong(Predicate<ChildRecord> candidates) {
        HealthyChildren found = new HealthyChildren();
        this.view.forEach((row) -> {
            if (!row.isRemoved() && !row.isPaused() && !row.isPending() && candidates.test(row) && !isSuspect(row)) {
                found.add(row);
            }
        });
        return found;
    }

    private boolean isSuspect(ChildRecord row) {
        Claim lost = lostClaim(row);
        int crashes = (lost != null) ? this.history.crashes(row, lost) : this.history.recentCrashes(row.key());
        return crashes >= 2 || row.claims().stream().anyMatch((claim) -> claim.condition().isSuspect());
    }

    private boolean isTemporary(ChildRecord row) {
        RestartPolicy policy = (row.spec().restart() != null) ? row.spec().restart() : this.defaultPolicy;
        return policy.mode() == RestartPolicy.Mode.TEMPORARY;
    }

    /**
     * Clear the caches and broadcast the new crash counts. Called after each batch of
     * decisions, before its registry commands are sent.
     */
    public void flush() {
        this.explained.clear();
        this.healthy = null;
        this.healthyTemporary = null;
        this.history.flush();
    }

    /**
     * Hold back a new local child if it is a suspect.
     * @return whether the child is held back
     */
    boolean holds(LocalChild child, Claim claim) {
        Condition condition = claim.condition();
        if (!condition.isSuspect()) {
            if (this.history.recentCrashes(child.key()) >= 2) {
                extendTurn(child);
            }
            return false;
        }
        if (this.window.isZero() || concernsPresentMember(claim) && condition != Condition.IN_SCREENING) {
            child.clearSuspicion();
            this.member.work().soon(child.key());
            return false;
        }
        boolean parks = Suspicions.parks(condition);
        child.hold(parks);
        this.member.work().soon(child.key());
        if (parks) {
            this.member.publishEvent(
                    new ProcessHubEvent.ChildParked(child.key(), child.epoch(), Objects.requireNonNull(claim.error())));
        }
        if (!parks || condition == Condition.QUARANTINED_UNTIL_JOIN) {
            this.queue.add(child);
            this.groupSize = Math.max(this.groupSize, Math.ceilDiv(this.queue.size(), TURNS));
            scheduleCheck();
        }
        return true;
    }

    /**
     * Release the children that are suspected of crashing a member that has now returned.
     * That member was only paused or disconnected, so no child crashed it.
     */
    public void membersChanged() {
        this.history.membersChanged();
        this.children.all()
            .filter((child) -> child.phase() == ChildPhase.PARKED
                    || child.phase() == ChildPhase.WAITING && this.queue.contains(child))
            .forEach((child) -> {
                if (concernsPresentMember(child.current())) {
                    this.member.info("Child " + child.key() + " is released from quarantine: its member has returned.");
                    release(child, null);
                }
            });
    }

    private boolean concernsPresentMember(Claim claim) {
        Problem problem = claim.problem();
        return problem != null && this.member.membership()
            .members()
            .stream()
            .map(Member::id)
            .anyMatch((id) -> id.equals(problem.member()));
    }

    private void scheduleCheck() {
        if (!this.checkScheduled) {
            this.checkScheduled = true;
            this.member.later(CHECK_INTERVAL, this::check);
        }
    }

    private void check() {
        this.checkScheduled = false;
        // The turn of a suspect begins only when it has received its start permit.
        Set<LocalChild> group = Set.copyOf(this.screened);
        this.children.all()
            .filter((child) -> child.phase() == ChildPhase.QUEUED
                    && (group.contains(child) || this.history.recentCrashes(child.key()) >= 2))
            .forEach(this::extendTurn);
        if (!this.member.now().isBefore(this.turnEnds)) {
            this.screened.forEach(this::acquit);
            this.queue.removeIf(
                    (child) -> this.children.get(child.key()) != child || !child.current().condition().isSuspect());
            this.screened = nextGroup();
            beginTurn();
        }
        if (this.queue.isEmpty() && this.screened.isEmpty()) {
            this.groupSize = 1;
        }
        else {
            scheduleCheck();
        }
    }

    /**
     * Return the next suspects to start, oldest first, because those have run longest
     * without a crash.
     */
    private List<LocalChild> nextGroup() {
        // Do not rely on a member that has just joined to survive a crash of this one: it
        // may not have its copy of the registry yet.
        boolean spare = canSpareMember()
                && this.member.membership().lastArrival().plus(MembershipView.SILENCE).isBefore(this.member.now());
        List<LocalChild> ready = new ArrayList<>(this.queue);
        ready
            .removeIf((child) -> child.phase() != ChildPhase.WAITING && !(spare && child.phase() == ChildPhase.PARKED));
        return ready.stream().sorted(Comparator.comparingLong(LocalChild::epoch)).limit(this.groupSize).toList();
    }

    private void beginTurn() {
        if (this.screened.isEmpty()) {
            return;
        }
        this.screened.forEach(this::extendTurn);
        this.member
            .warn(("Starting a screening of %d child(ren), beginning with %s, to see whether they crash this member. "
                    + "Other members were lost right after taking them over. %d more are waiting for a screening "
                    + "(processhub.restart.crash-window).")
                .formatted(this.screened.size(), this.screened.getFirst().key(),
                        this.queue.size() - this.screened.size()));
        Problem mark = (this.screened.size() == 1) ? Suspicions.of(Condition.IN_SCREENING, this.member.self()) : null;
        for (LocalChild child : this.screened) {
            this.queue.remove(child);
            release(child, mark);
        }
    }

    /**
     * Allow a suspect to start. {@code ClaimReconciler} first writes the given problem to
     * the registry, and then starts the child.
     */
    private void release(LocalChild child, @Nullable Problem mark) {
        child.release(mark);
        this.member.work().soon(child.key());
    }

    private void acquit(LocalChild child) {
        ChildRecord row = this.view.get(child.key());
        if (row != null && this.children.get(child.key()) == child) {
            child.clearSuspicion();
            this.member.work().soon(child.key());
            this.history.record(row, child.current(), 0);
        }
    }

}
