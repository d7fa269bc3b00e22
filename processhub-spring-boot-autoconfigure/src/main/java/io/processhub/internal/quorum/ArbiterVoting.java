package io.processhub.internal.quorum;

import java.time.Instant;

import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Voting where an arbiter outside the cluster says who votes. All who do are a quorum, so
 * each of them knows of every grant. This member may vote when it has read them from one
 * of the others; or, if it is the only one, when every lease is over that was confirmed
 * before. It stops when the arbiter may have given its place away.
 */
final class ArbiterVoting extends Voting {

    private final LeaseTimes times;

    private final GrantTable table;

    private final ArbiterLease arbiterLease;

    private final Runnable raised;

    private final GrantReading reading;

    /** Term in which this member was let in when it knew what was granted. */
    private Term established = Term.NONE;

    private Instant letInAt = Instant.MAX;

    /**
     * What a member knows that has just come: nothing.
     * @param raised called when grants made before count no more
     */
    ArbiterVoting(LocalMember member, LeaseTimes times, GrantTable table, ArbiterLease arbiterLease, Runnable raised) {
        super(member, true);
        this.times = times;
        this.table = table;
        this.arbiterLease = arbiterLease;
        this.raised = raised;
        this.reading = new GrantReading(member, table, this::term);
    }

    /** Whether this member votes, if the arbiter has been heard lately. */
    boolean isEstablished() {
        VoterSet present = electorate();
        return present != null && this.established.equals(present.admission(member().self()));
    }

    @Override
    boolean mayVote() {
        return isEstablished() && isSafe();
    }

    private boolean isSafe() {
        return this.arbiterLease.isValid(term().ballot(), member().now());
    }

    @Override
    boolean isBeyond(Term asked) {
        return term().isAfter(asked);
    }

    @Override
    VotingMessage.Stand stand(Term asked) {
        return new VotingMessage.Stand(term(), term(), isBeyond(asked) ? electorate() : null,
                mayVote() ? VotingMessage.Knowledge.ALL : VotingMessage.Knowledge.NONE);
    }

    @Override
    boolean adopt(@Nullable VoterSet later, boolean forced) {
        if (later == null || !later.isRuled() || !later.term().isAfter(term())) {
            return false;
        }
        if (later.floor() > floor()) {
            this.raised.run();
        }
        follow(later);
        Term admitted = later.admission(member().self());
        if (!this.established.equals(admitted)) {
            this.established = Term.NONE;
            this.letInAt = member().now();
            this.reading.restart();
            read();
        }
        note(later);
        return true;
    }

    @Override
    void read() {
        VoterSet present = electorate();
        if (present == null || !present.hasVoter(member().self()) || isEstablished()) {
            return;
        }
        if (present.voters().size() > 1) {
            this.reading.ask(present::hasVoter);
        }
        else if (isFirst(present) || !member().now().isBefore(this.letInAt.plus(this.times.patience()))) {
            this.table.forgetUpTo(present.floor());
            establish(present);
        }
    }

    /** Nothing can have been granted before. */
    private boolean isFirst(VoterSet present) {
        return present.floor() == 0 && present.term().equals(present.admission(member().self()));
    }

    @Override
    void receive(VotingMessage.TableAnswer answer) {
        adopt(answer.stand().electorate(), false);
        VoterSet present = electorate();
        if (this.reading.receive(answer) && present != null && present.hasVoter(member().self()) && !isEstablished()
                && this.reading.hasReadAll(present)) {
            establish(present);
        }
    }

    private void establish(VoterSet present) {
        Term admitted = present.admission(member().self());
        this.established = (admitted == null) ? Term.NONE : admitted;
        member().note("this member votes from now on");
    }

}
