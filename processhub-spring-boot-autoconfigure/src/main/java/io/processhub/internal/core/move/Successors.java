package io.processhub.internal.core.move;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the transferred children whose successors have yet to send their first
 * heartbeat. It covers only moves that {@linkplain Roles#overlaps overlap}. Meanwhile, a
 * hot swap keeps the old instance running, and a drain does not complete.
 * <p>
 * The successor's member reports that heartbeat, or a failure. A report can be lost, so a
 * wait also ends when the registry shows that no successor is connecting, and at the
 * latest after the heartbeat timeout.
 */
final class Successors {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final LocalMember member;

    private final RegistryView view;

    private final Consumer<ChildKey> onEnded;

    private final Map<ChildKey, Wait> waits = new LinkedHashMap<>();

    /** When a shutdown has no more time to wait. */
    private Instant lastDeadline = Instant.MAX;

    private boolean checking;

    /**
     * The wait for one successor.
     *
     * @param epoch the epoch of the claim that this member transfers
     */
    private record Wait(MemberId target, long epoch, Instant deadline) {
    }

    /**
     * Create an instance without waits.
     * @param onEnded called for a wait that ends without a report
     */
    Successors(LocalMember member, RegistryView view, Consumer<ChildKey> onEnded) {
        this.member = member;
        this.view = view;
        this.onEnded = onEnded;
    }

    /** Begin to wait, because a claim of this member is being transferred. */
    void expect(ChildKey key, long epoch, MemberId target, Duration timeout) {
        this.waits.put(key, new Wait(target, epoch, this.member.now().plus(timeout)));
        scheduleCheck();
    }

    void cancel(ChildKey key) {
        this.waits.remove(key);
    }

    /** End all waits after the given time, including those that begin later. */
    void endWithin(Duration time) {
        this.lastDeadline = this.member.now().plus(time);
    }

    boolean isEmpty() {
        return this.waits.isEmpty();
    }

    /**
     * Return whether a child's claim has left this member, and its successor is awaited.
     */
    boolean isAwaited(ChildKey key) {
        Wait wait = this.waits.get(key);
        return wait != null && !isStillHeld(key, wait);
    }

    /**
     * Handle a member's report about a child.
     * @return {@code false} if it concerns another replica than the awaited successor
     */
    boolean reported(ChildKey key, MemberId reporter) {
        Wait wait = this.waits.get(key);
        Claim successor = (wait != null) ? successor(key, wait) : null;
        boolean matches = wait == null || wait.target().equals(reporter)
                || successor != null && successor.member().equals(reporter);
        if (matches) {
            cancel(key);
        }
        return matches;
    }

    private boolean isStillHeld(ChildKey key, Wait wait) {
        Claim own = this.view.claimOf(key, this.member.self());
        return own != null && own.epoch() == wait.epoch();
    }

    /** The target may have passed the claim on, for example because it is leaving too. */
    private @Nullable Claim successor(ChildKey key, Wait wait) {
        ChildRecord row = this.view.get(key);
        if (row == null || row.isRemoved() || row.isPaused()) {
            return null;
        }
        Claim target = row.claimOf(wait.target());
        return (target != null) ? target
                : row.claims()
                    .stream()
                    .filter((claim) -> claim.epoch() > wait.epoch() && !claim.member().equals(this.member.self()))
                    .max(Comparator.comparingLong(Claim::epoch))
                    .orElse(null);
    }

    private void scheduleCheck() {
        if (!this.checking && !this.waits.isEmpty()) {
            this.checking = true;
            this.member.later(CHECK_INTERVAL, this::check);
        }
    }

    private void check() {
        this.checking = false;
        List<ChildKey> ended = this.waits.entrySet()
            .stream()
            .filter((wait) -> hasEnded(wait.getKey(), wait.getValue()))
            .map(Map.Entry::getKey)
            .toList();
        ended.forEach(this::cancel);
        scheduleCheck();
        ended.forEach(this.onEnded);
    }

    private boolean hasEnded(ChildKey key, Wait wait) {
        if (!this.member.now().isBefore(wait.deadline())) {
            return true;
        }
        if (isStillHeld(key, wait)) {
            return false;
        }
        Claim successor = successor(key, wait);
        return !this.member.now().isBefore(this.lastDeadline) || successor == null || this.member.isDown(wait.target())
                || this.member.isDown(successor.member())
                || successor.state() != Claim.State.RUNNING && successor.state() != Claim.State.STARTING;
    }

}
