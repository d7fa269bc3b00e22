package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.MessageReceiver;
import io.processhub.Role;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.execution.call.IncomingCalls;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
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

/** Tests how the receiving member handles calls, whether or not it runs the child. */
@Tag("calls")
class ChildMailboxTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final MemberId SELF = new MemberId("self");

    private static final MemberId CALLER = new MemberId("caller");

    private final RecordingReplies replies = new RecordingReplies();

    private final RegistryView view = new RegistryView();

    private final Queue<Object> received = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean active = new AtomicBoolean(true);

    private @Nullable ChildMailbox here;

    private final IncomingCalls incomingCalls = new IncomingCalls(SELF, this.view::get, (key, standingBy) -> {
        this.duringLookup.run();
        return this.here;
    }, (_, _) -> new CompletableFuture<>(), ValueJson.PLAIN);

    /** Runs while a call looks up its child's mailbox. */
    private Runnable duringLookup = () -> {
    };

    private final MessageReceiver<Object> bean = new Receiver();

    private final CountDownLatch release = new CountDownLatch(1);

    /** Records all messages, and blocks on the message {@code block}. */
    private final class Receiver implements MessageReceiver<Object> {

        @Override
        public @Nullable Object receive(Object message) throws Exception {
            ChildMailboxTest.this.received.add(message);
            if (message.equals("block")) {
                ChildMailboxTest.this.release.await();
            }
            return null;
        }

    }

    /** Records the replies sent to the caller. */
    private static final class RecordingReplies implements CallReplies {

        private final Queue<String> all = new ConcurrentLinkedQueue<>();

        @Override
        public void accepted(ChildKey key, long batch, boolean inTurn) {
            this.all.add("taken " + batch);
        }

        @Override
        public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
            this.all.add("returned " + batch + " " + numbers + ((holder != null) ? " " + holder.member() : ""));
        }

        @Override
        public void completed(ChildKey key, long number, CallResult outcome) {
            this.all.add("answered " + number
                    + ((outcome instanceof CallResult.Failed failed) ? " " + failed.failure().reason() : ""));
        }

    }

    private ChildMailbox open() {
        this.here = TestStates.mailbox(KEY, this.active::get, this.incomingCalls::returnCalls, (call) -> null);
        return this.here;
    }

    private void call(long batch, long round, Object... messages) {
        List<IncomingCall> calls = new ArrayList<>();
        for (int i = 0; i < messages.length; i++) {
            calls.add(new IncomingCall(
                    CALLER, KEY, batch * 10 + i, round, ChildMethods.RECEIVE, IncomingArguments
                        .of(new Object[] { messages[i] }, new Type[] { Object.class }, ValueJson.PLAIN, true),
                    Time.nanos() + 60_000_000_000L, this.replies, Map.of()));
        }
        this.incomingCalls.receive(CALLER, KEY, batch, round, calls, this.replies);
    }

    private void awaitReplies(String... expected) {
        await().untilAsserted(() -> assertThat(this.replies.all).containsExactlyInAnyOrder(expected));
    }

    @Test
    void callsWaitUntilTheBeanIsBuiltAndRunInTheirOrder() {
        ChildMailbox mailbox = open();
        call(1, 1, "a", "b");
        call(2, 1, "c");
        assertThat(this.received).isEmpty();
        mailbox.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        awaitReplies("taken 1", "taken 2", "answered 10", "answered 11", "answered 20");
        assertThat(this.received).containsExactly("a", "b", "c");
    }

    @Test
    void noCallIsExecutedAfterLeaseExpired() {
        ChildMailbox mailbox = open();
        mailbox.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        this.active.set(false);
        call(1, 1, "a", "b");
        awaitReplies("taken 1", "returned 0 [10, 11]");
        call(2, 2, "c");
        awaitReplies("taken 1", "returned 0 [10, 11]", "returned 2 [20]");
        assertThat(this.received).isEmpty();
    }

    @Test
    void closeReturnsQueuedCallsAndEndWaitsForRunningCall() throws Exception {
        ChildMailbox mailbox = open();
        mailbox.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        call(1, 1, "block", "b");
        await().until(() -> this.received.contains("block"));
        mailbox.close();
        awaitReplies("taken 1", "returned 0 [11]");
        Thread end = Thread.startVirtualThread(() -> mailbox.end(Duration.ofMinutes(1)));
        assertThat(end.join(Duration.ofMillis(50))).isFalse();
        this.release.countDown();
        assertThat(end.join(Duration.ofSeconds(30))).isTrue();
        awaitReplies("taken 1", "returned 0 [11]", "answered 10");
        assertThat(this.received).containsExactly("block");
    }

    @Test
    void callStillRunningAfterGracePeriodIsInterruptedAndFails() throws Exception {
        ChildMailbox mailbox = open();
        mailbox.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        call(1, 1, "block");
        await().until(() -> this.received.contains("block"));
        mailbox.end(Duration.ofMillis(1));
        awaitReplies("taken 1", "answered 10 " + Reason.CHILD_STOPPED);
    }

    @Test
    void callsInFlightDoNotOvertakeReturnedCalls() {
        ChildMailbox first = open();
        call(1, 1, "a");
        first.close();
        awaitReplies("taken 1", "returned 0 [10]");
        ChildMailbox second = open();
        second.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        call(2, 1, "b");
        awaitReplies("taken 1", "returned 0 [10]", "returned 2 [20]");
        call(3, 2, "a", "b");
        awaitReplies("taken 1", "returned 0 [10]", "returned 2 [20]", "taken 3", "answered 30", "answered 31");
        assertThat(this.received).containsExactly("a", "b");
    }

    @Test
    void callDoesNotOvertakeCallsReturnedDuringMailboxLookup() {
        ChildMailbox first = open();
        call(1, 1, "a");
        this.duringLookup = () -> {
            first.close();
            open().open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        };
        call(2, 1, "b");
        awaitReplies("taken 1", "returned 0 [10]", "returned 2 [20]");
        assertThat(this.received).isEmpty();
    }

    @Test
    void callsFailWhenQueueIsFull() {
        open();
        call(1, 1, Collections.nCopies(CallQueue.MAX_CALLS, "a").toArray());
        call(20_000, 1, "b", "c");
        awaitReplies("taken 1", "taken 20000", "answered 200000 " + Reason.OVERLOADED,
                "answered 200001 " + Reason.OVERLOADED);
    }

    @Test
    void callToWrongMemberIsReturnedWithCurrentHolder() {
        Claim claim = new Claim(new MemberId("other"), 7, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        this.view.apply(new ChildRecord(ChildSpec.of("k", "worker", null), 7, 1, List.of(claim), 1, 0));
        call(1, 1, "a");
        awaitReplies("returned 1 [10] other");
    }

    @Test
    void expiredCallIsNotExecuted() {
        ChildMailbox mailbox = open();
        this.incomingCalls.receive(CALLER, KEY, 1, 1,
                List.of(new IncomingCall(
                        CALLER, KEY, 1, 1, ChildMethods.RECEIVE, IncomingArguments.of(new Object[] { "late" },
                                new Type[] { Object.class }, ValueJson.PLAIN, true),
                        Time.nanos() - 1, this.replies, Map.of())),
                this.replies);
        mailbox.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        call(2, 1, "b");
        awaitReplies("taken 1", "taken 2", "answered 20");
        assertThat(this.received).containsExactly("b");
    }

    @Test
    void deadlockProbeDoesNotSearchTheQueue() {
        ChildMailbox mailbox = open();
        AtomicInteger lookups = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            Map<String, String> context = Map.of(DeadlockProbe.CALL_ID, "id" + i);
            mailbox.offer(List.of(incoming(ChildMethods.RECEIVE, new AbstractMap<>() {
                @Override
                public Set<Entry<String, String>> entrySet() {
                    lookups.incrementAndGet();
                    return context.entrySet();
                }
            })));
        }
        assertThat(lookups).hasPositiveValue();
        lookups.set(0);
        mailbox.control(incoming(DeadlockProbe.PROBE, DeadlockProbe.NONE.then("id99", "k").write()));
        assertThat(lookups).hasValue(0);
    }

    private IncomingCall incoming(String method, Map<String, String> context) {
        return new IncomingCall(CALLER, KEY, 1, 1, method,
                IncomingArguments.of(new Object[] { "a" }, new Type[] { Object.class }, ValueJson.PLAIN, true),
                Time.after(Duration.ofMinutes(1)), this.replies, context);
    }

    @Test
    void slowCallsFromOtherChildrenDoNotPreventAMove() {
        RunningWork work = new MemberWork(new ExecutionMonitor(ExecutionSettings.DEFAULT), Duration.ofMinutes(10))
            .track("test");
        IncomingCall call = incoming(ChildMethods.RECEIVE, Map.of(DeadlockProbe.CALL_ID, "id"));
        ChildMailbox mailbox = open();
        Map<Integer, RunningWork.Piece> endingAt = new HashMap<>();
        AtomicBoolean ended = new AtomicBoolean();
        // Each call takes five steps, and another one arrives in each step.
        for (int step = 0; step < 50 && !ended.get(); step++) {
            Optional.ofNullable(endingAt.remove(step)).ifPresent(RunningWork.Piece::end);
            endingAt.put(step + 5, work.tryBegin(call, mailbox));
            if (step == 6) {
                work.await(() -> ended.set(true));
            }
            Time.advance(Duration.ofMillis(300));
        }
        assertThat(ended).isTrue();
    }

    @Test
    void oneSlowStartDoesNotShortenTheWaitOfATypeThatSignalsReadiness() throws InterruptedException {
        ChildMethods methods = ChildMethods.of(ResolvableType.forInstance(this.bean));
        new CallStartLatch(methods).signalReady();
        CallStartLatch slow = new CallStartLatch(methods);
        Time.advance(Duration.ofSeconds(1));
        slow.await();
        assertThat(methods.isSilent()).isFalse();
    }

}
