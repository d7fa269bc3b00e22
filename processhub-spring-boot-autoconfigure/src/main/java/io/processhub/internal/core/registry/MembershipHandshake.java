package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.Succession;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.membership.StartingMembers;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.quorum.Voting;
import io.processhub.internal.core.status.ProbationStatus;
import org.jspecify.annotations.Nullable;

/** Maintains the {@link MembershipView} by exchanging hello and goodbye messages. */
public final class MembershipHandshake {

    private final LocalMember member;

    private final Voting voting;

    private final Registry registry;

    private final Duration helloInterval;

    private final Duration retryDelay;

    private final Runnable changed;

    /** The member list of which the other components were last notified. */
    private List<Member> notifiedMembers;

    /**
     * Whether this member suspected a voter set when it last broadcast a change of that.
     */
    private boolean suspectedVoterSet;

    private boolean unproven;

    /** The reason for that, as the other members last received it. */
    private @Nullable ProbationStatus announcedProbation;

    /**
     * Create an instance.
     * @param changed called after members have joined, left or changed
     */
    public MembershipHandshake(LocalMember member, Voting voting, Registry registry, Duration helloInterval,
            Duration retryDelay, Runnable changed) {
        this.member = member;
        this.voting = voting;
        this.registry = registry;
        this.helloInterval = helloInterval;
        this.retryDelay = retryDelay;
        this.changed = changed;
        this.notifiedMembers = member.membership().members();
    }

    public void begin() {
        helloAllPeriodically();
        retrySilentNodes();
    }

    private void helloAllPeriodically() {
        this.member.later(this.helloInterval, this::helloAllPeriodically);
        this.member.membership().otherNodes().forEach((node) -> hello(node, false));
    }

    /**
     * Resend the hello to nodes that have not responded. A node that does not run the hub
     * never responds, which is not an error.
     */
    private void retrySilentNodes() {
        this.member.later(this.retryDelay, this::retrySilentNodes);
        if (this.member.now().isBefore(this.member.membership().lastArrival().plus(MembershipView.SILENCE))) {
            this.member.membership().silent().forEach((node) -> hello(node, false));
        }
    }

    /** Find out whether this member is still in the cluster after a long pause. */
    public void resumed() {
        if (!this.voting.isRequired()) {
            this.member.rejoining().begin(this.member.now());
            helloWhileRejoining();
        }
    }

    private void helloWhileRejoining() {
        if (this.member.rejoining().isPending()) {
            this.member.later(this.retryDelay.dividedBy(4), this::helloWhileRejoining);
            this.member.membership().otherNodes().forEach((node) -> hello(node, false));
        }
    }

    /** Reconcile again, unless the hello of every node has already caused that. */
    private void endWaitForReturns(List<String> awaited) {
        if (!this.member.membership().others().stream().map(Member::node).toList().containsAll(awaited)) {
            this.changed.run();
        }
    }

    private void hello(String node, boolean answer) {
        this.member.send(node,
                new Message.Hello(this.member.membership().self(), answer, this.voting.knowsVoterSetExists(),
                        this.registry.retention().missesMember(), this.registry.firstSync().isComplete(),
                        this.member.membership().profile(this.member.self()), this.voting.suspectsVoterSet()));
    }

    public void nodesChanged(CoordinatorInput.NodesChanged signal) {
        publishChanges();
        String formerNode = this.member.membership().self().node();
        Set<String> formerNodes = Set.copyOf(this.member.membership().otherNodes());
        List<Member> formerMembers = List.copyOf(this.member.membership().others());
        if (this.member.membership().nodes(signal, this.member.now())) {
            VoterSet voters = this.voting.voterSet();
            this.registry.firstSync().merged(voters != null && voters.isArbitrated(), formerMembers);
        }
        boolean renamed = !formerNode.equals(signal.self());
        this.member.rejoining().nodesChanged(renamed);
        // Under a quorum strategy, leases already protect the claims of a returning
        // member.
        if (!this.voting.isRequired() && !formerNodes.containsAll(this.member.membership().otherNodes())
                && this.member.membership().missesMember(Instant.EPOCH)) {
            this.member.membership().expectReturns(this.member.now());
            List<String> awaited = this.member.membership().otherNodes();
            this.member.later(MembershipView.RETURN_TIME, () -> endWaitForReturns(awaited));
        }
        this.member.membership()
            .otherNodes()
            .stream()
            .filter((node) -> renamed || !formerNodes.contains(node))
            .forEach((node) -> hello(node, false));
        publishChanges();
    }

    /**
     * Register the sender as a member. Events are deferred to {@link #publishChanges},
     * because many members may join at once. A member's join is still always published
     * before its departure.
     */
    public void receive(Message.Hello hello) {
        if (!this.member.membership().introduce(hello.member(), this.member.now())) {
            return;
        }
        this.member.membership().profile(hello.member().id(), hello.profile());
        this.voting.onHello(hello);
        this.member.rejoining().receive(hello, this.member.now());
        this.registry.retention().onHello(hello);
        this.registry.firstSync().onHello(hello);
        if (!hello.reply()) {
            hello(hello.member().node(), true);
        }
        Member.Application own = this.member.membership().self().application();
        Member.Application theirs = hello.member().application();
        if (theirs.isSameAs(own) && theirs.since() < own.since()) {
            // Adopt the earliest start time known for this application version. No
            // broadcast is needed: the other members receive the change when this member
            // starts to accept children.
            this.member.membership().change((self) -> self.withApplication(own.since(theirs.since())));
        }
    }

    /**
     * Handle a node that runs no hub. For a member that is not leaving, the report may
     * predate the start of its hub.
     */
    public void absent(CoordinatorInput.Absent absent) {
        for (Member other : this.member.membership().others()) {
            if (other.node().equals(absent.node()) && other.isLeaving()) {
                removeIfDrained(other.id());
            }
        }
        this.member.membership().absent(absent.node());
    }

    /**
     * Remove a member whose goodbye was lost. If it seems to have children, either they
     * are stuck, or its last records were lost too and must be read from the map.
     */
    private void removeIfDrained(MemberId left) {
        List<ChildRecord> held = new ArrayList<>();
        this.registry.view().forEach((row) -> {
            if (row.claimOf(left) != null) {
                held.add(row);
            }
        });
        if (held.isEmpty()) {
            remove(left);
        }
        for (ChildRecord row : held) {
            if (!this.registry.calls().isBusy(row.key())) {
                this.registry.calls().add(RegistryCommand.read(row.key()));
            }
        }
    }

    /**
     * Remove a member that has left, and forward its goodbye to the oldest member. The
     * oldest member manages the list of voters and may have missed the message, which the
     * sender can no longer resend.
     */
    public void receive(Message.Goodbye goodbye) {
        boolean updates = this.voting.isRequired() && !this.member.membership().saidGoodbye(goodbye.member());
        remove(goodbye.member());
        this.member.membership()
            .staying()
            .stream()
            .findFirst()
            .filter((oldest) -> updates && !oldest.id().equals(this.member.self()))
            .ifPresent((oldest) -> this.member.send(oldest.node(), goodbye));
    }

    private void remove(MemberId left) {
        publishChanges();
        this.member.membership().leave(left, this.member.now());
        publishChanges();
    }

    /**
     * Cordon or uncordon this member. When it becomes {@code UP}, also determine which
     * member it replaces in a rolling upgrade (see {@link Succession}).
     */
    public void cordon(boolean on, boolean starting) {
        change((self) -> StartingMembers.marked(cordoned(self, on), starting));
    }

    private Member cordoned(Member self, boolean on) {
        if (on || this.unproven) {
            return self.withStatus(on ? Member.Status.CORDONED : Member.Status.UNPROVEN);
        }
        return self.isUp() ? self : self.withStatus(Member.Status.UP)
            .withPlace(Succession.firstPlaceOf(self, this.member.membership().members()));
    }

    /**
     * Set whether this member is {@code UNPROVEN} instead of {@code UP}, and announce
     * why.
     */
    public void setUnproven(boolean unproven) {
        Member self = this.member.membership().self();
        this.unproven = unproven;
        if (unproven ? self.isUp() : self.isUnproven()) {
            cordon(false, false);
        }
        ProbationStatus probation = this.member.membership().probations().get(self.id());
        if (!Objects.equals(probation, this.announcedProbation)) {
            this.announcedProbation = probation;
            broadcastHello();
        }
    }

    /**
     * Determine again which member this one replaces in a rolling upgrade (see
     * {@link Succession}). The result can change when another member starts to leave.
     */
    private void updatePlace() {
        Member self = this.member.membership().self();
        String place = Succession.placeOf(self, this.member.membership().members());
        if (!place.equals(self.place())) {
            this.member.membership().change((member) -> member.withPlace(place));
            broadcastHello();
        }
    }

    /**
     * Change this member's description, such as its status or weight, and broadcast it.
     */
    public void change(UnaryOperator<Member> change) {
        this.member.membership().change(change);
        broadcastHello();
        publishChanges();
    }

    /** Send this member's current description to all other nodes immediately. */
    public void broadcastHello() {
        this.member.membership().otherNodes().forEach((node) -> hello(node, true));
    }

    /** Ask all members to refresh the child sources that they poll. */
    public void refresh() {
        this.member.membership().others().forEach((other) -> this.member.send(other.node(), new Message.Refresh()));
        this.member.publishEvent(new ProcessHubEvent.RefreshWanted());
    }

    public void goodbye() {
        this.member.membership()
            .contactedNodes()
            .forEach((node) -> this.member.send(node, new Message.Goodbye(this.member.self())));
    }

    /**
     * Publish the membership changes since the last call and notify the other components.
     */
    public void publishChanges() {
        if (this.suspectedVoterSet != this.voting.suspectsVoterSet()) {
            // The others inherit a suspicion if this member leaves, so it must be
            // current.
            this.suspectedVoterSet = !this.suspectedVoterSet;
            broadcastHello();
        }
        List<Member> before = this.notifiedMembers;
        if (!before.equals(this.member.membership().members())) {
            updatePlace();
        }
        List<Member> after = this.member.membership().members();
        if (before.equals(after)) {
            return;
        }
        this.notifiedMembers = after;
        Set<MemberId> known = ids(before);
        Set<MemberId> here = ids(after);
        after.stream()
            .filter((member) -> !known.contains(member.id()))
            .forEach((member) -> this.member
                .publishEvent(new ProcessHubEvent.MemberJoined(StartingMembers.unmarked(member))));
        before.stream()
            .filter((member) -> !here.contains(member.id()))
            .forEach((member) -> this.member
                .publishEvent(new ProcessHubEvent.MemberLeft(StartingMembers.unmarked(member))));
        this.changed.run();
    }

    private static Set<MemberId> ids(List<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }

}
