package io.processhub.internal.quorum;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.Member;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/** What this member knows of those who vote, and whether it is one of them. */
public abstract sealed class Voting permits PaxosVoting, ArbiterVoting {

    private final LocalMember member;

    private final boolean required;

    private @Nullable VoterSet electorate;

    private Instant adoptedAt = Instant.MIN;

    private boolean missed;

    private String noted = "";

    /**
     * What a member knows that has just come: nothing.
     * @param required whether it takes a quorum to run children
     */
    Voting(LocalMember member, boolean required) {
        this.member = member;
        this.required = required;
    }

    LocalMember member() {
        return this.member;
    }

    /** Whether it takes a quorum to run children. */
    public boolean isRequired() {
        return this.required;
    }

    public @Nullable VoterSet electorate() {
        return this.electorate;
    }

    Term term() {
        return (this.electorate == null) ? Term.NONE : this.electorate.term();
    }

    /** Every epoch granted is greater. */
    long floor() {
        return (this.electorate == null) ? 0 : this.electorate.floor();
    }

    /** When this member heard of the present electorate. */
    Instant adoptedAt() {
        return this.adoptedAt;
    }

    /** Voters that are here, this member too. */
    List<Member> voters() {
        VoterSet present = this.electorate;
        return (present == null) ? List.of()
                : this.member.directory().members().stream().filter((member) -> present.hasVoter(member.id())).toList();
    }

    /**
     * Whether there is an electorate for all that this member has heard, also if it does
     * not know which: whoever meets only it must not found another one.
     */
    public boolean hasHeardOfElectorate() {
        return this.electorate != null || this.missed;
    }

    /** There is an electorate, and this member has yet to hear which. */
    public void missElectorate() {
        this.missed = true;
    }

    /** Addresses of voters beside these. */
    List<String> without(List<String> some) {
        List<String> others = (this.electorate == null) ? new ArrayList<>()
                : new ArrayList<>(this.electorate.voters().keySet());
        others.removeAll(some);
        return others;
    }

    void follow(VoterSet later) {
        this.electorate = later;
        this.adoptedAt = this.member.now();
    }

    /** Terms follow each other in which the same members vote. */
    void note(VoterSet later) {
        String voters = later.voters().isEmpty() ? "The voter set is empty, because all previous members have left."
                : text(later);
        if (!voters.equals(this.noted)) {
            this.noted = voters;
            this.member.note(voters);
        }
    }

    private String text(VoterSet later) {
        String votes = mayVote() ? "this member votes" : "this member learns what they have granted";
        return "voters are " + String.join(", ", later.voters().keySet()) + ", " + later.quorum()
                + " of them are a quorum; "
                + (later.hasVoter(this.member.self()) ? votes : "this member does not vote");
    }

    /** Whether the votes of this member count. */
    abstract boolean mayVote();

    /**
     * Whether this member knows of something later: whoever asks has to be told, or this
     * member would stay outside for ever.
     */
    abstract boolean isBeyond(Term asked);

    abstract VotingMessage.Stand stand(Term asked);

    /** Takes over a later electorate, unless something forbids it; whether it did. */
    abstract boolean adopt(@Nullable VoterSet later, boolean forced);

    /**
     * Learns what the others have granted, if it has to; to be called again and again.
     */
    abstract void read();

    abstract void receive(VotingMessage.TableAnswer answer);

}
