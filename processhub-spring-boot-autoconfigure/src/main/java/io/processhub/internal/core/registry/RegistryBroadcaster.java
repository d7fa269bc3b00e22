package io.processhub.internal.core.registry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;

/**
 * Propagates the records that this member has written, as the synchronization strategy
 * specifies: either to all members, or to a few that forward them by gossip.
 */
public final class RegistryBroadcaster {

    private final LocalMember member;

    private final SynchronizationCalls strategy;

    private final GossipQueue gossip;

    private boolean armed;

    RegistryBroadcaster(LocalMember member, RegistryView view, SynchronizationCalls strategy) {
        this.member = member;
        this.strategy = strategy;
        this.gossip = new GossipQueue(strategy, view, member.self().value().hashCode());
    }

    /**
     * Return the messages to send immediately, and schedule any further gossip rounds.
     */
    public List<Effect> publish(List<ChildRecord> rows) {
        List<Member> others = this.member.membership().others();
        List<Member> recipients = this.gossip.recipients(others);
        int rounds = this.strategy.rounds(others.size() + 1);
        if (rounds == 0) {
            return GossipQueue.to(recipients, rows, Message.Records::new);
        }
        scheduleGossip(rows, rounds - 1);
        List<Effect> sends = GossipQueue.to(recipients, rows, Message.GossipRecords::new);
        sends.addAll(toHolders(others, recipients, rows));
        return sends;
    }

    /**
     * Send each record directly to the members that have a claim in it. They must act on
     * it, and waiting for gossip would delay moves.
     */
    private static List<Effect> toHolders(List<Member> others, List<Member> recipients, List<ChildRecord> rows) {
        Set<MemberId> notified = recipients.stream().map(Member::id).collect(Collectors.toSet());
        Map<MemberId, List<ChildRecord>> claimed = new HashMap<>();
        for (ChildRecord row : rows) {
            for (Claim claim : row.claims()) {
                claimed.computeIfAbsent(claim.member(), (holder) -> new ArrayList<>()).add(row);
            }
        }
        List<Effect> sends = new ArrayList<>();
        for (Member member : others) {
            List<ChildRecord> own = claimed.get(member.id());
            if (own != null && !notified.contains(member.id())) {
                sends.addAll(GossipQueue.to(List.of(member), own, Message.GossipRecords::new));
            }
        }
        return sends;
    }

    /** Schedule gossip rounds for new records that were received from other members. */
    public void forward(List<ChildRecord> updates) {
        if (!updates.isEmpty()) {
            scheduleGossip(updates, this.strategy.rounds(this.member.membership().members().size()));
        }
    }

    private void scheduleGossip(List<ChildRecord> rows, int rounds) {
        rows.forEach((row) -> this.gossip.add(row.key(), rounds));
        arm();
    }

    private void arm() {
        if (!this.armed && !this.gossip.isEmpty()) {
            this.armed = true;
            this.member.later(this.strategy.interval(), this::round);
        }
    }

    private void round() {
        this.armed = false;
        arm();
        this.gossip.round(this.member.membership().others()).forEach(this.member.outbox()::add);
    }

}
