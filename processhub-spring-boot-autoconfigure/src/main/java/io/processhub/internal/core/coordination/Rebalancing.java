package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.membership.LocalMember;

/**
 * Tracks whether this member is moving or taking over children because of a membership
 * change. Overlapping changes form one redistribution, which ends when the last of them
 * has been processed. This status is informational: no other work waits for it.
 */
final class Rebalancing {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /**
     * The time after which a redistribution is reported as incomplete. The limit is
     * needed because a child may never end, or never be taken over.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LocalMember member;

    private final Duration retryDelay;

    /** Returns whether no child remains to be moved or taken over. */
    private final BooleanSupplier settled;

    private List<MemberId> up;

    private Instant since = Instant.MIN;

    private Instant lastChange = Instant.MIN;

    private volatile boolean running;

    Rebalancing(LocalMember member, BooleanSupplier settled, Duration retryDelay) {
        this.member = member;
        this.settled = settled;
        this.retryDelay = retryDelay;
        this.up = up();
    }

    private List<MemberId> up() {
        return this.member.membership().up().stream().map(Member::id).toList();
    }

    /** Return whether a redistribution is in progress. May be called from any thread. */
    boolean isRunning() {
        return this.running;
    }

    void membersChanged() {
        List<MemberId> before = this.up;
        this.up = up();
        if (this.up.size() == 1 && this.up.equals(before)) {
            // A single member has nothing to redistribute.
            return;
        }
        this.lastChange = this.member.now();
        this.member.publishEvent(
                new ProcessHubEvent.RedistributionStarted(without(this.up, before), without(before, this.up)));
        if (!this.running) {
            this.running = true;
            this.since = this.member.now();
            scheduleCheck();
        }
    }

    private static List<MemberId> without(List<MemberId> members, List<MemberId> others) {
        Set<MemberId> excluded = Set.copyOf(others);
        return members.stream().filter((member) -> !excluded.contains(member)).toList();
    }

    private void scheduleCheck() {
        this.member.later(CHECK_INTERVAL, this::check);
    }

    /**
     * End the redistribution if no child remains to be moved or taken over. It does not
     * end until the retry delay has passed since the last membership change, because all
     * children are checked a second time then.
     */
    private void check() {
        boolean given = !this.member.now().isBefore(this.lastChange.plus(this.retryDelay));
        if (given && this.settled.getAsBoolean()) {
            end(true);
        }
        else if (!this.member.now().isBefore(this.since.plus(TIMEOUT))) {
            end(false);
        }
        else {
            scheduleCheck();
        }
    }

    private void end(boolean complete) {
        this.running = false;
        this.member.publishEvent(
                new ProcessHubEvent.RedistributionEnded(Duration.between(this.since, this.member.now()), complete));
    }

}
