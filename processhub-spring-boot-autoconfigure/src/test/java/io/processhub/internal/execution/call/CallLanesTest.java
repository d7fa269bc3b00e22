package io.processhub.internal.execution.call;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import io.processhub.ChildPausedException;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubNotRunningException;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.IdempotencyKey;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.execution.mailbox.OutgoingCall;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests how calls are routed, and how returned or unanswered calls are handled. */
@Tag("calls")
class CallLanesTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final MemberId SELF = FixedRoutes.SELF;

    private static final MemberId A = new MemberId("a");

    private static final MemberId B = new MemberId("b");

    private final FixedRoutes routes = new FixedRoutes(
            List.of(new Member(SELF, "n", "self"), new Member(A, "na", "a"), new Member(B, "nb", "b")));

    private final List<CallLane.Batch> sent = new CopyOnWriteArrayList<>();

    private final CallLanes lanes = new CallLanes(this.routes, this.sent::add, 0, Long.MAX_VALUE);

    private CompletableFuture<@Nullable Object> call(String text, Duration timeout) {
        OutgoingCall call = new OutgoingCall(KEY, ChildMethods.RECEIVE,
                IncomingArguments.of(new Object[] { text }, new Type[] { Object.class }, ValueJson.PLAIN, false),
                String.class, Time.nanos() + timeout.toNanos(), Thread::startVirtualThread, Map.of());
        this.lanes.add(call);
        return call.future();
    }

    private CompletableFuture<@Nullable Object> call(String text) {
        return call(text, Duration.ofMinutes(1));
    }

    private void runsOn(MemberId member, long epoch) {
        this.routes.view.apply(row(member, epoch));
    }

    private static ChildRecord row(MemberId member, long epoch) {
        return new ChildRecord(ChildSpec.of("k", "worker", null), epoch, 1, List.of(claim(member, epoch)), 1, 0);
    }

    private static Claim claim(MemberId member, long epoch) {
        return new Claim(member, epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
    }

    private CallLane.Batch last(int count) {
        await().until(() -> {
            this.lanes.sweep();
            return this.sent.size() >= count;
        });
        assertThat(this.sent).hasSize(count);
        return this.sent.getLast();
    }

    private List<Long> numbers(CallLane.Batch batch) {
        return List.copyOf(batch.calls().keySet());
    }

    private Reason failure(CompletableFuture<?> call) {
        await().until(() -> {
            this.lanes.sweep();
            return call.isDone();
        });
        return ((ChildCallException) call.exceptionNow()).reason();
    }

    @Test
    void evenLocalCallsWaitWhileTheMemberRejoins() {
        runsOn(SELF, 1);
        this.routes.rejoining = true;
        assertThat(failure(call("early", Duration.ofMillis(50)))).isEqualTo(Reason.TIMED_OUT);
        CompletableFuture<?> waiting = call("late");
        assertThat(this.sent).isEmpty();
        this.routes.rejoining = false;
        assertThat(numbers(last(1))).hasSize(1);
        assertThat(waiting).isNotDone();
    }

    @Test
    void callsFromBeforeARejoinDoNotDelayLaterOnes() {
        runsOn(A, 1);
        CompletableFuture<?> lost = call("lost");
        CompletableFuture<?> later = call("later");
        assertThat(numbers(last(1))).hasSize(1);
        this.routes.members.set(0, new Member(SELF, "rejoined", "self"));
        assertThat(failure(lost)).isEqualTo(Reason.MEMBER_GONE);
        assertThat(numbers(last(2))).hasSize(1);
        assertThat(later).isNotDone();
    }

    @Test
    void aCallUnderTheNewNodeIdIsNotMistakenForAnEarlierOne() {
        runsOn(A, 1);
        for (int i = 0; i < 2000; i++) {
            this.routes.members.set(0, new Member(SELF, "n" + i, "self"));
            CompletableFuture<?> sweep = CompletableFuture.runAsync(this.lanes::sweep);
            LockSupport.parkNanos(i % 2);
            CompletableFuture<?> call = call("new");
            sweep.join();
            assertThat(call).isNotDone();
            this.lanes.completed(KEY, numbers(this.sent.removeLast()).getFirst(), new CallResult.Shared(""));
        }
    }

    @Test
    void manyLargeCallsDoNotMakeOneHugeBatch() {
        runsOn(A, 1);
        call("first");
        for (int i = 0; i < 4; i++) {
            call("x".repeat(200_000));
        }
        for (int sent = 1; sent <= 3; sent++) {
            CallLane.Batch batch = last(sent);
            assertThat(batch.calls()).hasSize((sent == 1) ? 1 : 2);
            this.lanes.accepted(KEY, batch.number(), true);
            this.lanes.resume(KEY);
        }
    }

    @Test
    void oneBatchIsInFlightAndNextBatchTakesAllQueuedCalls() throws Exception {
        runsOn(A, 1);
        CompletableFuture<@Nullable Object> first = call("1");
        call("2");
        call("3");
        CallLane.Batch batch = last(1);
        assertThat(batch.calls()).hasSize(1);
        this.lanes.accepted(KEY, batch.number(), true);
        this.lanes.resume(KEY);
        assertThat(last(2).calls()).hasSize(2);
        this.lanes.completed(KEY, numbers(batch).getFirst(), new CallResult.Serialized("\"reply\""));
        assertThat(first.get(30, TimeUnit.SECONDS)).isEqualTo("reply");
    }

    @Test
    void responseAcknowledgesWholeBatch() {
        runsOn(A, 1);
        call("1");
        CallLane.Batch first = last(1);
        call("2");
        call("3");
        this.lanes.completed(KEY, numbers(first).getFirst(), new CallResult.Shared("done"));
        CallLane.Batch second = last(2);
        call("4");
        this.lanes.sweep();
        assertThat(this.sent).hasSize(2);
        this.lanes.completed(KEY, numbers(second).getFirst(), new CallResult.Shared("done"));
        assertThat(last(3).calls()).hasSize(1);
    }

    @Test
    void callsGoToNewMemberOnlyAfterOldMemberRespondedToAll() {
        runsOn(A, 1);
        call("1");
        CallLane.Batch batch = last(1);
        this.lanes.accepted(KEY, batch.number(), true);
        runsOn(B, 2);
        call("2");
        this.lanes.sweep();
        assertThat(this.sent).hasSize(1);
        this.lanes.completed(KEY, numbers(batch).getFirst(), new CallResult.Shared("done"));
        assertThat(last(2).target()).isEqualTo(B);
    }

    @Test
    void returnedCallsAreResentInOrderToCurrentHolder() {
        runsOn(A, 1);
        call("1");
        CallLane.Batch batch = last(1);
        this.lanes.accepted(KEY, batch.number(), true);
        call("2");
        CallLane.Batch second = last(2);
        this.lanes.returned(KEY, 0, numbers(batch), null, "it was stopped");
        this.lanes.returned(KEY, second.number(), numbers(second), claim(B, 2), "it does not run here");
        CallLane.Batch third = last(3);
        assertThat(third.target()).isEqualTo(B);
        assertThat(third.round()).isGreaterThan(second.round());
        assertThat(numbers(third)).containsExactly(numbers(batch).getFirst(), numbers(second).getFirst());
    }

    @Test
    void callsInFlightFailWhenMemberIsRemoved() {
        runsOn(A, 1);
        CompletableFuture<@Nullable Object> handed = call("1");
        last(1);
        call("2");
        this.routes.members.removeIf((member) -> member.id().equals(A));
        assertThat(failure(handed)).isEqualTo(Reason.MEMBER_GONE);
        runsOn(B, 2);
        assertThat(last(2).target()).isEqualTo(B);
    }

    @Test
    void unroutableCallFailsWithTimeoutOrNoQuorum() {
        this.routes.view.apply(new ChildRecord(ChildSpec.of("k", "worker", null), 1, 1, List.of(), 1, 0));
        assertThat(failure(call("1", Duration.ofMillis(1)))).isEqualTo(Reason.TIMED_OUT);
        this.routes.quorum = false;
        assertThat(failure(call("2", Duration.ofMillis(1)))).isEqualTo(Reason.NO_QUORUM);
        assertThat(this.sent).isEmpty();
    }

    @Test
    void sentCallIsNotReportedAsNotExecutedWhenQuorumIsLost() {
        runsOn(A, 1);
        CompletableFuture<@Nullable Object> inFlight = call("1", Duration.ZERO);
        CompletableFuture<@Nullable Object> queued = call("2", Duration.ZERO);
        this.routes.quorum = false;
        assertThat(failure(inFlight)).isEqualTo(Reason.TIMED_OUT);
        assertThat(failure(queued)).isEqualTo(Reason.NO_QUORUM);
    }

    @Test
    void rejectedRetryLeavesTheOutcomeUnknown() {
        for (RuntimeException rejection : List.of(new ChildPausedException(KEY), new HubNotRunningException("test"),
                new ChildCallException(KEY, Reason.NOT_SUPPORTED, "older version", null, false, false))) {
            Queue<RuntimeException> failures = new ArrayDeque<>(
                    List.of(new ChildCallException(KEY, Reason.MEMBER_GONE, "down", null, false, false), rejection));
            CallRetries retries = new CallRetries(Time.nanos() + TimeUnit.MINUTES.toNanos(1),
                    (_) -> CompletableFuture.failedFuture(failures.remove()));
            assertThat(failure(retries.start(IdempotencyKey.of("pay", "key", "user")))).isIn(Reason.TIMED_OUT,
                    Reason.MEMBER_GONE);
        }
    }

    @Test
    void childThatAppearsDuringRegistryLookupIsCalled() {
        this.routes.registry.add(new CompletableFuture<>());
        CompletableFuture<@Nullable Object> call = call("1");
        this.lanes.sweep();
        assertThat(call).isNotDone();
        runsOn(A, 1);
        assertThat(last(1).target()).isEqualTo(A);
    }

    /**
     * The call must succeed however late the start reaches the view, even if the view
     * still shows an earlier stop.
     */
    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void aChildThatOnlyTheRegistryKnowsIsCalled(boolean wasStopped) {
        if (wasStopped) {
            this.routes.view.apply(new ChildRecord(ChildSpec.of("k", "worker", null), 1, 1, List.of(), 1, 1));
        }
        this.routes.registry.add(CompletableFuture.failedFuture(new IllegalStateException("busy")));
        this.routes.registry.add(CompletableFuture.completedFuture(row(B, 2)));
        call("1");
        assertThat(last(1).target()).isEqualTo(B);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "#activate", "#merge" })
    void requestsOfALargeMergeAreNotShed(String command) throws InterruptedException {
        long budget = Runtime.getRuntime().maxMemory() / 4;
        CallLanes limited = new CallLanes(this.routes, this.sent::add, 0, budget);
        runsOn(A, 1);
        IncomingArguments none = new IncomingArguments.Serialized("[]", ValueJson.PLAIN);
        // This many waiting threads of an application would exceed the budget.
        for (long i = 0; i < budget / 4000; i++) {
            OutgoingCall call = new OutgoingCall(KEY, command, none, void.class, Time.after(Duration.ofHours(1)),
                    Runnable::run, Map.of());
            Thread.startVirtualThread(() -> limited.add(call)).join();
            assertThat(call.future()).isNotDone();
        }
    }

    @Test
    void childIsUnknownOnlyAfterRegistryLookup() {
        CompletableFuture<@Nullable ChildRecord> answer = new CompletableFuture<>();
        this.routes.registry.add(answer);
        CompletableFuture<@Nullable Object> call = call("1");
        this.lanes.sweep();
        assertThat(call).isNotDone();
        answer.complete(null);
        assertThat(failure(call)).isEqualTo(Reason.UNKNOWN_CHILD);
    }

    @Test
    void failAllFailsPendingAndLaterCalls() {
        HubNotRunningException reason = new HubNotRunningException("test");
        runsOn(A, 1);
        CompletableFuture<@Nullable Object> inFlight = call("0");
        CompletableFuture<@Nullable Object> before = call("1");
        this.lanes.failAll(reason);
        assertThat(failure(inFlight)).isEqualTo(Reason.MEMBER_GONE);
        CompletableFuture<@Nullable Object> after = call("2");
        for (CompletableFuture<?> call : List.of(before, after)) {
            assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> call.get(30, TimeUnit.SECONDS))
                .withCause(reason);
        }
    }

    @Test
    void anEntityIsActivatedAgainIfOnlyAHintNamesAMemberThatIsDown() {
        Queue<Claim> holders = new ArrayDeque<>(List.of(claim(new MemberId("down"), 1), claim(B, 2)));
        CallLanes entityLanes = new CallLanes(new FixedRoutes(this.routes.members) {

            @Override
            public CompletableFuture<@Nullable Claim> activate(ChildKey entity) {
                return CompletableFuture.completedFuture(holders.poll());
            }

        }, this.sent::add, 0, Long.MAX_VALUE);
        entityLanes.add(new OutgoingCall(EntityKeys.of("wallet", "42"), ChildMethods.RECEIVE,
                IncomingArguments.of(new Object[] { "1" }, new Type[] { Object.class }, ValueJson.PLAIN, false),
                String.class, Time.nanos() + TimeUnit.MINUTES.toNanos(1), Thread::startVirtualThread, Map.of()));
        await().until(() -> {
            entityLanes.sweep();
            return !this.sent.isEmpty();
        });
        assertThat(this.sent.getFirst().target()).isEqualTo(B);
    }

}
