package io.processhub.internal.core.membership;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import org.jspecify.annotations.Nullable;

/**
 * This member's view of the cluster. It lists the <em>nodes</em> (Hazelcast instances)
 * and the members that run on them. A member becomes known when it introduces itself with
 * a {@link Message.Hello}. The view distinguishes members that are down from members that
 * are not known yet, because only the claims of members that are down may be taken over.
 */
public final class MembershipView {

    /**
     * How long to wait for a hello message. Nodes are prompted to send one for this long.
     * A member that appears in a claim but stays unknown for this long is considered
     * down. The time exceeds the cluster's timeout for an unresponsive node, so that a
     * paused node is not mistaken for a lost one.
     */
    public static final Duration SILENCE = Duration.ofSeconds(10);

    /** How long the hello of a member that returns from a partition normally takes. */
    public static final Duration RETURN_TIME = Duration.ofSeconds(2);

    private final Map<String, Member> byNode = new HashMap<>();

    private final Departures departures = new Departures();

    private int maxMembers = 1;

    /** Other nodes that have not introduced themselves, and when they were first seen. */
    private final Map<String, Instant> silentSince = new HashMap<>();

    /** Nodes that joined before this member and left without introducing themselves. */
    private final Set<String> missedOlderNodes = new LinkedHashSet<>();

    private Instant joinedAt = Instant.MAX;

    /**
     * Other nodes that run no hub, because they reported so or their member sent a
     * goodbye message.
     */
    private final Set<String> absent = new LinkedHashSet<>();

    private volatile boolean allNodesKnown;

    /** All nodes, in the order in which they joined. */
    private SequencedSet<String> nodes = new LinkedHashSet<>();

    private Member self;

    private volatile Roster roster;

    private Instant lastArrival = Instant.EPOCH;

    /** When a node last joined while a member was missing. */
    private Instant returnsExpectedAt = Instant.EPOCH;

    private final Map<MemberId, MemberProfile> profiles = new HashMap<>();

    private volatile Map<String, SourceStatus> sources = Map.of();

    private volatile Map<MemberId, ProbationStatus> probations = Map.of();

    private boolean joinedRunningMember;

    public MembershipView(Member self) {
        this.self = self;
        this.roster = new Roster(List.of(self));
    }

    public Member self() {
        return this.self;
    }

    /** Return the profile of a member, which may be this member. */
    public MemberProfile profile(MemberId id) {
        return this.profiles.getOrDefault(id, MemberProfile.NONE);
    }

    public void profile(MemberId id, MemberProfile profile) {
        // A hello can arrive before its node is listed.
        this.profiles.keySet()
            .removeIf((known) -> !isPresent(known)
                    && this.byNode.values().stream().map(Member::id).noneMatch(known::equals));
        this.profiles.put(id, profile);
        mergeProfiles();
    }

    /**
     * Return the status of the child sources that any member polls, by name. May be
     * called from any thread.
     */
    public Map<String, SourceStatus> sources() {
        return this.sources;
    }

    /**
     * Return why members have not proved themselves, oldest first. May be called from any
     * thread.
     */
    public Map<MemberId, ProbationStatus> probations() {
        return this.probations;
    }

    private void mergeProfiles() {
        Map<String, SourceStatus> merged = new TreeMap<>();
        members().forEach((member) -> profile(member.id()).sources().forEach(merged::putIfAbsent));
        this.sources = merged;
        Map<MemberId, ProbationStatus> unproven = new LinkedHashMap<>();
        members().forEach((member) -> unproven.compute(member.id(), (id, _) -> profile(id).probation()));
        this.probations = unproven;
    }

    /** Return whether any member was already {@code UP} when this one first saw it. */
    public boolean hasJoinedRunningMember() {
        return this.joinedRunningMember;
    }

    /** Return when a node last joined. */
    public Instant lastArrival() {
        return this.lastArrival;
    }

    /** Return the connected members, oldest first. May be called from any thread. */
    public List<Member> members() {
        return this.roster.members();
    }

    /** Return the connected members that accept children, oldest first. */
    public List<Member> up() {
        return this.roster.taking();
    }

    /**
     * Return the given member if it is connected and accepts children, otherwise {@code
     * null}.
     */
    public @Nullable Member findUp(MemberId id) {
        return up().stream().filter((member) -> member.id().equals(id)).findFirst().orElse(null);
    }

    /** Return the connected members that are not leaving, oldest first. */
    public List<Member> staying() {
        return members().stream().filter((member) -> !member.isLeaving()).toList();
    }

    public List<Member> others() {
        return members().stream().filter((member) -> !member.id().equals(this.self.id())).toList();
    }

    /**
     * Return whether every node has either introduced its member or is known to have
     * none. May be called from any thread.
     */
    public boolean knowsAllNodes() {
        return this.allNodesKnown;
    }

    public boolean isPresent(MemberId id) {
        return this.roster.has(id);
    }

    /**
     * Return whether a member can be treated as permanently down. That is the case if it
     * was present and has left, or if it has been unknown for so long that it must have
     * left before this member joined. A member that was only just seen in a claim is not
     * down, because its claims may arrive before its hello message.
     */
    public boolean isDown(MemberId id, Instant now) {
        return !isPresent(id) && (this.departures.has(id) || this.departures.isUnknownSince(id, now, SILENCE))
                && !mayBeReturning(id, now);
    }

    /**
     * Stop considering lost members down until the nodes that have just joined have
     * introduced themselves, for at most {@link #RETURN_TIME}. After a partition, their
     * claims can arrive before their hello messages.
     */
    public void expectReturns(Instant now) {
        this.returnsExpectedAt = now;
    }

    private boolean mayBeReturning(MemberId id, Instant now) {
        return !this.allNodesKnown && now.isBefore(this.returnsExpectedAt.plus(RETURN_TIME))
                && departure(id).isBefore(this.returnsExpectedAt) && !this.departures.hasLeftPermanently(id);
    }

    /** Return whether a member was present and has left. */
    public boolean hasDeparted(MemberId id) {
        return !isPresent(id) && this.departures.has(id);
    }

    /** Return the largest number of members that were present at the same time. */
    public int maxMembers() {
        return this.maxMembers;
    }

    /** Return when a member left, or {@link Instant#EPOCH} if it was never present. */
    public Instant departure(MemberId id) {
        return this.departures.timeOf(id);
    }

    /**
     * Return whether a member that disappeared after the given time may return with its
     * state. That is assumed if it sent no goodbye message and no other member has taken
     * its address.
     */
    public boolean missesMember(Instant since) {
        return this.departures.hasLostMember(since, this.roster::hasSuccessor);
    }

    /** Return when a member last left. */
    public Instant lastDeparture() {
        return this.departures.last();
    }

    /** Return the other nodes for which it is not yet known whether they run a member. */
    public List<String> silent() {
        return this.nodes.stream()
            .filter((node) -> !this.byNode.containsKey(node) && !node.equals(this.self.node())
                    && !this.absent.contains(node))
            .toList();
    }

    /** Return the other nodes that are known or presumed to run no member. */
    public Set<String> memberless(Instant now) {
        Set<String> memberless = new LinkedHashSet<>(this.absent);
        silent().stream()
            .filter((node) -> !now.isBefore(this.silentSince.getOrDefault(node, now).plus(SILENCE)))
            .forEach(memberless::add);
        return memberless;
    }

    /**
     * Record that no hub is listening on a node. A hub that starts there later introduces
     * its member.
     */
    public void absent(String node) {
        if (this.nodes.contains(node) && !this.byNode.containsKey(node)) {
            this.absent.add(node);
            refresh();
        }
    }

    /** Return the oldest node in the cluster, which may be the local one. */
    public String oldestNode() {
        return this.nodes.isEmpty() ? this.self.node() : this.nodes.getFirst();
    }

    public List<String> otherNodes() {
        return this.nodes.stream().filter((node) -> !node.equals(this.self.node())).toList();
    }

    /**
     * Return the other nodes that may know this member. A hello can arrive, and be
     * answered, before its node is listed.
     */
    public List<String> contactedNodes() {
        return Stream.concat(otherNodes().stream(), this.byNode.keySet().stream().sorted()).distinct().toList();
    }

    /**
     * Update the list of nodes. When the sides of a partition merge, the local node may
     * get a new name. All members must then introduce themselves again.
     * @return whether such a merge occurred
     */
    public boolean nodes(CoordinatorInput.NodesChanged signal, Instant at) {
        SequencedSet<String> now = new LinkedHashSet<>(signal.nodes());
        boolean merged = !this.nodes.isEmpty() && !signal.self().equals(this.self.node());
        this.self = this.self.withNode(signal.self());

        if (!this.nodes.containsAll(now)) {
            this.lastArrival = at;
        }
        this.joinedAt = (merged || this.nodes.isEmpty()) ? at : this.joinedAt;
        missSilent(now, at);
        this.nodes = now;
        this.absent.retainAll(now);
        silent().forEach((node) -> this.silentSince.putIfAbsent(node, at));
        List<String> lost = this.byNode.keySet().stream().filter((node) -> merged || !now.contains(node)).toList();
        for (String node : lost) {
            Member member = this.byNode.remove(node);
            if (member != null && !merged) {
                if (member.isLeaving()) {
                    // Treat this as a graceful exit: the member was about to send its
                    // goodbye message.
                    goodbye(member.id());
                }
                this.departures.add(member.id(), at);
            }
        }
        refresh();
        return merged;
    }

    /**
     * Account for nodes that left before introducing themselves. Such a node may have run
     * a member, so it counts toward {@link #maxMembers()}. A node that was silent for a
     * long time is assumed to have run none.
     */
    private void missSilent(Set<String> now, Instant at) {
        this.silentSince.keySet().retainAll(silent());
        Map<String, Instant> missed = new HashMap<>(this.silentSince);
        missed.entrySet()
            .removeIf((node) -> now.contains(node.getKey()) || !at.isBefore(node.getValue().plus(SILENCE)));
        this.maxMembers = Math.max(this.maxMembers, members().size() + missed.size());
        missed.values().removeIf((since) -> !since.equals(this.joinedAt));
        this.missedOlderNodes.addAll(missed.keySet());
    }

    /**
     * Return whether a node that joined before this member has left without introducing
     * itself. That node may know a voter set that this member does not. If it was only
     * paused, it may continue on another side of a partition.
     */
    public boolean hasMissedOlderNode() {
        return !this.missedOlderNodes.isEmpty();
    }

    /**
     * Register a member from its hello message. A hello that arrives after the member's
     * goodbye message is ignored.
     * @return whether the member is now known
     */
    public boolean introduce(Member member, Instant now) {
        if (member.id().equals(this.self.id()) || this.departures.hasLeftPermanently(member.id())) {
            return false;
        }
        Member known = this.byNode.get(member.node());
        if (known != null && known.id().equals(member.id()) && known.isLeaving() && !member.isLeaving()) {
            return true;
        }
        if (known != null && !known.id().equals(member.id())) {
            this.departures.add(known.id(), now);
        }
        this.joinedRunningMember |= member.isUp() && (known == null || !known.id().equals(member.id()));
        this.absent.remove(member.node());
        this.missedOlderNodes.remove(member.node());
        this.departures.markIntroduced(member.id(), this.nodes.contains(member.node()));
        if (member.equals(known)) {
            return true;
        }
        this.byNode.values().removeIf((other) -> other.id().equals(member.id()) && !other.node().equals(member.node()));
        this.byNode.put(member.node(), member);
        refresh();
        return true;
    }

    /**
     * Return whether a member left gracefully, and no other member has taken its address
     * since.
     */
    public boolean saidGoodbye(MemberId member) {
        return this.departures.saidGoodbye(member.address()) && !isPresent(member);
    }

    /** Return whether the member at an address has left gracefully or is leaving. */
    public boolean hasLeft(String address) {
        Member member = this.roster.at(address);
        return (member != null) ? member.isLeaving() : this.departures.saidGoodbye(address);
    }

    /** Record that a member has left permanently. */
    public void leave(MemberId id, Instant now) {
        this.departures.markLeftPermanently(id, now);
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

    /**
     * Update the description of this member that other members see. Has no effect once
     * this member is leaving.
     */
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
        this.maxMembers = Math.max(this.maxMembers, members().size());
        this.allNodesKnown = !this.nodes.isEmpty() && silent().isEmpty();
        mergeProfiles();
    }

}
