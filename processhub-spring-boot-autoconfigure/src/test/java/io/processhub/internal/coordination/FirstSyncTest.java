package io.processhub.internal.coordination;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.RegistryView;
import io.processhub.migration.ColdSwap;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.coordination.OneMember.A;
import static io.processhub.internal.coordination.OneMember.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests how a joining member obtains its initial copy of the registry. */
class FirstSyncTest {

    private static final Member C = OneMember.member("c");

    private final OneMember one = OneMember.unmet();

    private static Message hello(Member member, boolean informed) {
        return new Message.Hello(member, true, false, false, informed);
    }

    private int asked(Member member) {
        int requests = this.one.sent(member, Message.SyncRequest.class).size();
        this.one.all();
        return requests;
    }

    @Test
    void singleMemberIsSynchronizedImmediately() {
        assertThat(this.one.isInformed()).isFalse();
        this.one.nodes(A);
        assertThat(this.one.isInformed()).isTrue();
    }

    @Test
    void membersThatStartTogetherRequestNoSync() {
        this.one.nodes(A, B);
        assertThat(this.one.isInformed()).isFalse();
        this.one.hear(hello(B, false));
        assertThat(this.one.isInformed()).isTrue();
        assertThat(asked(B)).isZero();
    }

    @Test
    void helloMayArriveBeforeTheNodeList() {
        this.one.hear(hello(B, true));
        this.one.nodes(B, A);
        assertThat(this.one.isInformed()).isFalse();
        assertThat(asked(B)).isEqualTo(1);
    }

    @Test
    void requestsSyncFromTheOldestSynchronizedMemberOnceAllMembersAreKnown() {
        this.one.nodes(B, C, A);
        this.one.hear(hello(C, true));
        assertThat(asked(C)).isZero();
        this.one.hear(hello(B, false));
        assertThat(asked(C)).isEqualTo(1);
        assertThat(this.one.isInformed()).isFalse();
        this.one.hear(new Message.SyncEnd());
        assertThat(this.one.isInformed()).isTrue();
    }

    @Test
    void waitForANodeWithoutAMemberTimesOut() {
        this.one.nodes(B, C, A);
        this.one.hear(hello(B, true));
        assertThat(asked(B)).isZero();
        this.one.tickAfter(HubSettings.RETRY_DELAY);
        assertThat(asked(B)).isEqualTo(1);
    }

    @Test
    void unansweredSyncIsRetriedWithEachMemberInTurnUntilItTimesOut() {
        this.one.nodes(B, C, A);
        this.one.hear(hello(B, true));
        this.one.hear(hello(C, true));
        assertThat(asked(B)).isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(1));
        assertThat(asked(C)).as("the records may be in flight").isZero();
        this.one.tickAfter(Duration.ofSeconds(2));
        assertThat(asked(C)).isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(3));
        assertThat(this.one.isInformed()).isFalse();
        assertThat(asked(B)).as("the response may have been lost").isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(5));
        assertThat(asked(C)).isEqualTo(1);
        this.one.tickAfter(Duration.ofSeconds(3));
        assertThat(this.one.isInformed()).as("periodic synchronization repairs the rest").isTrue();
    }

    @Test
    void requestsSyncFromAnotherMemberWhenTheSourceLeaves() {
        this.one.nodes(B, C, A);
        this.one.hear(hello(B, true));
        this.one.hear(hello(C, true));
        this.one.all();
        this.one.nodes(C, A);
        assertThat(asked(C)).isEqualTo(1);
    }

    @Test
    void waitsForTheHelloOfABusyMember() {
        this.one.nodes(B, A);
        this.one.tickAfter(HubSettings.RETRY_DELAY.multipliedBy(2));
        assertThat(this.one.isInformed()).isFalse();
        this.one.hear(hello(B, true));
        assertThat(asked(B)).isEqualTo(1);
    }

    @Test
    void requestsSyncAgainAfterAMerge() {
        this.one.nodes(A);
        this.one.hear(new CoordinatorInput.NodesChanged("node-a-merged", List.of(B.node(), "node-a-merged")));
        assertThat(this.one.isInformed()).isFalse();
        this.one.hear(hello(B, true));
        assertThat(asked(B)).isEqualTo(1);
    }

    @Test
    void respondsToASyncRequestWithRecordsAndAnEndMarker() {
        OneMember full = OneMember.running(OneMember.withB(new ColdSwap()), 10);
        full.hear(new Message.SyncRequest(B.node(), new RegistryView().digest()));
        List<Message> sent = full.sent(B, Message.class);
        assertThat(sent).last().isEqualTo(new Message.SyncEnd());
        assertThat(sent.stream()
            .filter(Message.Rows.class::isInstance)
            .mapToInt((rows) -> ((Message.Rows) rows).rows().size())
            .sum()).isEqualTo(10);
    }

}
