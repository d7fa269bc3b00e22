package io.processhub.internal.core.registry;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;

/** Tracks and exchanges the load that each member reports. */
public final class Scoreboard {

    private final LocalMember member;

    /**
     * The latest load of each member. The map is immutable and replaced on each update.
     */
    private volatile Map<MemberId, Double> loads = Map.of();

    private Set<MemberId> notifiedMembers = Set.of();

    public Scoreboard(LocalMember member) {
        this.member = member;
    }

    /**
     * Return the load that a member last reported, or 0 if it has reported none. May be
     * called from any thread.
     */
    public double load(MemberId member) {
        return this.loads.getOrDefault(member, 0.0);
    }

    /** Broadcast this member's load. */
    public void publish(double load) {
        recordLoad(this.member.self(), load);
        Message message = new Message.Load(this.member.self(), load);
        this.member.membership().others().forEach((member) -> this.member.send(member.node(), message));
        this.member.publishEvent(new ProcessHubEvent.ScoreboardUpdated(this.loads));
    }

    /** Send this member's load to the members that have joined since the last call. */
    public void membersChanged() {
        Double load = this.loads.get(this.member.self());
        List<Member> others = this.member.membership().others();
        if (load != null) {
            Message message = new Message.Load(this.member.self(), load);
            others.stream()
                .filter((member) -> !this.notifiedMembers.contains(member.id()))
                .forEach((member) -> this.member.send(member.node(), message));
        }
        this.notifiedMembers = others.stream().map(Member::id).collect(Collectors.toSet());
    }

    public void receive(Message.Load load) {
        if (this.member.membership().isPresent(load.member())) {
            recordLoad(load.member(), load.load());
        }
    }

    /** Record a member's load, and evict the entries of members that have left. */
    private void recordLoad(MemberId member, double load) {
        Map<MemberId, Double> loads = new TreeMap<>(this.loads);
        loads.keySet().removeIf((other) -> !this.member.membership().isPresent(other));
        loads.put(member, load);
        this.loads = Collections.unmodifiableMap(loads);
    }

}
