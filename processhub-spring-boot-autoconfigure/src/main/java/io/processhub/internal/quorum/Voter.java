package io.processhub.internal.quorum;

import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Outbox;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VotingMessage;

/** Votes on the lease and grant requests of all members, including this one. */
final class Voter {

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final GrantTable table;

    Voter(LocalMember member, LeaseTimes times, Voting voting, GrantTable table) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.table = table;
    }

    void receive(VotingMessage.LeaseRequest request) {
        Voting voting = this.voting;
        voting.adopt(request.voterSet(), false);
        if (this.table.isOld(request) || !voting.mayVote() && !voting.isBeyond(request.term())) {
            return;
        }
        boolean counts = voting.mayVote() && voting.term().equals(request.term());
        Map<ChildKey, Long> contested = counts ? this.table.renew(request, this.member.now()) : null;
        this.member.send(request.replyTo(),
                new VotingMessage.LeaseResponse(this.member.self(), request.sequence(), contested != null,
                        (contested == null) ? Map.of() : contested, voting.status(request.term()),
                        this.times.duration()));
    }

    void receive(VotingMessage.GrantRequest request) {
        Voting voting = this.voting;
        voting.adopt(request.voterSet(), false);
        if (!voting.mayVote() && !voting.isBeyond(request.term())) {
            return;
        }
        boolean counts = voting.mayVote() && voting.term().equals(request.term());
        this.member.send(request.replyTo(),
                new VotingMessage.GrantResponse(this.member.self(), request.sequence(), counts,
                        counts ? this.table.grant(request, this.member.now()) : Map.of(),
                        voting.status(request.term())));
    }

    void receive(VotingMessage.GrantWithdrawal withdrawal) {
        this.table.withdraw(withdrawal);
    }

    /** Release all grants of a member that is permanently down. */
    void memberDown(MemberId member) {
        this.table.releaseAll(member);
    }

    void receive(VotingMessage.TableRequest request) {
        List<List<VotingMessage.Grant>> parts = Outbox.chunks(this.table.all());
        for (int i = 0; i < Math.max(1, parts.size()); i++) {
            this.member.send(request.replyTo(),
                    new VotingMessage.TableResponse(this.member.self(), request.number(), this.voting.status(Term.NONE),
                            this.table.floor(), i, Math.max(1, parts.size()),
                            parts.isEmpty() ? List.of() : parts.get(i)));
        }
    }

}
