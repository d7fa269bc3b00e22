package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.hazelcast.bridge.Receipts;
import io.processhub.internal.support.time.Time;
import io.processhub.support.FrozenTime;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@Tag("calls")
class DeliveryQueuesTest {

    private final List<Sent> sent = new CopyOnWriteArrayList<>();

    private final List<Parcel> oneWay = new CopyOnWriteArrayList<>();

    private final Receipts receipts = new Receipts();

    private boolean sameVersion;

    private final DeliveryQueues queues = DeliveryQueues.to("node", new DeliveryQueues.Carrier() {

        @Override
        public CompletableFuture<?> deliver(boolean urgent, List<Parcel> parcels) {
            Sent delivery = new Sent(urgent, List.copyOf(parcels), new CompletableFuture<>());
            DeliveryQueuesTest.this.sent.add(delivery);
            return delivery.confirmation;
        }

        @Override
        public void sendOneWay(Parcel parcel) {
            DeliveryQueuesTest.this.oneWay.add(parcel);
        }

        @Override
        public boolean repeats() {
            return DeliveryQueuesTest.this.sameVersion;
        }

        @Override
        public Receipts receipts() {
            return DeliveryQueuesTest.this.receipts;
        }

    });

    private record Sent(boolean urgent, List<Parcel> parcels, CompletableFuture<Boolean> confirmation) {

        boolean carries(Message message) {
            return this.parcels.stream().anyMatch((parcel) -> parcel.message() == message);
        }

    }

    @Test
    void voteDoesNotWaitForRegistryMessages() {
        Message rows = rows(1);
        Message vote = vote(1);
        List.of(rows, rows(2), vote).forEach(this::send);
        assertThat(this.sent).hasSize(2);
        assertThat(this.sent.getFirst().carries(rows)).isTrue();
        assertThat(this.sent.getLast().carries(vote)).isTrue();
        assertThat(this.sent).extracting(Sent::urgent).containsExactly(false, true);
    }

    @Test
    void messagesQueuedDuringDeliveryAreBatchedInOrder() {
        List<Message> messages = List.of(rows(1), rows(2), rows(3));
        messages.forEach(this::send);
        assertThat(this.sent).hasSize(1);
        this.sent.getFirst().confirmation.complete(true);
        assertThat(this.sent).hasSize(2);
        List<Parcel> second = this.sent.getLast().parcels;
        assertThat(second).hasSize(2);
        assertThat(second.getFirst().message()).isSameAs(messages.get(1));
        assertThat(second.getLast().message()).isSameAs(messages.get(2));
    }

    @Test
    void unacknowledgedDeliveryBlocksQueueOnlyUntilTimeout() {
        List<Message> votes = List.of(vote(1), vote(2), vote(3));
        send(votes.getFirst());
        this.queues.send(votes.stream().skip(1).map(Parcel::new).toList());
        await().untilAsserted(() -> assertThat(this.sent).hasSize(2));
        assertThat(this.sent.getFirst().confirmation).isCompletedExceptionally();
        assertThat(this.sent.getLast().carries(votes.get(2))).isTrue();
    }

    @Test
    void deliveryGetsFullTimeoutWhenTimerWasSetForEarlierOne() {
        Duration timeout = Duration.ofMillis(100);
        DeliveryTimer timer = new DeliveryTimer(timeout);
        for (int round = 0; round < 3; round++) {
            timer.watch(CompletableFuture.completedFuture(true));
            long half = Time.nanos() + timeout.toNanos() / 2;
            await().pollInterval(Duration.ofMillis(5)).until(() -> Time.nanos() - half >= 0);
            CompletableFuture<Boolean> lost = new CompletableFuture<>();
            long began = Time.nanos();
            CompletableFuture<Long> waited = lost.handle((_, _) -> Time.nanos() - began);
            timer.watch(lost);
            assertThat(waited).succeedsWithin(TestApplications.LONG).matches((nanos) -> nanos >= timeout.toNanos());
            assertThat(lost.exceptionNow()).isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void onlyAnOccasionalLeaseRequestIsNotAcknowledged() {
        this.sameVersion = true;
        Message request = new VotingMessage.LeaseRequest(new MemberId("member"), "node", 1, Term.NONE, null, 0, 0,
                Map.of(), Duration.ofSeconds(1), Duration.ZERO, false);
        try (FrozenTime _ = new FrozenTime()) {
            send(request);
            this.sent.forEach((delivery) -> delivery.confirmation.complete(true));
            this.sent.clear();
            Time.advance(Duration.ofMillis(700));
            send(request);
            assertThat(this.oneWay).hasSize(1);
            send(request);
            assertThat(this.oneWay).hasSize(1);
            assertThat(this.sent).singleElement().matches((delivery) -> delivery.carries(request));
        }
    }

    @Test
    void deliverySizeIsLimited() {
        List<Message> large = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            large.add(new Message.Goodbye(new MemberId("x".repeat(100_000))));
        }
        large.forEach(this::send);
        this.sent.getFirst().confirmation.complete(true);
        assertThat(this.sent.getLast().parcels).hasSize(3);
    }

    @Test
    void unserializableMessageDoesNotBlockOthers() {
        Claim claim = new Claim(new MemberId("a"), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        ChildSpec unwritten = ChildSpec.of("k", "worker", new Object());
        send(new Message.Records(List.of(new ChildRecord(unwritten, 1, 1, List.of(claim), 1, 0))));
        assertThat(this.sent).isEmpty();
        Message next = rows(1);
        send(next);
        assertThat(this.sent).singleElement().matches((delivery) -> delivery.carries(next));
    }

    @Test
    void confirmedCallsNeedNoAcknowledgment() {
        connect(Long.MAX_VALUE, true);
        List.of(call(1), call(2), rows(3)).forEach(this::send);
        assertThat(this.oneWay).extracting(Parcel::message).containsExactly(call(1), call(2));
        assertThat(this.sent.getFirst().parcels).extracting(Parcel::message).containsExactly(rows(3));
    }

    @Test
    void unconfirmedCallIsRepeatedBeforeTheNextMessage() {
        connect(1, true);
        List.of(call(1), call(2)).forEach(this::send);
        await().until(() -> !this.sent.isEmpty());
        assertThat(this.oneWay).containsExactly(this.sent.getFirst().parcels.getFirst());
    }

    @Test
    void queueIsNotIdleUntilAnUnconfirmedCallIsAcknowledged() {
        connect(1, true);
        send(call(1));
        assertThat(this.queues.others().isIdle()).isFalse();
        await().until(() -> !this.sent.isEmpty());
        assertThat(this.sent.getFirst().parcels).isEqualTo(this.oneWay);
        this.sent.getFirst().confirmation.complete(true);
        await().until(this.queues.others()::isIdle);
    }

    @Test
    void absentHubReceivesNothingOneWay() {
        connect(1, false);
        send(call(1));
        assertThat(this.oneWay).isEmpty();
        assertThat(this.sent.getFirst().parcels).extracting(Parcel::number).containsExactly(0L);
    }

    private void connect(long receipt, boolean runsHub) {
        this.receipts.confirm(receipt);
        send(rows(0));
        this.sent.removeFirst().confirmation.complete(runsHub);
    }

    private static Message call(int number) {
        return new CallMessage.Taken(new ChildKey("child"), number);
    }

    private void send(Message message) {
        this.queues.send(List.of(new Parcel(message)));
    }

    private static Message rows(int number) {
        return new Message.StartResponse(number, Map.of(), List.of());
    }

    private static Message vote(int sequence) {
        return new VotingMessage.GrantWithdrawal(new MemberId("member"), sequence, Map.of());
    }

}
