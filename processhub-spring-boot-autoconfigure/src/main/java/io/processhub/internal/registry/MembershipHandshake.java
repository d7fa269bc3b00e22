package io.processhub.internal.registry;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Succession;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.quorum.Voting;

/** Maintains the {@link MembershipView} by exchanging hello and goodbye messages. */
public final class MembershipHandshake {

    private final LocalMember member;

    private final Voting voting;

    private final Registry registry;

    private final Duration helloInterval;

    private final Duration retryDelay;

    private final Runnable changed;

    /** The member list of which the other components were last notified. */
    private List<Member> told;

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
        this.told = member.directory().members();
    }

    public void begin() {
        everyone();
        nudge();
    }

    private void everyone() {
        this.member.later(this.helloInterval, this::everyone);
        this.member.directory().otherNodes().forEach((node) -> hello(node, false));
    }

    /**
     * Resend the hello to nodes that have not responded. A node that does not run the hub
     * never responds, which is not an error.
     */
    private void nudge() {
        this.member.later(this.retryDelay, this::nudge);
        if (this.member.now().isBefore(this.member.directory().lastArrival().plus(MembershipView.SILENCE))) {
            this.member.directory().silent().forEach((node) -> hello(node, false));
        }
    }

    private void hello(String node, boolean answer) {
        this.member.send(node,
                new Message.Hello(this.member.directory().self(), answer, this.voting.hasHeardOfElectorate(),
                        this.registry.retention().missesMember(), this.registry.firstSync().isOver(),
                        this.member.directory().profile(this.member.self())));
    }

    public void nodesChanged(CoordinatorInput.NodesChanged signal) {
        tellChanges();
        String formerNode = this.member.directory().self().node();
        Set<String> formerNodes = Set.copyOf(this.member.directory().otherNodes());
        if (this.member.directory().nodes(signal, this.member.now())) {
            this.registry.firstSync().merged();
        }
        boolean renamed = !formerNode.equals(signal.self());
        this.member.directory()
            .otherNodes()
            .stream()
            .filter((node) -> renamed || !formerNodes.contains(node))
            .forEach((node) -> hello(node, false));
        tellChanges();
    }

    /**
     * Register a member. Notifications are deferred to {@link #tellChanges} because many
     * members may join at once, but a join is always published before the same member's
     * departure.
     */
    public void receive(Message.Hello hello) {
        if (!this.member.directory().introduce(hello.member(), this.member.now())) {
            return;
        }
        this.member.directory().profile(hello.member().id(), hello.profile());
        if (hello.knowsVoters()) {
            this.voting.missElectorate();
        }
        this.registry.retention().heard(hello);
        this.registry.firstSync().heard(hello);
        if (!hello.answer()) {
            hello(hello.member().node(), true);
        }
        Member.Application own = this.member.directory().self().application();
        Member.Application theirs = hello.member().application();
        if (theirs.isSameAs(own) && theirs.since() < own.since()) {
            // The other members receive this change when this member accepts children.
            this.member.directory().change((self) -> self.withApplication(own.since(theirs.since())));
        }
    }

    public void absent(CoordinatorInput.Absent absent) {
        this.member.directory().absent(absent.node());
    }

    /**
     * Remove a member that has left. The goodbye is forwarded to the oldest member, which
     * manages the voter set and may have missed it, because the sender cannot resend it.
     */
    public void receive(Message.Goodbye goodbye) {
        tellChanges();
        boolean news = this.voting.isRequired() && !this.member.directory().saidGoodbye(goodbye.member());
        this.member.directory().leave(goodbye.member(), this.member.now());
        tellChanges();
        this.member.directory()
            .staying()
            .stream()
            .findFirst()
            .filter((eldest) -> news && !eldest.id().equals(this.member.self()))
            .ifPresent((eldest) -> this.member.send(eldest.node(), goodbye));
    }

    /**
     * Cordon or uncordon this member. A member that begins to accept children is assigned
     * its place among the other members (see {@link Succession}).
     */
    @SuppressWarnings("deprecation")
    public void cordon(boolean on) {
        List<Member> members = this.member.directory().members();
        change((self) -> on ? self.withStatus(Member.Status.CORDONED) : self.isUp() ? self
                : self.withStatus(Member.Status.UP).withPlace(Succession.firstPlaceOf(self, members)));
    }

    /**
     * Update this member's place, because a member that it should succeed may be leaving.
     */
    private void keepPlace() {
        Member self = this.member.directory().self();
        @SuppressWarnings("deprecation")
        String place = Succession.placeOf(self, this.member.directory().members());
        if (!place.equals(self.place())) {
            this.member.directory().change((member) -> member.withPlace(place));
            greet();
        }
    }

    /**
     * Change this member's description, such as its status or weight, and broadcast it.
     */
    public void change(UnaryOperator<Member> change) {
        this.member.directory().change(change);
        greet();
        tellChanges();
    }

    /** Send this member's current description to all other nodes immediately. */
    public void greet() {
        this.member.directory().otherNodes().forEach((node) -> hello(node, true));
    }

    /** Ask all members to refresh the child sources that they poll. */
    public void refresh() {
        this.member.directory().others().forEach((other) -> this.member.send(other.node(), new Message.Refresh()));
        tell(new ProcessHubEvent.RefreshWanted());
    }

    public void goodbye() {
        this.member.directory()
            .otherNodes()
            .forEach((node) -> this.member.send(node, new Message.Goodbye(this.member.self())));
    }

    /**
     * Publish the membership changes since the last call and notify the other components.
     */
    public void tellChanges() {
        List<Member> before = this.told;
        if (!before.equals(this.member.directory().members())) {
            keepPlace();
        }
        List<Member> after = this.member.directory().members();
        if (before.equals(after)) {
            return;
        }
        this.told = after;
        Set<MemberId> known = ids(before);
        Set<MemberId> here = ids(after);
        after.stream()
            .filter((member) -> !known.contains(member.id()))
            .forEach((member) -> tell(new ProcessHubEvent.MemberJoined(member)));
        before.stream()
            .filter((member) -> !here.contains(member.id()))
            .forEach((member) -> tell(new ProcessHubEvent.MemberLeft(member)));
        this.changed.run();
    }

    private static Set<MemberId> ids(List<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }

    private void tell(ProcessHubEvent event) {
        this.member.tell(event);
    }

}
