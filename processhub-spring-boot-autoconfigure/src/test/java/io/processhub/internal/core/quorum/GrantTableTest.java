package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("quorum")
@Tag("entities")
@NullUnmarked
class GrantTableTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final ChildKey RANGE = EntityRanges.of(EntityKeys.of("wallet", "a"));

    private static final MemberId ANN = new MemberId("ann#1");

    private static final MemberId BOB = new MemberId("bob#1");

    private static final MemberId EVE = new MemberId("eve#1");

    private static final Duration RESERVATION_TIMEOUT = Duration.ofMillis(1050);

    private final GrantTable table = new GrantTable(RESERVATION_TIMEOUT);

    private final Map<MemberId, Long> versions = new HashMap<>();

    private Instant now = Instant.EPOCH;

    private long sequence;

    private Map<ChildKey, VotingMessage.GrantRejection> ask(MemberId asker, MemberId holder, long epoch) {
        return this.table.grant(
                new VotingMessage.GrantRequest(asker, "", ++this.sequence, Term.NONE, null, holder, Map.of(KEY, epoch)),
                this.now);
    }

    private boolean grants(MemberId holder, long epoch) {
        return ask(holder, holder, epoch).isEmpty();
    }

    /**
     * Renew the holder's grant, or release it with epoch 0, and return the grants that
     * the voter contests.
     */
    private Map<ChildKey, Long> renew(MemberId holder, long epoch) {
        return renew(holder, Map.of(KEY, epoch));
    }

    private Map<ChildKey, Long> renew(MemberId holder, Map<ChildKey, Long> changes) {
        long base = this.versions.getOrDefault(holder, -1L);
        long version = base + 1;
        this.versions.put(holder, version);
        Map<ChildKey, Long> contested = this.table
            .renew(new VotingMessage.LeaseRequest(holder, "", ++this.sequence, Term.NONE, null, version, base,
                    new LinkedHashMap<>(changes), Duration.ofSeconds(1), Duration.ZERO, false), this.now);
        assertThat(contested).isNotNull();
        return contested;
    }

    private void withdraw(MemberId asker, long sequence, long epoch) {
        this.table.withdraw(new VotingMessage.GrantWithdrawal(asker, sequence, Map.of(KEY, epoch)));
    }

    @Test
    void aFullRenewalReleasesAGrantEvenIfALaterRequestForItIsPending() {
        assertThat(grants(ANN, 5)).isTrue();
        renew(ANN, 5);
        assertThat(grants(ANN, 6)).isTrue();
        this.versions.remove(ANN);
        renew(ANN, Map.of());
        assertThat(grants(BOB, 7)).as("the pending request is still reserved").isFalse();
        this.now = this.now.plus(RESERVATION_TIMEOUT);
        renew(ANN, Map.of());
        assertThat(grants(BOB, 7)).isTrue();
    }

    @Test
    void childIsReservedWhileItsHolderKeepsRenewing() {
        assertThat(grants(ANN, 5)).isTrue();
        for (int i = 0; i < 10; i++) {
            assertThat(renew(ANN, 5)).isEmpty();
            this.now = this.now.plus(RESERVATION_TIMEOUT.minusMillis(1));
            assertThat(ask(BOB, BOB, 6).get(KEY)).isEqualTo(new VotingMessage.GrantRejection(5, 2));
        }
        this.now = this.now.plusMillis(1);
        assertThat(grants(BOB, 5)).as("an epoch that is not greater").isFalse();
        assertThat(grants(BOB, 6)).isTrue();
        assertThat(renew(ANN, Map.of())).as("the old holder").containsEntry(KEY, 6L);
    }

    @Test
    void renewalKeepsTheReservationWhileAHigherEpochIsRequested() {
        grants(ANN, 5);
        renew(ANN, 5);
        assertThat(grants(ANN, 6)).isTrue();
        this.now = this.now.plus(RESERVATION_TIMEOUT);
        renew(ANN, Map.of());
        assertThat(grants(BOB, 7)).isFalse();
    }

    @Test
    void transferredChildIsNotConfirmedUnderAnOldEpoch() {
        grants(ANN, 5);
        renew(ANN, 5);
        this.now = this.now.plus(RESERVATION_TIMEOUT);
        grants(BOB, 6);
        renew(BOB, 6);
        assertThat(ask(BOB, ANN, 7)).isEmpty();
        assertThat(renew(ANN, Map.of())).as("while it still reports the old epoch").containsKey(KEY);
        assertThat(renew(ANN, 7)).isEmpty();
    }

    @Test
    void withdrawalRestoresThePreviousGrant() {
        grants(ANN, 5);
        renew(ANN, 5);
        assertThat(ask(ANN, BOB, 6)).isEmpty();
        withdraw(BOB, ++this.sequence, 6);
        assertThat(renew(ANN, 5)).isEmpty();
        assertThat(grants(EVE, 6)).isFalse();
    }

    @Test
    void withdrawalLeavesTheChildFreeIfThePreviousGrantWasReleased() {
        grants(ANN, 5);
        renew(ANN, 5);
        ask(ANN, BOB, 6);
        renew(ANN, 0);
        withdraw(BOB, ++this.sequence, 6);
        assertThat(grants(EVE, 6)).isTrue();
    }

    @Test
    void lateWithdrawalDoesNotUndoALaterRequest() {
        grants(ANN, 5);
        renew(ANN, 5);
        this.now = this.now.plus(RESERVATION_TIMEOUT);
        grants(BOB, 6);
        long first = this.sequence;
        grants(BOB, 6);
        withdraw(BOB, first, 6);
        assertThat(renew(ANN, Map.of())).as("the old holder").containsEntry(KEY, 6L);
        assertThat(grants(EVE, 7)).isFalse();
    }

    @Test
    void requestWithdrawnBeforeItArrivesIsRejected() {
        withdraw(ANN, 7, 5);
        this.sequence = 6;
        assertThat(grants(ANN, 5)).isFalse();
        assertThat(grants(ANN, 5)).isTrue();
    }

    @Test
    void voterThatLostItsStateConfirmsNoEarlierEpoch() {
        this.table.merge(List.of(new VotingMessage.Grant(KEY, 5, ANN, null)), this.now);
        this.table.raiseFloor(8);
        assertThat(renew(ANN, 5)).containsKey(KEY);
        assertThat(ask(ANN, ANN, 8)).containsEntry(KEY, new VotingMessage.GrantRejection(8, 1051));
        assertThat(grants(ANN, 9)).isTrue();
        assertThat(renew(ANN, 9)).isEmpty();
    }

    @Test
    void newVoterAlsoLearnsTheGrantThatAWithdrawalRestores() {
        GrantTable reader = new GrantTable(RESERVATION_TIMEOUT);
        grants(ANN, 5);
        renew(ANN, 5);
        ask(ANN, BOB, 6);
        List<VotingMessage.Grant> read = this.table.all();
        reader.merge(List.of(read.getFirst()), this.now);
        reader.merge(read, this.now);
        reader.withdraw(new VotingMessage.GrantWithdrawal(BOB, 99, Map.of(KEY, 6L)));
        assertThat(reader.all()).containsExactly(new VotingMessage.Grant(KEY, 5, ANN, null));
    }

    @Test
    void onlyReleasedGrantsOfUnknownChildrenArePurged() {
        grants(ANN, 5);
        renew(ANN, 5);
        Instant later = this.now.plusSeconds(1);
        this.table.purge(later, (key) -> false);
        assertThat(this.table.all()).hasSize(1);
        renew(ANN, 0);
        this.table.purge(later, (key) -> true);
        assertThat(this.table.all()).hasSize(1);
        this.table.purge(later, (key) -> false);
        assertThat(this.table.all()).isEmpty();
        assertThat(this.table.holders()).isEmpty();
    }

    @Test
    void requestThatArrivesAfterTheReleaseIsEventuallyPurged() {
        grants(ANN, 5);
        renew(ANN, 5);
        renew(ANN, 0);
        assertThat(grants(ANN, 5)).isTrue();
        this.table.purge(this.now, (key) -> false);
        assertThat(this.table.all()).hasSize(2);
        this.table.purge(this.now.plusSeconds(1), (key) -> false);
        assertThat(this.table.all()).isEmpty();
    }

    private boolean grants(GrantTable voter, MemberId holder, ChildKey key, long epoch) {
        return voter
            .grant(new VotingMessage.GrantRequest(holder, "", ++this.sequence, Term.NONE, null, holder,
                    Map.of(key, epoch)), this.now)
            .isEmpty();
    }

    @Test
    void successorExceedsEveryEpochThatTheHolderOfARangeMayHaveUsed() {
        long last = 5L + EntityRanges.EPOCHS;
        renew(ANN, Map.of(RANGE, 5L));
        this.now = this.now.plus(RESERVATION_TIMEOUT);
        assertThat(grants(this.table, BOB, RANGE, last)).isFalse();
        assertThat(grants(this.table, BOB, RANGE, last + 1)).isTrue();
        assertThat(renew(ANN, Map.of(RANGE, last))).containsOnlyKeys(RANGE);
    }

    @Test
    void newVoterGrantsTheEpochsOfAReleasedRangeOnlyToItsLastHolder() {
        renew(ANN, Map.of(RANGE, 5L));
        renew(ANN, Map.of(RANGE, 0L));
        GrantTable reader = new GrantTable(RESERVATION_TIMEOUT);
        reader.merge(this.table.all(), this.now);
        assertThat(grants(reader, BOB, RANGE, 6)).isFalse();
        assertThat(grants(reader, ANN, RANGE, 6)).isTrue();
    }

}
