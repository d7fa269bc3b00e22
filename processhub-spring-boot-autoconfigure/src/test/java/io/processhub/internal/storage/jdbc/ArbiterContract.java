package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.MemberId;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.Effect.CallArbiter;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.support.LongRun;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

/** Tests that the arbiter must pass on every supported database. */
@Tag("quorum")
@Tag("database")
abstract class ArbiterContract {

    static final CallArbiter READ = new CallArbiter(-1, null, Duration.ZERO);

    static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    /**
     * The timeout for tests that are not about timing. Even connecting is slow on a busy
     * machine.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String hub = UUID.randomUUID().toString();

    private DataSource database;

    private JdbcArbiter one;

    private JdbcArbiter other;

    abstract DataSource database();

    @BeforeEach
    void prepare() {
        this.database = database();
        TABLES.create(this.database);
        assertThat(TABLES.isComplete(this.database)).isTrue();
        this.one = new JdbcArbiter(this.database, PrimaryServer.of(this.database), TABLES, this.hub, TIMEOUT, false);
        this.other = new JdbcArbiter(this.database, PrimaryServer.of(this.database), TABLES, this.hub, TIMEOUT, false);
    }

    @AfterEach
    void releaseConnections() {
        this.one.release();
        this.other.release();
    }

    private static VoterSet voterSet(long number, String... voters) {
        SequencedMap<MemberId, Term> terms = new LinkedHashMap<>();
        for (String voter : voters) {
            terms.put(new MemberId(voter + ":5701#1234567890abcdef"), new Term(number, "", 0));
        }
        return VoterSet.arbitrated(number, terms, 32_292_874_329_088L);
    }

    private static @Nullable ArbiterRecord ask(JdbcArbiter arbiter, long number, @Nullable VoterSet next,
            Duration timeout) {
        return arbiter.ask(new CallArbiter(number, next, timeout)).toCompletableFuture().join();
    }

    private static @Nullable ArbiterRecord ask(JdbcArbiter arbiter, CallArbiter request) {
        return arbiter.ask(request).toCompletableFuture().join();
    }

    @Test
    void recordIsReplacedOnlyIfExpectedNumberMatches() {
        assertThat(ask(this.one, READ)).isNull();
        VoterSet first = voterSet(1, "b", "a");
        assertThat(ask(this.one, 0, first, Duration.ZERO)).extracting(ArbiterRecord::voterSet).isEqualTo(first);
        assertThat(ask(this.other, 0, voterSet(1, "c"), Duration.ZERO)).as("a record already exists")
            .extracting(ArbiterRecord::voterSet)
            .isEqualTo(first);
        VoterSet second = voterSet(2, "a");
        assertThat(ask(this.other, 1, second, Duration.ZERO)).extracting(ArbiterRecord::voterSet).isEqualTo(second);
        assertThat(ask(this.one, 1, voterSet(2, "b"), Duration.ZERO)).as("the other member wrote first")
            .extracting(ArbiterRecord::voterSet)
            .isEqualTo(second);
        assertThat(ask(this.one, 2, voterSet(3), Duration.ZERO)).extracting(ArbiterRecord::voterSet)
            .isEqualTo(voterSet(3));
    }

    @Test
    void aReadOnItsOwnConnectionSeesTheLatestRecord() {
        JdbcArbiter reader = new JdbcArbiter(this.database, new PrimaryServer(), TABLES, this.hub, TIMEOUT, true);
        try {
            for (long number = 1; number <= 2; number++) {
                VoterSet next = voterSet(number, "a");
                ask(this.one, number - 1, next, Duration.ZERO);
                assertThat(await().ignoreExceptions()
                    .until(() -> reader.read().toCompletableFuture().join(), Objects::nonNull)
                    .voterSet()).isEqualTo(next);
            }
        }
        finally {
            reader.release();
        }
    }

    @Test
    @Tag("scaled")
    void bothMembersSeeTheSameWinnerWhenTwoFirstWritesRace() {
        for (int round = 0; round < LongRun.size(3, 100); round++) {
            String hubId = this.hub + round;
            Set<VoterSet> winners = ConcurrentHashMap.newKeySet();
            Race.run(Stream.of("a", "b").<Runnable>map((voter) -> () -> {
                JdbcArbiter arbiter = new JdbcArbiter(this.database, PrimaryServer.of(this.database), TABLES, hubId,
                        TIMEOUT, false);
                winners.add(Objects.requireNonNull(ask(arbiter, 0, voterSet(1, voter), Duration.ZERO)).voterSet());
                arbiter.release();
            }).toArray(Runnable[]::new));
            assertThat(winners).hasSize(1);
        }
    }

    @Test
    void onlyAWriteToTheCurrentRecordIsACommitAndATouchConfirmsNothing() {
        ArbiterRecord written = Objects.requireNonNull(ask(this.one, 0, voterSet(1, "a"), TIMEOUT));
        assertThat(written.committed()).isTrue();
        assertThat(ask(this.other, READ)).matches((read) -> !read.isProven());
        assertThat(ask(this.other, CallArbiter.touch(2))).matches((read) -> !read.isProven());
        assertThat(ask(this.other, 0, voterSet(1, "b"), TIMEOUT)).matches((read) -> !read.isProven());
        assertThat(ask(this.other, CallArbiter.touch(1)))
            .extracting(ArbiterRecord::committed, ArbiterRecord::seen, ArbiterRecord::confirmedAt,
                    ArbiterRecord::timeout)
            .containsExactly(true, false, written.confirmedAt().plusMillis(1), TIMEOUT);
    }

    @Test
    void recordConfirmedSinceLastReadIsNotReplaced() {
        ask(this.one, 0, voterSet(1, "a"), Duration.ZERO);
        assertThat(ask(this.one, READ)).extracting(ArbiterRecord::seen).isEqualTo(false);
        ArbiterRecord read = Objects.requireNonNull(ask(this.one, 1, null, Duration.ZERO));
        assertThat(read.seen()).isTrue();
        ArbiterRecord last = Objects.requireNonNull(ask(this.one, 1, null, Duration.ZERO));
        assertThat(Duration.between(last.confirmedAt(), last.readAt()).abs()).isLessThan(TIMEOUT);
        assertThat(ask(this.other, new CallArbiter(1, voterSet(2, "b"), Duration.ZERO, read.confirmedAt())))
            .extracting(ArbiterRecord::number)
            .isEqualTo(1L);
        assertThat(ask(this.other, new CallArbiter(1, voterSet(2, "b"), Duration.ZERO, last.confirmedAt())))
            .extracting(ArbiterRecord::number)
            .isEqualTo(2L);
    }

    @Test
    void recordIsReplacedAfterClockSteppedBack() {
        ask(this.one, 0, voterSet(1, "a", "b"), Duration.ZERO);
        new JdbcTemplate(this.database).update(
                "update " + TABLES.arbiterTable() + " set confirmed_at = confirmed_at + 3600000 where hub_id = ?",
                this.hub);
        assertThat(ask(this.one, 1, voterSet(2, "a"), Duration.ZERO)).extracting(ArbiterRecord::number).isEqualTo(2L);
    }

    @Test
    void theTimeoutLastsUntilTheNextWrite() {
        Duration timeout = Duration.ofSeconds(3);
        ask(this.one, 0, voterSet(1, "a", "b"), Duration.ZERO);
        assertThat(ask(this.one, 1, voterSet(2, "a"), timeout)).extracting(ArbiterRecord::seen, ArbiterRecord::timeout)
            .containsExactly(false, timeout);
        assertThat(ask(this.one, 2, null, timeout)).extracting(ArbiterRecord::seen, ArbiterRecord::timeout)
            .containsExactly(true, timeout);
        assertThat(ask(this.one, 2, null, Duration.ZERO)).extracting(ArbiterRecord::seen, ArbiterRecord::timeout)
            .containsExactly(true, Duration.ZERO);
        assertThat(ask(this.one, 2, voterSet(3, "a"), Duration.ZERO))
            .extracting(ArbiterRecord::seen, ArbiterRecord::timeout)
            .containsExactly(false, Duration.ZERO);
    }

    /** A request that hangs must not block later requests. */
    @Test
    @Tag("variation")
    void requestToHangingDatabaseTimesOut() throws Exception {
        ask(this.one, 0, voterSet(1, "a"), Duration.ZERO);
        // Long enough to connect on a busy machine, but shorter than H2's lock timeout.
        JdbcArbiter shortTimeout = new JdbcArbiter(this.database, PrimaryServer.of(this.database), TABLES, this.hub,
                Duration.ofMillis(1500), false);
        await().ignoreExceptions().until(() -> ask(shortTimeout, READ) != null);
        try (Connection busy = this.database.getConnection()) {
            busy.setAutoCommit(false);
            busy.createStatement().executeUpdate("update " + TABLES.arbiterTable() + " set seen = 0");
            assertThatException().isThrownBy(() -> ask(shortTimeout, 1, voterSet(2, "b"), Duration.ZERO))
                .withMessageMatching("(?s).*(no response within 1500 ms|due to statement timeout).*");
            busy.rollback();
        }
        await().ignoreExceptions().until(() -> ask(shortTimeout, READ) != null);
        shortTimeout.release();
        assertThat(ask(shortTimeout, READ)).isNotNull();
    }

}
