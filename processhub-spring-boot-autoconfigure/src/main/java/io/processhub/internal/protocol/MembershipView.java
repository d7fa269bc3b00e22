package io.processhub.internal.protocol;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.UnaryOperator;

import io.processhub.Member;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Who is here: the nodes of the cluster, and the members that introduced themselves from
 * them. Tells members that are gone from those it has not heard of yet; only what the
 * gone ones held may be taken over.
 */
public final class MembershipView {

    /**
     * How long a holder must be unknown before it is held to be gone, and how long silent
     * nodes are asked who they are. Longer than the cluster keeps a node that does not
     * answer, so that a paused one is not taken for a lost one.
     */
    public static final Duration SILENCE = Duration.ofSeconds(10);

    private final Map<String, Member> byNode = new HashMap<>();

    private final Departures departures = new Departures();

    private int mostMembers = 1;

    /** Other nodes that have not said who they are, and since when they are here. */
    private final Map<String, Instant> silentSince = new HashMap<>();

    /** Those of them that were here before this member, and left without a word. */
    private final Set<String> missedElders = new LinkedHashSet<>();

    private Instant cameAt = Instant.MAX;

    /** Other nodes that run no hub: they said so, or their member said goodbye. */
    private final Set<String> absent = new LinkedHashSet<>();

    private volatile boolean acquainted;

    /** In the order in which they came. */
    private SequencedSet<String> nodes = new LinkedHashSet<>();

    private Member self;

    private volatile Roster roster;

    private Instant lastArrival = Instant.EPOCH;

    private int protocol;

    /** What members have said of themselves. */
    private final Map<MemberId, MemberProfile> profiles = new HashMap<>();

    public MembershipView(Member self) {
        this.self = self;
        this.roster = new Roster(List.of(self));
    }

    public Member self() {
        return this.self;
    }

    /**
     * Number of the protocol that all nodes know, those without a hub included: what came
     * with a later one has to wait until the last earlier one has gone.
     */
    public int protocol() {
        return this.protocol;
    }

    /** What a member says of itself, this one included. */
    public MemberProfile profile(MemberId id) {
        return this.profiles.getOrDefault(id, MemberProfile.NONE);
    }

    public void profile(MemberId id, MemberProfile profile) {
        this.profiles.keySet().removeIf((known) -> !isHere(known));
        this.profiles.put(id, profile);
    }

    /** When a node joined last. */
    public Instant lastArrival() {
        return this.lastArrival;
    }

    /** Members that are here, eldest first. May be asked from any thread. */
    public List<Member> members() {
        return this.roster.members();
    }

    /** Members that are here and take children, eldest first. */
    public List<Member> up() {
        return this.roster.taking();
    }

    /** A member if it is here and takes children, else null. */
    public @Nullable Member findUp(MemberId id) {
        return up().stream().filter((member) -> member.id().equals(id)).findFirst().orElse(null);
    }

    /** Members that are here and not about to leave, eldest first. */
    public List<Member> staying() {
        return members().stream().filter((member) -> !member.isLeaving()).toList();
    }

    public List<Member> others() {
        return members().stream().filter((member) -> !member.id().equals(this.self.id())).toList();
    }

    /**
     * Whether it is known of every node of the cluster who its member is, or that it has
     * none. May be asked from any thread.
     */
    public boolean isAcquainted() {
        return this.acquainted;
    }

    public boolean isHere(MemberId id) {
        return this.roster.has(id);
    }

    /**
     * Whether a member can be relied on never to act again: it was here and has left, or
     * nobody has heard of it for so long that it must have left before this member came.
     * A holder that is new to this member is not gone: news of what it holds may be
     * quicker than news of itself.
     */
    public boolean isGone(MemberId id, Instant now) {
        return !isHere(id) && (this.departures.has(id) || this.departures.isUnknownSince(id, now, SILENCE));
    }

    /** Those of some members that were here and have left. */
    public List<MemberId> goneOf(Collection<MemberId> members) {
        return members.stream().filter((id) -> !isHere(id) && this.departures.has(id)).toList();
    }

    /** Most members that were here at a time. */
    public int mostMembers() {
        return this.mostMembers;
    }

    /** When a member left that is gone; long ago, if it was never here. */
    public Instant departure(MemberId id) {
        return this.departures.timeOf(id);
    }

    /**
     * Whether a member was lost after a time without a goodbye, and may come back with
     * what it knew: nobody else has come to its address.
     */
    public boolean missesMember(Instant since) {
        return this.departures.missSomebody(since, this.roster::hasSuccessor);
    }

    /** When a member left last. */
    public Instant lastDeparture() {
        return this.departures.last();
    }

    /** Other nodes of which nobody knows yet whether they have a member. */
    public List<String> silent() {
        return this.nodes.stream()
            .filter((node) -> !this.byNode.containsKey(node) && !node.equals(this.self.node())
                    && !this.absent.contains(node))
            .toList();
    }

    /** Other nodes that have no member, for all one can tell. */
    public Set<String> memberless(Instant now) {
        Set<String> memberless = new LinkedHashSet<>(this.absent);
        silent().stream()
            .filter((node) -> !now.isBefore(this.silentSince.getOrDefault(node, now).plus(SILENCE)))
            .forEach(memberless::add);
        return memberless;
    }

    /**
     * Takes note that no hub listens on a node. One that starts there later introduces
     * its member.
     */
    public void absent(String node) {
        if (this.nodes.contains(node) && !this.byNode.containsKey(node)) {
            this.absent.add(node);
            refresh();
        }
    }

    /** The node that has been in the cluster for longest, perhaps this one. */
    public String eldestNode() {
        return this.nodes.isEmpty() ? this.self.node() : this.nodes.getFirst();
    }

    public List<String> otherNodes() {
        return this.nodes.stream().filter((node) -> !node.equals(this.self.node())).toList();
    }

    /**
     * Takes note of the nodes. After a merge this node has another name, and everyone has
     * to introduce himself anew.
     * @return whether there was a merge
     */
    public boolean nodes(CoordinatorInput.NodesChanged signal, Instant at) {
        SequencedSet<String> now = new LinkedHashSet<>(signal.nodes());
        boolean merged = !this.nodes.isEmpty() && !signal.self().equals(this.self.node());
        this.self = this.self.withNode(signal.self());
        this.protocol = signal.protocol();
        if (!this.nodes.containsAll(now)) {
            this.lastArrival = at;
        }
        this.cameAt = (merged || this.nodes.isEmpty()) ? at : this.cameAt;
        missSilent(now, at);
        this.nodes = now;
        this.absent.retainAll(now);
        silent().forEach((node) -> this.silentSince.putIfAbsent(node, at));
        List<String> lost = this.byNode.keySet().stream().filter((node) -> merged || !now.contains(node)).toList();
        for (String node : lost) {
            Member member = this.byNode.remove(node);
            if (member != null && !merged) {
                if (member.isLeaving()) {
                    // it was about to say so
                    goodbye(member.id());
                }
                this.departures.add(member.id(), at);
            }
        }
        refresh();
        return merged;
    }

    /**
     * A node that left before it could say who it is may have run a member: it counts
     * among those that were here at a time. One that was silent for long ran none.
     */
    private void missSilent(Set<String> now, Instant at) {
        this.silentSince.keySet().retainAll(silent());
        Map<String, Instant> missed = new HashMap<>(this.silentSince);
        missed.entrySet()
            .removeIf((node) -> now.contains(node.getKey()) || !at.isBefore(node.getValue().plus(SILENCE)));
        this.mostMembers = Math.max(this.mostMembers, members().size() + missed.size());
        missed.values().removeIf((since) -> !since.equals(this.cameAt));
        this.missedElders.addAll(missed.keySet());
    }

    /**
     * Whether a node has left that was here before this member, and may have known more:
     * one that was paused goes on elsewhere.
     */
    public boolean hasMissedElder() {
        return !this.missedElders.isEmpty();
    }

    /**
     * Takes note of a member; a hello may come after its goodbye.
     * @return whether it is known now
     */
    public boolean introduce(Member member, Instant now) {
        if (member.id().equals(this.self.id()) || this.departures.hasLeftForGood(member.id())) {
            return false;
        }
        Member known = this.byNode.get(member.node());
        if (known != null && known.id().equals(member.id()) && known.isLeaving() && !member.isLeaving()) {
            return true;
        }
        if (known != null && !known.id().equals(member.id())) {
            this.departures.add(known.id(), now);
        }
        this.absent.remove(member.node());
        this.missedElders.remove(member.node());
        this.departures.comesBack(member.id(), this.nodes.contains(member.node()));
        if (member.equals(known)) {
            return true;
        }
        this.byNode.values().removeIf((other) -> other.id().equals(member.id()) && !other.node().equals(member.node()));
        this.byNode.put(member.node(), member);
        refresh();
        return true;
    }

    /** Whether a member said goodbye, and nobody else came to its address since. */
    public boolean saidGoodbye(MemberId member) {
        return this.departures.saidGoodbye(member.address()) && !isHere(member);
    }

    /** Whether the member at an address has said goodbye, or is about to. */
    public boolean hasLeft(String address) {
        Member member = this.roster.at(address);
        return (member != null) ? member.isLeaving() : this.departures.saidGoodbye(address);
    }

    /** Takes note that a member left for good. */
    public void leave(MemberId id, Instant now) {
        this.departures.neverComesBack(id, now);
        goodbye(id);
        this.byNode.values()
            .stream()
            .filter((member) -> member.id().equals(id))
            .map(Member::node)
            .toList()
            .forEach((node) -> {
                this.byNode.remove(node);
                this.absent.add(node);
            });
        this.departures.add(id, now);
        refresh();
    }

    private void goodbye(MemberId id) {
        if (!this.roster.hasSuccessor(id)) {
            this.departures.goodbye(id.address());
        }
    }

    /** Changes what others know of this member, unless it is about to leave. */
    public void change(UnaryOperator<Member> change) {
        if (!this.self.isLeaving()) {
            this.self = change.apply(this.self);
            refresh();
        }
    }

    private void refresh() {
        List<Member> here = new ArrayList<>();
        for (String node : this.nodes) {
            Member member = node.equals(this.self.node()) ? this.self : this.byNode.get(node);
            if (member != null) {
                here.add(member);
            }
        }
        this.roster = new Roster(here.isEmpty() ? List.of(this.self) : here);
        this.mostMembers = Math.max(this.mostMembers, members().size());
        this.acquainted = !this.nodes.isEmpty() && silent().isEmpty();
    }

}
