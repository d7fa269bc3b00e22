package io.processhub.internal.feature.message;

import java.time.Instant;
import java.util.List;

import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.internal.feature.message.MessageWait.Cause;
import io.processhub.internal.feature.message.MessageWait.ReceiverState;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("messages")
@Tag("actuator")
class MessageWaitTest {

    private static final long NOW = 1000;

    private final StoredMessage due = message("due", "sender", 0, 0, null);

    private static StoredMessage message(String id, String sender, long dueAt, long retryAt, @Nullable String error) {
        return new StoredMessage(id, id, sender, new StoredMessage.Invocation("child", "work()", "[]"), null, "{}", 1,
                dueAt, StoredMessage.Status.PENDING, 0, error, Lane.NONE, retryAt, null);
    }

    private static MessageWait explain(StoredMessage message, StoredMessage... front) {
        return MessageWait.of(message, new Given(null, null, List.of(front), ReceiverState.FREE, null), NOW);
    }

    @Test
    void onlyAMessageOfTheSameSenderIsInTheWay() {
        assertThat(explain(this.due, message("first", "other", 0, 2000, null), this.due).cause())
            .isEqualTo(Cause.READY);
        assertThat(explain(this.due, message("first", "sender", 0, 0, null), this.due).blockedBy()).isEqualTo("first");
        assertThat(explain(this.due, this.due, message("later", "sender", 0, 2000, null)))
            .isEqualTo(new MessageWait(Cause.EARLIER_MESSAGE, Instant.ofEpochMilli(2000), "later", null, null, false));
    }

    @Test
    void aMessageThatHasLeftItsInboxIsNotClaimedToBeReady() {
        assertThat(explain(this.due, message("first", "other", 0, 0, null)).cause()).isEqualTo(Cause.ENDED);
    }

    @ParameterizedTest
    @CsvSource({ "FREE,LIMIT", "BUSY,RECEIVER", "PAUSED,RECEIVER", "NOT_RUNNING,RECEIVER", "UNDEFINED_TYPE,RELEASE",
            "UNKNOWN,UNKNOWN" })
    void aLimitIsTheCauseOnlyIfTheReceiverIsFree(ReceiverState receiver, Cause expected) {
        assertThat(MessageWait.of(this.due, new Given(null, null, List.of(this.due), receiver, "partner"), NOW).cause())
            .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({ "0,0,500,READY", "0,0,1500,PAUSE", "0,2000,1500,RETRY", "0,2000,2500,PAUSE", "2000,0,1500,TIME",
            "2000,0,2500,PAUSE" })
    void theLatestOfAPauseADelayAndARetryIsTheCause(long dueAt, long retryAt, long until, Cause expected) {
        StoredMessage message = message("id", "sender", dueAt, retryAt, null);
        MessagePause pause = new MessagePause(MessageSelector.ofType("mail"), "test", Instant.EPOCH,
                Instant.ofEpochMilli(until));
        assertThat(MessageWait.of(message, new Given(null, pause, List.of(message), ReceiverState.FREE, null), NOW)
            .cause()).isEqualTo(expected);
    }

    @Test
    void aNoteExpiresWhenAnEarlierVersionStoresAnotherError() {
        AttemptNote note = new AttemptNote(Cause.RELEASE, "text");
        StoredMessage failed = message("id", "sender", 0, 2000, "current");
        assertThat(explain(failed.withNote(note.encode(0, 2000))).cause()).isEqualTo(Cause.RELEASE);
        assertThat(explain(failed.withNote(note.encode(0, 500))).cause()).isEqualTo(Cause.RETRY);
    }

    private record Given(@Nullable String running, @Nullable MessagePause pause, List<StoredMessage> front,
            ReceiverState receiver, @Nullable String occupiedLimit) implements MessageWait.Facts {

        @Override
        public boolean isBeingErased() {
            return false;
        }

    }

}
