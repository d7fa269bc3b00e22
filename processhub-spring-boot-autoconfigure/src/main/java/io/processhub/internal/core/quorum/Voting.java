package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/** This member's view of the voter set, and whether this member may vote. */
public abstract sealed class Voting permits PaxosVoting, ArbiterVoting {

    private final LocalMember member;

    private final boolean required;

    private @Nullable VoterSet voterSet;

    private Instant adoptedAt = Instant.MIN;

    private boolean missed;

    /** The members whose latest hello said that they suspect a voter set. */
    private final Set<MemberId> suspecting = new HashSet<>();

    private ConnectedVoters connected = new ConnectedVoters(null, List.of(), List.of());

    private String lastLogged = "";

    /**
     * Create an instance that does not know a voter set yet.
     * @param required whether running children requires a quorum
     */
    Voting(LocalMember member, boolean required) {
        this.member = member;
        this.required = required;
    }

    LocalMember member() {
        return this.member;
    }

    /** Return whether running children requires a quorum. */
    public boolean isRequired() {
        return this.required;
    }

    public @Nullable VoterSet voterSet() {
        return this.voterSet;
    }

    Term term() {
        return (this.voterSet == null) ? Term.NONE : this.voterSet.term();
    }

    /** Return the value that every newly granted epoch must exceed. */
    long floor() {
        return (this.voterSet == null) ? 0 : this.voterSet.floor();
    }

    /** Return when this member adopted the current voter set. */
    Instant adoptedAt() {
        return this.adoptedAt;
    }

    /** Caches {@link #voters()}, which the event loop calls for every input. */
    private record ConnectedVoters(@Nullable VoterSet voterSet, List<Member> members, List<Member> voters) {
    }

    /** Return the connected voters, including this member if it is a voter. */
    List<Member> voters() {
        VoterSet present = this.voterSet;
        List<Member> members = this.member.membership().members();
        if (present != this.connected.voterSet() || members != this.connected.members()) {
            this.connected = new ConnectedVoters(present, members,
                    members.stream().filter((member) -> present != null && present.hasVoter(member.id())).toList());
        }
        return this.connected.voters();
    }

    /**
     * Return whether this member knows that a voter set exists, even if it has not
     * received the set. A member that can reach only this one must not create another
     * set.
     */
    public boolean knowsVoterSetExists() {
        return this.voterSet != null || this.missed;
    }

    /**
     * Return whether this member knows no voter set, but has lost an older node that may
     * know one. This member inherits the suspicion of another only when that member has
     * left. Until then, a late hello from the older node may still end it.
     */
    public boolean suspectsVoterSet() {
        MembershipView view = this.member.membership();
        return this.required && this.voterSet == null
                && (view.hasMissedOlderNode() || !this.suspecting.stream().allMatch(view::isPresent));
    }

    /**
     * Record what another member knows or suspects about the existence of a voter set.
     */
    public void onHello(Message.Hello hello) {
        this.missed |= hello.knowsVoters();
        if (hello.suspectsVoters()) {
            this.suspecting.add(hello.member().id());
        }
        else {
            this.suspecting.remove(hello.member().id());
        }
    }

    /**
     * Return whether a voter set may exist that this member does not know. If so, no
     * initial voter set may be created, even if the members that know the existing one
     * are unreachable.
     */
    boolean isMissingVoterSet() {
        return this.voterSet == null
                && (this.missed || !this.suspecting.isEmpty() || this.member.membership().hasMissedOlderNode());
    }

    /** Return the addresses of all voters except the given ones. */
    List<String> without(List<String> some) {
        List<String> others = (this.voterSet == null) ? new ArrayList<>()
                : new ArrayList<>(this.voterSet.voters().keySet());
        others.removeAll(some);
        return others;
    }

    void follow(VoterSet later) {
        this.voterSet = later;
        this.adoptedAt = this.member.now();
    }

    /**
     * Log the voter set, unless the message would repeat the previous one. A new version
     * of the set can have the same voters.
     */
    void logVoterSet(VoterSet later) {
        String voters = later.voters().isEmpty() ? "Starting with a new voter set: all previous members have shut down."
                : text(later);
        if (!voters.equals(this.lastLogged)) {
            this.lastLogged = voters;
            this.member.info(voters);
        }
    }

    private String text(VoterSet later) {
        String votes = mayVote() ? "This member is an active voter." : "This member is joining as a voter.";
        return "Voters are [" + String.join(", ", later.voters().keySet()) + "] with a quorum of " + later.quorum()
                + ". " + (later.hasVoter(this.member.self()) ? votes : "This member is not currently a voter.");
    }

    /** Return whether this member's votes count. */
    abstract boolean mayVote();

    /**
     * Return whether this member may renew leases together with a voter that knows all
     * grants, although it does not know them itself.
     */
    boolean mayVoteProvisionally() {
        return false;
    }

    /** Return whether an arbiter decides the voter set. */
    boolean isArbitrated() {
        return false;
    }

    /** Return how much of a longer lease this member can promise. */
    Duration promise(Duration extension) {
        return Duration.ZERO;
    }

    /** Return whether this member has to read the arbiter's record before it can vote. */
    boolean awaitsArbiter() {
        return false;
    }

    /** Return the addresses of the voters whose votes are taken for granted. */
    List<String> waived() {
        return List.of();
    }

    /**
     * Return whether this member knows of a {@link Term} newer than that of a request.
     * This member must then send its status to the requester, or it would be excluded
     * from voting indefinitely.
     */
    abstract boolean isBeyond(Term asked);

    abstract VotingMessage.VoterStatus status(Term asked);

    /**
     * Adopt a voter set if it is newer than the current one and adopting it is permitted.
     * Return whether it was adopted.
     */
    abstract boolean adopt(@Nullable VoterSet later, boolean forced);

    /** Read the grants of the other voters if necessary. Must be called periodically. */
    abstract void read();

    abstract void receive(VotingMessage.TableResponse answer);

}
