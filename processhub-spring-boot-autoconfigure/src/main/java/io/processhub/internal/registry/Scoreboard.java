package io.processhub.internal.registry;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;

/** How busy each member is, as they tell each other. */
public final class Scoreboard {

    private final LocalMember member;

    /** How busy members were, when they said so last. Replaced as a whole. */
    private volatile Map<MemberId, Double> loads = Map.of();

    private Set<MemberId> told = Set.of();

    public Scoreboard(LocalMember member) {
        this.member = member;
    }

    /** How busy a member said it was, 0 if it has not. May be asked from any thread. */
    public double load(MemberId member) {
        return this.loads.getOrDefault(member, 0.0);
    }

    /** Tells the others how busy this member is. */
    public void publish(double load) {
        note(this.member.self(), load);
        Message message = new Message.Load(this.member.self(), load);
        this.member.directory().others().forEach((member) -> this.member.send(member.node(), message));
        this.member.tell(new ProcessHubEvent.ScoreboardUpdated(this.loads));
    }

    /** Tells those who have come since how busy this member is. */
    public void membersChanged() {
        Double load = this.loads.get(this.member.self());
        List<Member> others = this.member.directory().others();
        if (load != null) {
            Message message = new Message.Load(this.member.self(), load);
            others.stream()
                .filter((member) -> !this.told.contains(member.id()))
                .forEach((member) -> this.member.send(member.node(), message));
        }
        this.told = others.stream().map(Member::id).collect(Collectors.toSet());
    }

    public void receive(Message.Load load) {
        if (this.member.directory().isHere(load.member())) {
            note(load.member(), load.load());
        }
    }

    /** Those who have left are forgotten. */
    private void note(MemberId member, double load) {
        Map<MemberId, Double> loads = new TreeMap<>(this.loads);
        loads.keySet().removeIf((other) -> !this.member.directory().isHere(other));
        loads.put(member, load);
        this.loads = Collections.unmodifiableMap(loads);
    }

}
