package io.processhub.internal.core.migration;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildMoveException;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.support.Tally;
import io.processhub.support.TallyApi;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests manual moves and drains. */
@Tag("handover")
@Tag("extended")
class MoveClusterTest {

    private static final int CHILDREN = 12;

    private static final Duration SYNC_INTERVAL = Duration.ofSeconds(1);

    @AutoClose
    private final TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new ConsistentHashing(), new Singularity(),
            new Divergence(), new PubSub(SYNC_INTERVAL), new HotSwap(true));

    private final Tally.Behavior behavior = new Tally.Behavior();

    private List<TestMember> three() throws Exception {
        List<TestMember> members = List.of(this.hubs.join(this.behavior), this.hubs.join(this.behavior),
                this.hubs.join(this.behavior));
        members.getFirst().startAll("t", "tally", CHILDREN);
        this.hubs.awaitRunning(CHILDREN);
        return members;
    }

    private static MemberId holder(TestMember member, String id) {
        return member.template.find(id).orElseThrow().active().orElseThrow().member();
    }

    private static void move(TestMember member, String id, MemberId target) throws Exception {
        member.template.move(id, target).get(40, TimeUnit.SECONDS);
    }

    @Test
    void aChildMovesWithItsStateFromAnyMemberToAnyOtherAndStaysThere() throws Exception {
        List<TestMember> members = three();
        TallyApi tally = members.getFirst().template.client(TallyApi.class, "t0");
        long counted = 0;
        for (TestMember asked : members) {
            for (TestMember target : members) {
                counted = tally.count();
                if (!holder(asked, "t0").equals(target.id())) {
                    move(asked, "t0", target.id());
                    assertThat(holder(asked, "t0")).isEqualTo(target.id());
                }
                assertThat(tally.value()).isEqualTo(counted);
            }
        }
        assertThat(this.hubs.awaitRunning(CHILDREN)).hasSize(CHILDREN);
        assertThat(counted).isEqualTo(9);
        MemberId here = holder(members.getFirst(), "t0");
        // Wait long enough for two full synchronizations between all members.
        await().during(SYNC_INTERVAL.multipliedBy(2).plusSeconds(1))
            .until(() -> holder(members.getFirst(), "t0").equals(here));
        this.hubs.leave(members.getLast());
        this.hubs.awaitRunning(CHILDREN);
        assertThat(tally.value()).isEqualTo(counted);
    }

    @Test
    void impossibleMoveFailsWithReason() throws Exception {
        List<TestMember> members = three();
        TestMember first = members.getFirst();
        MemberId holder = holder(first, "t0");
        assertThatThrownBy(() -> move(first, "nobody", first.id())).hasCauseInstanceOf(ChildMoveException.class)
            .hasMessageContaining("child 'nobody' was not moved: the child does not exist");
        assertThatThrownBy(() -> move(first, "t0", holder))
            .hasMessageContaining("the child is already on member " + holder);
        assertThatThrownBy(() -> move(first, "t0", new MemberId("elsewhere")))
            .hasMessageContaining("member elsewhere is unknown or not accepting children")
            .hasMessageContaining(members.getLast().id().value());
    }

}
