package io.processhub.internal.storage.state;

import java.time.Instant;
import java.util.List;
import java.util.UUID;

import io.processhub.internal.storage.state.StateJournal.Admission;
import io.processhub.internal.storage.store.StateEnvelope;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("state")
@Tag("transactions")
@Tag("entities")
class StateJournalTest {

    private static final UUID KEY = new UUID(0, 1);

    private static final Instant NOW = Instant.ofEpochSecond(1000);

    private static final byte[] OLD = { 1 };

    private static final byte[] NEW = { 2 };

    private static final byte[] REPLY = { 3 };

    private final StateJournal journal = new StateJournal(OLD);

    private static Admission retry(StateJournal journal) {
        return admit(journal, KEY, null, 50, true, NOW);
    }

    private Admission.Execute begin() {
        return (Admission.Execute) admit(this.journal, KEY, null, 50, false, NOW);
    }

    private void finish(Admission.Execute call) {
        commit(call, REPLY);
        this.journal.release(call);
    }

    private void commit(Admission.Execute call, byte @Nullable [] reply) {
        this.journal.apply(new Changes(null, null, List.of(),
                new Changes.KeyChange(call.key(), call.receipt().withReply(reply), false), false));
    }

    @Test
    void oneWriteHoldsTheStateTheAlarmAndTheReply() {
        Admission.Execute call = begin();
        this.journal.save(NEW);
        this.journal.setAlarm(NOW);
        finish(call);
        StateJournal successor = new StateJournal(this.journal.takeStaged());
        assertThat(this.journal.takeStaged()).isNull();
        assertThat(successor.state()).isEqualTo(NEW);
        assertThat(successor.alarm()).isEqualTo(NOW);
        assertThat(((Admission.Replay) retry(successor)).reply()).isEqualTo(REPLY);
        assertThat(successor.hasStaged()).as("a replay is confirmed again").isTrue();
    }

    @Test
    void aWriteDuringACallHoldsItsKeyAndTheReplyIsStagedLater() {
        Admission.Execute call = begin();
        assertThat(retry(this.journal)).isInstanceOf(Admission.InProgress.class);
        commit(call, null);
        assertThat(retry(new StateJournal(this.journal.takeStaged()))).isInstanceOf(Admission.Unknown.class);
        finish(call);
        assertThat(retry(new StateJournal(this.journal.takeStaged()))).isInstanceOf(Admission.Replay.class);
    }

    @Test
    void aRetryIsNotExecutedIfItsReceiptMayHaveBeenEvicted() {
        finish(begin());
        finish((Admission.Execute) admit(this.journal, new UUID(0, 2), null, 60, false,
                NOW.plus(StateEnvelope.RETENTION).plusMillis(1)));
        assertThat(retry(this.journal)).isInstanceOf(Admission.Unknown.class);
        assertThat(admit(this.journal, new UUID(0, 3), null, 51, true, NOW)).isInstanceOf(Admission.Execute.class);
        assertThat(admit(this.journal, KEY, null, 50, false, NOW)).isInstanceOf(Admission.Execute.class);
    }

    @Test
    void anExportWritesOnlyWhatTheStoreLacks() {
        assertThat(this.journal.export(OLD)).isNull();
        assertThat(this.journal.export(NEW)).isEqualTo(NEW);
        assertThat(this.journal.export(NEW)).isNull();
    }

    @Test
    void aHandledAlarmIsClearedUnlessTheCallbackSetItAgain() {
        this.journal.setAlarm(NOW);
        assertThat(this.journal.isAlarmDue(NOW.minusNanos(1))).isFalse();
        assertThat(this.journal.isAlarmDue(NOW)).isTrue();
        long before = this.journal.changes();
        this.journal.setAlarm(NOW);
        this.journal.alarmHandled(before);
        assertThat(this.journal.alarm()).isEqualTo(NOW);
        before = this.journal.changes();
        this.journal.save(NEW);
        this.journal.alarmHandled(before);
        assertThat(this.journal.takeStaged()).isEqualTo(NEW);
    }

    @Test
    void aDeletionStagesAnEmptyEntry() {
        finish(begin());
        this.journal.setAlarm(NOW);
        this.journal.delete();
        byte[] staged = this.journal.takeStaged();
        assertThat(staged).isNotNull();
        assertThat(new StateJournal(staged).isEmpty()).isTrue();
        assertThat(retry(new StateJournal(staged))).isInstanceOf(Admission.Execute.class);
    }

    @Test
    void aKeyIsRecognizedAfterItsInterfaceWasRenamedAndByEarlierVersions() {
        UUID identity = new UUID(7, 7);
        Admission.Execute call = (Admission.Execute) admit(this.journal, KEY, identity, 50, false, NOW);
        this.journal.save(NEW);
        finish(call);
        StateJournal successor = new StateJournal(this.journal.takeStaged());
        assertThat(admit(successor, new UUID(9, 9), identity, 50, false, NOW)).isInstanceOf(Admission.Replay.class);
        assertThat(retry(successor)).isInstanceOf(Admission.Replay.class);
        assertThat(admit(successor, KEY, new UUID(8, 8), 50, false, NOW)).as("another user")
            .isInstanceOf(Admission.Execute.class);
    }

    private static Admission admit(StateJournal journal, UUID hash, @Nullable UUID identity, long sentAt, boolean retry,
            Instant now) {
        return journal.admit(new StateJournal.KeyedCall(hash,
                new StateEnvelope.Receipt(sentAt, now.toEpochMilli(), null, identity), retry), null, now);
    }

}
