package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.IntStream;

import io.processhub.MemberId;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests how member a checks which voters are responsive under a database arbiter. */
@Tag("quorum")
class LiveVoterSelectorTest {

    private static final Term TERM = new Term(1, "", 0);

    private static final LeaseTimes TIMES = new LeaseTimes(Duration.ofSeconds(1), Duration.ofMillis(700));

    private static final List<MemberId> OTHERS = IntStream.range(0, 10)
        .mapToObj((i) -> CoordinatorHarness.member("v" + i).id())
        .toList();

    private final LocalMember member = new LocalMember(A, 0);

    private final GrantTable table = new GrantTable(TIMES.reservationTimeout());

    private final ArbiterVoting voting = new ArbiterVoting(this.member, TIMES, this.table,
            new ArbiterLease(TIMES, Duration.ofMinutes(2), Duration.ZERO), () -> {
            });

    private final Lease lease = new Lease(this.member, TIMES, this.voting);

    private final LiveVoterSelector selector = new LiveVoterSelector(this.member, TIMES, this.voting, this.lease,
            this.table, this::check);

    private int checks;

    LiveVoterSelectorTest() {
        this.member.setNow(Instant.parse("2026-01-01T00:00:00Z"));
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>(Map.of(A.id(), TERM));
        OTHERS.forEach((other) -> voters.put(other, TERM));
        this.voting.adopt(VoterSet.arbitrated(1, voters, 0), false);
    }

    private void check() {
        this.checks++;

        this.selector.next(Objects.requireNonNull(this.voting.voterSet()), new Term(2, "", 0));
    }

    private void answer(MemberId voter) {
        this.lease.receive(new VotingMessage.LeaseResponse(voter, 0, false, Map.of(),
                new VotingMessage.VoterStatus(TERM, TERM, null, VotingMessage.Knowledge.ALL), Duration.ZERO, false,
                Duration.ZERO));
    }

    /**
     * Every check finds a voter that is about to time out, and so schedules another
     * check.
     */
    @Test
    void checkRateDoesNotGrowWhileResponsesStayLate() {
        for (int millis = 0; millis < 20_000; millis += 10) {
            this.member.setNow(this.member.now().plusMillis(10));
            for (int i = 0; i < OTHERS.size(); i++) {
                if ((millis + 60 * i) % 600 == 0) {
                    answer(OTHERS.get(i));
                }
            }
            if (millis % TIMES.interval().toMillis() == 0) {
                check();
            }
            this.member.timers().runDue(this.member.now(), Runnable::run);
        }
        assertThat(this.checks).isLessThan(1000);
    }

}
