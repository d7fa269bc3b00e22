package io.processhub.internal.member.hub;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.MessageReceiver;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.storage.state.TestStates;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests mailbox threads that terminate unexpectedly. */
@Tag("calls")
class MailboxThreadsTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final MemberId CALLER = new MemberId("caller");

    private final Queue<Long> answered = new ConcurrentLinkedQueue<>();

    private final CallReplies replies = new CallReplies() {

        @Override
        public void accepted(ChildKey key, long batch, boolean inTurn) {
        }

        @Override
        public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        }

        @Override
        public void completed(ChildKey key, long number, CallResult outcome) {
            MailboxThreadsTest.this.answered.add(number);
        }

    };

    private IncomingCall call(long number) {
        return new IncomingCall(CALLER, KEY, number, 1, ChildMethods.RECEIVE,
                IncomingArguments.of(new Object[] { "hello" }, new Type[] { Object.class }, ValueJson.PLAIN, true),
                Time.nanos() + 60_000_000_000L, this.replies, Map.of());
    }

    @Test
    void laterCallsAreExecutedAfterMailboxThreadDies() {
        AtomicBoolean scarce = new AtomicBoolean(true);
        ChildMailbox mailbox = TestStates.mailbox(KEY, () -> true, (calls) -> {
        }, (call) -> {
            if (scarce.getAndSet(false)) {
                throw new IllegalStateException("for the first call");
            }
            return null;
        });
        MessageReceiver<Object> bean = (message) -> null;
        mailbox.open(bean, ChildMethods.of(ResolvableType.forInstance(bean)));
        assertThat(mailbox.offer(List.of(call(1), call(2)))).isTrue();
        await().until(() -> this.answered.contains(2L));
        assertThat(mailbox.offer(List.of(call(3)))).isTrue();
        await().until(() -> this.answered.contains(3L));
    }

}
