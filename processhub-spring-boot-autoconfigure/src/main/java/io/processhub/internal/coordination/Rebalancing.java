package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.protocol.LocalMember;

/**
 * Whether children of this member are on their way, or are taken over by it, because
 * members have come or gone. Changes that overlap are one redistribution, which ends with
 * the last of them. Nothing waits for its end but those who want to know.
 */
final class Rebalancing {

    private static final Duration LOOK = Duration.ofMillis(100);

    /** One that takes longer is given up: a child may never end, or never be taken. */
    private static final Duration LONGEST = Duration.ofSeconds(60);

    private final LocalMember member;

    private final Duration retryDelay;

    /** Whether nothing is left to be moved or taken over. */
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
        return this.member.directory().up().stream().map(Member::id).toList();
    }

    /** May be asked from any thread. */
    boolean isRunning() {
        return this.running;
    }

    /** Members have come or gone. */
    void membersChanged() {
        List<MemberId> before = this.up;
        this.up = up();
        if (this.up.size() == 1 && this.up.equals(before)) {
            // there is nobody to share with
            return;
        }
        this.lastChange = this.member.now();
        this.member.tell(new ProcessHubEvent.RedistributionStarted(without(this.up, before), without(before, this.up)));
        if (!this.running) {
            this.running = true;
            this.since = this.member.now();
            lookLater();
        }
    }

    private static List<MemberId> without(List<MemberId> members, List<MemberId> others) {
        Set<MemberId> excluded = Set.copyOf(others);
        return members.stream().filter((member) -> !excluded.contains(member)).toList();
    }

    private void lookLater() {
        this.member.later(LOOK, this::look);
    }

    /** Members that change are looked at twice. */
    private void look() {
        boolean given = !this.member.now().isBefore(this.lastChange.plus(this.retryDelay));
        if (given && this.settled.getAsBoolean()) {
            end(true);
        }
        else if (!this.member.now().isBefore(this.since.plus(LONGEST))) {
            end(false);
        }
        else {
            lookLater();
        }
    }

    private void end(boolean complete) {
        this.running = false;
        this.member
            .tell(new ProcessHubEvent.RedistributionEnded(Duration.between(this.since, this.member.now()), complete));
    }

}
