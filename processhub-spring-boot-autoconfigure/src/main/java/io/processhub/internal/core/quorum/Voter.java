package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VotingMessage;

/** Votes on the lease and grant requests of all members, including this one. */
final class Voter {

    /** The longest pause between two copies of the table, in lease durations. */
    private static final int MAX_TABLE_PAUSE = 30;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final GrantTable table;

    private final Map<MemberId, SentTable> sentTables = new HashMap<>();

    private record SentTable(long number, VotingMessage.VoterStatus status, Instant at, Duration pause) {
    }

    Voter(LocalMember member, LeaseTimes times, Voting voting, GrantTable table) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.table = table;
    }

    void receive(VotingMessage.LeaseRequest request) {
        Voting voting = this.voting;
        voting.adopt(request.voterSet(), false);
        boolean provisional = voting.mayVoteProvisionally();
        if (this.table.isOld(request) || !voting.mayVote() && !provisional && !voting.isBeyond(request.term())) {
            return;
        }
        boolean counts = (voting.mayVote() || provisional) && voting.term().equals(request.term());
        Map<ChildKey, Long> contested = counts ? this.table.renew(request, this.member.now()) : null;
        Duration extension = voting.promise((contested != null) ? request.extension() : Duration.ZERO);
        if (extension.isPositive()) {
            this.table.extend(request.holder(), extension, this.member.now());
        }
        this.member.send(request.replyTo(), new VotingMessage.LeaseResponse(this.member.self(), request.sequence(),
                contested != null && !provisional, (contested == null) ? Map.of() : contested,
                voting.status(request.term()), this.times.duration(), contested != null && provisional, extension));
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

    /**
     * A reader repeats its request at every renewal until the table has arrived. A large
     * table is sent again only after a pause that doubles.
     */
    private boolean maySendTable(VotingMessage.TableRequest request) {
        Instant now = this.member.now();
        VotingMessage.VoterStatus status = this.voting.status(Term.NONE);
        this.sentTables.values()
            .removeIf((sent) -> now.isAfter(sent.at().plus(this.times.duration().multipliedBy(MAX_TABLE_PAUSE))));
        SentTable last = this.sentTables.get(request.reader());
        Duration pause = this.times.duration();
        if (last != null && last.number() == request.number() && last.status().equals(status)) {
            if (now.isBefore(last.at().plus(last.pause()))) {
                return false;
            }
            pause = last.pause().multipliedBy(2);
        }
        this.sentTables.put(request.reader(), new SentTable(request.number(), status, now, pause));
        return true;
    }

    void receive(VotingMessage.TableRequest request) {
        if (this.table.size() > HoldingsCursor.MAX_REPEATED.get() && !maySendTable(request)) {
            return;
        }
        List<List<VotingMessage.Grant>> parts = Outbox.chunks(this.table.all());
        for (int i = 0; i < Math.max(1, parts.size()); i++) {
            this.member.send(request.replyTo(),
                    new VotingMessage.TableResponse(this.member.self(), request.number(), this.voting.status(Term.NONE),
                            this.table.floor(), i, Math.max(1, parts.size()),
                            parts.isEmpty() ? List.of() : parts.get(i), this.table.reservedMillis(this.member.now())));
        }
    }

}
