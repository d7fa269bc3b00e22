package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests how a joining member obtains its initial copy of the registry. */
@Tag("cluster")
class FirstSyncTest {

    private static final Member C = CoordinatorHarness.member("c");

    private final CoordinatorHarness one = CoordinatorHarness.beforeDiscovery();

    private static Message hello(Member member, boolean informed) {
        return new Message.Hello(member, true, false, false, informed, MemberProfile.NONE, false);
    }

    private int syncRequestsTo(Member member) {
        int requests = this.one.sent(member, Message.SyncRequest.class).size();
        this.one.takeAll();
        return requests;
    }

    @Test
    void singleMemberIsSynchronizedImmediately() {
        assertThat(this.one.isSynchronized()).isFalse();
        this.one.nodes(A);
        assertThat(this.one.isSynchronized()).isTrue();
    }

    @Test
    void membersThatStartTogetherRequestNoSync() {
        this.one.nodes(A, B);
        assertThat(this.one.isSynchronized()).isFalse();
        this.one.receive(hello(B, false));
        assertThat(this.one.isSynchronized()).isTrue();
        assertThat(syncRequestsTo(B)).isZero();
    }

    @Test
    void helloMayArriveBeforeTheNodeList() {
        this.one.receive(hello(B, true));
        this.one.nodes(B, A);
        assertThat(this.one.isSynchronized()).isFalse();
        assertThat(syncRequestsTo(B)).isEqualTo(1);
    }

    @Test
    void requestsSyncFromTheOldestSynchronizedMemberOnceAllMembersAreKnown() {
        this.one.nodes(B, C, A);
        this.one.receive(hello(C, true));
        assertThat(syncRequestsTo(C)).isZero();
        this.one.receive(hello(B, false));
        assertThat(syncRequestsTo(C)).isEqualTo(1);
        assertThat(this.one.isSynchronized()).isFalse();
        this.one.receive(new Message.SyncEnd());
        assertThat(this.one.isSynchronized()).isTrue();
    }

    @Test
    void waitForANodeWithoutAMemberTimesOut() {
        this.one.nodes(B, C, A);
        this.one.receive(hello(B, true));
        assertThat(syncRequestsTo(B)).isZero();
        this.one.tickAfter(HubSettings.RETRY_DELAY);
        assertThat(syncRequestsTo(B)).isEqualTo(1);
    }

    @Test
    void unansweredSyncIsRetriedWithEachMemberInTurnUntilItTimesOut() {
        this.one.nodes(B, C, A);
        this.one.receive(hello(B, true));
        this.one.receive(hello(C, true));
        assertThat(syncRequestsTo(B)).isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(1));
        assertThat(syncRequestsTo(C)).as("the records may be in flight").isZero();
        this.one.tickAfter(Duration.ofSeconds(2));
        assertThat(syncRequestsTo(C)).isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(3));
        assertThat(this.one.isSynchronized()).isFalse();
        assertThat(syncRequestsTo(B)).as("the response may have been lost").isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(5));
        assertThat(syncRequestsTo(C)).isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(3));
        assertThat(this.one.isSynchronized()).as("periodic synchronization repairs the rest").isTrue();
    }

    @Test
    void requestsSyncFromAnotherMemberWhenTheSourceLeaves() {
        this.one.nodes(B, C, A);
        this.one.receive(hello(B, true));
        this.one.receive(hello(C, true));
        this.one.takeAll();
        this.one.nodes(C, A);
        assertThat(syncRequestsTo(C)).isEqualTo(1);
    }

    @Test
    void waitsForTheHelloOfABusyMember() {
        this.one.nodes(B, A);
        this.one.tickAfter(HubSettings.RETRY_DELAY.multipliedBy(2));
        assertThat(this.one.isSynchronized()).isFalse();
        this.one.receive(hello(B, true));
        assertThat(syncRequestsTo(B)).isEqualTo(1);
    }

    @Test
    void requestsSyncAgainAfterAMerge() {
        this.one.nodes(A);
        this.one.receive(new CoordinatorInput.NodesChanged("node-a-merged", List.of(B.node(), "node-a-merged")));
        assertThat(this.one.isSynchronized()).isFalse();
        this.one.receive(hello(B, true));
        assertThat(syncRequestsTo(B)).isEqualTo(1);
    }

    @Test
    void respondsToASyncRequestWithRecordsAndAnEndMarker() {
        CoordinatorHarness full = CoordinatorHarness.running(CoordinatorHarness.withB(new ColdSwap()), 10);
        full.receive(new Message.SyncRequest(B.node(), new RegistryView().digest()));
        List<Message> sent = full.sent(B, Message.class);
        assertThat(sent).last().isEqualTo(new Message.SyncEnd());
        assertThat(sent.stream()
            .filter(Message.Records.class::isInstance)
            .mapToInt((rows) -> ((Message.Records) rows).records().size())
            .sum()).isEqualTo(10);
    }

}
