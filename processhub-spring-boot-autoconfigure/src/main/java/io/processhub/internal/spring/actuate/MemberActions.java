package io.processhub.internal.spring.actuate;

import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.request.RequestSubmitter;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;

/**
 * Executes an operator action on one member. Another member does not acknowledge a
 * command, so the action waits until that member announces the result.
 */
final class MemberActions {

    private final LocalHub hub;

    private final @Nullable String member;

    /**
     * Prepare an action.
     * @param member the boot ID or address of the member, or {@code null} for this one
     */
    MemberActions(OperatedHub hub, @Nullable String member) {
        this.hub = hub.hub();
        this.member = member;
    }

    private MemberId target() {
        return (this.member == null) ? this.hub.localMember().id()
                : Query.member("member", this.member, this.hub.members());
    }

    Object cordon(boolean on) {
        MemberId target = target();
        this.hub.cordon(target, on);
        awaitConfirmation(target, false,
                (now) -> !this.hub.inspector().isStarting(target) && (now.status() == Member.Status.CORDONED) == on);
        return Map.of("member", target.value(), "cordoned", on);
    }

    Object changeWeight(@Nullable String given) {
        MemberId target = target();
        double weight = Query.number(Objects.requireNonNullElse(given, "not set"));
        this.hub.changeWeight(target, weight);
        awaitConfirmation(target, false, (now) -> now.weight() == weight);
        return Map.of("member", target.value(), "weight", weight);
    }

    /**
     * Ask a member to move its children away and leave the hub, without waiting for it to
     * finish. The operator can follow the progress on the remaining members.
     */
    Object drain() {
        MemberId target = target();
        int[] held = { 0 };
        StatusOverlayRegistry.count(this.hub.registry(),
                (row, count) -> held[0] += (!row.isRemoved() && row.claimOf(target) != null) ? count : 0);
        this.hub.drain(target);
        awaitConfirmation(target, true, Member::isLeaving);
        return Map.of("draining", target.value(), "children", held[0]);
    }

    /**
     * Wait until a member has executed a command, or is leaving and so needs none.
     * @param leaves whether the command makes the member leave, which it can do quickly
     */
    private void awaitConfirmation(MemberId target, boolean leaves, Predicate<Member> executed) {
        if (target.equals(this.hub.localMember().id())) {
            return;
        }
        BooleanSupplier silent = () -> this.hub.inspector().silentMembers().containsKey(target);
        BooleanSupplier confirmed = () -> this.hub.members()
            .stream()
            .filter((other) -> other.id().equals(target))
            .findFirst()
            .map(executed.or(Member::isLeaving)::test)
            .orElse(leaves);
        Threads.runUntilInterrupted(
                () -> Polling.await(() -> silent.getAsBoolean() || confirmed.getAsBoolean(), RequestSubmitter.TIMEOUT));
        if (silent.getAsBoolean() || !confirmed.getAsBoolean()) {
            throw new RejectedRequestException(RejectedRequestException.TIMED_OUT, "Member " + target.address()
                    + " has not confirmed the action. It may still take effect when that member responds again.");
        }
    }

}
