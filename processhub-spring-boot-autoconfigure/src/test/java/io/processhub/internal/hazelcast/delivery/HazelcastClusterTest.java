package io.processhub.internal.hazelcast.delivery;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.version.MemberVersion;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.hazelcast.bridge.Delivery;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.RecordingClusterListener;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@Tag("calls")
@Tag("extended")
class HazelcastClusterTest {

    @AutoClose
    private final HazelcastMembers members = new HazelcastMembers(2);

    @Test
    void listenerImmediatelyReceivesNodesOldestFirst() {
        RecordingClusterListener listener = open(this.members.get(1), "hub");
        assertThat(listener.self()).isEqualTo(id(this.members.get(1)));
        assertThat(listener.nodes()).containsExactly(id(this.members.get(0)), id(this.members.get(1)));
    }

    @Test
    void joiningNodesAreAppendedAndDepartedNodesRemoved() {
        RecordingClusterListener listener = open(this.members.get(1), "hub");
        HazelcastInstance third = this.members.start();
        await().untilAsserted(() -> assertThat(listener.nodes()).last().isEqualTo(id(third)));
        assertThat(listener.nodes()).hasSize(3);
        this.members.get(0).getLifecycleService().terminate();
        await().untilAsserted(() -> assertThat(listener.nodes()).containsExactly(id(this.members.get(1)), id(third)));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void differentHazelcastVersionJoinsAndIsLogged(CapturedOutput output) {
        RecordingClusterListener listener = open(this.members.get(0), "hub");
        MemberVersion here = this.members.get(0).getCluster().getLocalMember().getVersion();
        MemberVersion later = MemberVersion.of(here.getMajor(), here.getMinor(), here.getPatch() + 1);
        System.setProperty(BuildInfoProvider.HAZELCAST_INTERNAL_OVERRIDE_VERSION, later.toString());
        try {
            this.members.start();
        }
        finally {
            System.clearProperty(BuildInfoProvider.HAZELCAST_INTERNAL_OVERRIDE_VERSION);
        }
        await().until(() -> listener.nodes().size() == 3);
        assertThat(output)
            .containsOnlyOnce("Members run different versions of Hazelcast: [" + here + ", " + later + "]");
    }

    @Test
    void messagesOfOneSenderArriveInTheirOrder() {
        RecordingClusterListener listener = open(this.members.get(1), "hub");
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        int count = 20_000;
        for (int i = 0; i < count; i++) {
            sender.send(id(this.members.get(1)), numberedMessage(i));
        }
        await().until(() -> listener.messages.size() == count);
        for (int i = 0; i < count; i++) {
            assertThat(listener.messages.get(i)).isEqualTo(numberedMessage(i));
        }
    }

    @Test
    void aVoteArrivesWhileTheReceiverIsBusyWithSomethingElse() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        RecordingClusterListener listener = new RecordingClusterListener() {

            @Override
            public void received(Message message) {
                if (!(message instanceof VotingMessage)) {
                    release.join();
                }
                super.received(message);
            }

        };
        new HazelcastCluster(this.members.get(1), "hub").open(listener);
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        Message vote = new VotingMessage.GrantWithdrawal(new MemberId("member"), 1, Map.of());
        sender.send(id(this.members.get(1)), numberedMessage(1));
        sender.send(id(this.members.get(1)), vote);
        await().untilAsserted(() -> assertThat(listener.messages).containsExactly(vote));
        release.complete(true);
        await().untilAsserted(() -> assertThat(listener.messages).containsExactly(vote, numberedMessage(1)));
    }

    @Test
    void messagesToThisNodeArriveToo() {
        HazelcastInstance member = this.members.get(0);
        RecordingClusterListener listener = new RecordingClusterListener();
        HazelcastCluster cluster = new HazelcastCluster(member, "hub");
        cluster.open(listener);
        cluster.send(id(member), numberedMessage(1));
        assertThat(listener.messages).containsExactly(numberedMessage(1));
    }

    @Test
    void aLargeMessageArrivesWhole() {
        RecordingClusterListener listener = open(this.members.get(1), "hub");
        List<ChildSpec> specs = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            specs.add(ChildSpec.of("child-" + i, "type", null).metadata("tenant", "acme"));
        }
        Message message = new Message.StartChildren("node", 1, specs, 0, false, false, 0, 0);
        new HazelcastCluster(this.members.get(0), "hub").send(id(this.members.get(1)), message);
        await().untilAsserted(() -> assertThat(listener.messages).containsExactly(message));
    }

    @Test
    void messagesToDepartedNodeAreDropped() {
        HazelcastInstance gone = this.members.get(1);
        String node = id(gone);
        RecordingClusterListener listener = open(this.members.get(0), "hub");
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        sender.send(node, numberedMessage(1));
        gone.getLifecycleService().terminate();
        sender.send(node, numberedMessage(2));
        await().until(() -> listener.nodes().size() == 1);
        sender.send(node, numberedMessage(3));
        sender.send("no node at all", numberedMessage(4));
        assertThat(listener.messages).isEmpty();
    }

    @Test
    void unacknowledgedMessageIsNotDeliveredToNewNodeAtSameAddress() throws Exception {
        HazelcastInstance old = this.members.get(1);
        CompletableFuture<Message> taken = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        new HazelcastCluster(old, "hub").open(new RecordingClusterListener() {

            @Override
            public void received(Message message) {
                taken.complete(message);
                release.join();
            }

        });
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        sender.send(id(old), numberedMessage(1));
        assertThat(taken.get(30, TimeUnit.SECONDS)).isEqualTo(numberedMessage(1));
        InetSocketAddress address = old.getCluster().getLocalMember().getSocketAddress();
        old.getLifecycleService().terminate();
        RecordingClusterListener listener = new RecordingClusterListener();
        this.members.addListenerBeforeJoin(Delivery.address("hub"), listener);
        HazelcastInstance successor = this.members.start();
        assertThat(successor.getCluster().getLocalMember().getSocketAddress()).isEqualTo(address);
        await().until(sender::isIdle);
        sender.send(id(successor), numberedMessage(2));
        await().untilAsserted(() -> assertThat(listener.messages).last().isEqualTo(numberedMessage(2)));
        release.complete(true);
        assertThat(listener.messages).hasSize(1);
    }

    @Test
    void messagesToAHubThatDoesNotRunThereAreDroppedAndLaterOnesArrive() {
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        sender.send(id(this.members.get(1)), numberedMessage(1));
        RecordingClusterListener other = open(this.members.get(1), "other hub");
        new HazelcastCluster(this.members.get(0), "other hub").send(id(this.members.get(1)), numberedMessage(2));
        await().untilAsserted(() -> assertThat(other.messages).containsExactly(numberedMessage(2)));
        RecordingClusterListener listener = open(this.members.get(1), "hub");
        sender.send(id(this.members.get(1)), numberedMessage(3));
        await().untilAsserted(() -> assertThat(listener.messages).last().isEqualTo(numberedMessage(3)));
    }

    @Test
    void senderIsNotifiedOfUndeliverableMessage() {
        RecordingClusterListener listener = open(this.members.get(0), "hub");
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        sender.send(id(this.members.get(1)), numberedMessage(1));
        await().untilAsserted(() -> assertThat(listener.undelivered).containsExactly(numberedMessage(1)));
        assertThat(listener.absent).containsExactly(id(this.members.get(1)));
        sender.send("no node at all", numberedMessage(2));
        assertThat(listener.undelivered).containsExactly(numberedMessage(1), numberedMessage(2));
        assertThat(listener.absent).hasSize(1);
    }

    @Test
    void callsAndRepliesArriveOnceAndInOrder() throws InterruptedException {
        Semaphore window = new Semaphore(3);
        RecordingClusterListener caller = new RecordingClusterListener() {

            @Override
            public void received(Message message) {
                super.received(message);
                window.release();
            }

        };
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        sender.open(caller);
        HazelcastCluster receiver = new HazelcastCluster(this.members.get(1), "hub");
        receiver.open(new RecordingClusterListener() {

            @Override
            public void received(Message message) {
                receiver.send(caller.self(), message);
            }

        });
        List<Message> calls = IntStream.range(0, 5000).mapToObj(HazelcastClusterTest::call).toList();
        for (Message call : calls) {
            window.acquire();
            sender.send(id(this.members.get(1)), call);
        }
        await().until(() -> sender.isIdle() && receiver.isIdle() && caller.messages.size() >= calls.size());
        assertThat(caller.messages).isEqualTo(calls);
        assertThat(MemberNode.of(this.members.get(1)).receipts("hub", UUID.fromString(caller.self())).receipt())
            .isGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void oneWayCallIsUndeliveredOnlyIfTheHubStoppedBeforeIt(boolean stopsBefore) {
        RecordingClusterListener caller = open(this.members.get(0), "hub");
        HazelcastCluster sender = new HazelcastCluster(this.members.get(0), "hub");
        HazelcastCluster receiver = new HazelcastCluster(this.members.get(1), "hub");
        RecordingClusterListener callee = new RecordingClusterListener() {

            @Override
            public void received(Message message) {
                super.received(message);
                if (stopsBefore || message instanceof CallMessage) {
                    receiver.close();
                }
            }

        };
        receiver.open(callee);
        receiver.send(caller.self(), numberedMessage(0));
        sender.send(callee.self(), numberedMessage(0));
        await().until(() -> sender.isIdle() && receiver.isIdle());
        sender.send(callee.self(), call(1));
        await().until(sender::isIdle);
        sender.send(callee.self(), call(2));
        await().untilAsserted(() -> assertThat(caller.undelivered)
            .containsExactlyInAnyOrderElementsOf(stopsBefore ? List.of(call(1), call(2)) : List.of(call(2))));
        assertThat(callee.messages).hasSize(stopsBefore ? 1 : 2);
    }

    @Test
    void hubIdCanBeOpenedOnlyOncePerInstance() {
        open(this.members.get(0), "hub");
        assertThatIllegalStateException().isThrownBy(() -> open(this.members.get(0), "hub"))
            .withMessageContaining("hub-id: 'hub'");
        open(this.members.get(0), "other hub");
    }

    @Test
    void closedClusterNotifiesNoListener() {
        RecordingClusterListener listener = new RecordingClusterListener();
        HazelcastCluster cluster = new HazelcastCluster(this.members.get(0), "hub");
        cluster.open(listener);
        cluster.close();
        HazelcastCluster sender = new HazelcastCluster(this.members.get(1), "hub");
        sender.send(id(this.members.get(0)), numberedMessage(1));
        RecordingClusterListener next = open(this.members.get(0), "hub");
        sender.send(id(this.members.get(0)), numberedMessage(2));
        await().untilAsserted(() -> assertThat(next.messages).last().isEqualTo(numberedMessage(2)));
        this.members.get(0).getLifecycleService().terminate();
        cluster.close();
        assertThat(listener.messages).isEmpty();
        assertThat(listener.ends).isEmpty();
    }

    @Test
    void instanceShutdownIsReportedOnce() {
        RecordingClusterListener listener = open(this.members.get(0), "hub");
        this.members.get(0).getLifecycleService().terminate();
        assertThat(listener.ends).containsExactly("Hazelcast has shut down");
    }

    @Test
    void failedMergeIsReportedAsShutdown() {
        RecordingClusterListener listener = open(this.members.get(0), "hub");
        ((HazelcastInstanceProxy) this.members.get(0)).getOriginal()
            .getLifecycleService()
            .fireLifecycleEvent(LifecycleEvent.LifecycleState.MERGE_FAILED);
        await().untilAsserted(() -> assertThat(listener.ends)
            .containsExactly("Hazelcast could not merge with the rest of the cluster after a network partition"));
    }

    private static RecordingClusterListener open(HazelcastInstance member, String hubId) {
        RecordingClusterListener listener = new RecordingClusterListener();
        new HazelcastCluster(member, hubId).open(listener);
        return listener;
    }

    private static Message call(int number) {
        return new CallMessage.Taken(new ChildKey("child"), number);
    }

    private static Message numberedMessage(int number) {
        return (number % 2 == 0) ? new Message.StartResponse(number, Map.of(), List.of())
                : new Message.Goodbye(new MemberId("member-" + number));
    }

    private static String id(HazelcastInstance member) {
        Member local = member.getCluster().getLocalMember();
        return local.getUuid().toString();
    }

}
