package io.processhub.redundancy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.MemberId;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/**
 * Tests children with their own number of replicas, and standbys that replace a failing
 * replica.
 */
@Tag("replicas")
@Tag("supervision")
@Tag("extended")
class OwnReplicasClusterTest {

    private static final Set<MemberId> REFUSED = ConcurrentHashMap.newKeySet();

    private static final List<String> IDS = IntStream.range(0, 12).mapToObj((i) -> "feed-" + i).toList();

    @AutoClose
    private final ClusterTestKit cluster = TestApplications.kit(Application.class);

    @ParameterizedTest
    @ValueSource(strings = { "consistent-hashing", "bounded-load" })
    void numberChangesWithoutARestartOrLossOfState(String distribution) {
        ProcessHubTemplate hub = this.cluster
            .properties("processhub.distribution.strategy=" + distribution,
                    "processhub.redundancy.replication.signal=active")
            .start(2)
            .hub();
        hub.startAll(specs(2)).join().orThrow();
        assertNextCounts(1);
        refuse(hub);
        assertNextCounts(2);
        List<Claim> active = activeClaims();
        int count = 2;
        for (int replicas : List.of(1, 2, 1)) {
            hub.updateAll(specs(replicas)).join().orThrow();
            await().untilAsserted(() -> assertThat(hub.children()).allMatch((row) -> row.claims().size() == replicas));
            assertNextCounts(++count);
            assertThat(activeClaims()).isEqualTo(active);
        }
        await().until(() -> IDS.stream().allMatch((id) -> hub.client(FeedApi.class, id).wasNotified()));
    }

    @Test
    void standbyTakesOverFromAnActiveReplicaThatKeepsFailing() {
        ProcessHubTemplate hub = this.cluster
            .properties("processhub.redundancy.strategy=replication",
                    "processhub.redundancy.replication.model=active-passive",
                    "processhub.partition-tolerance.strategy=majority-quorum")
            .start(2)
            .hub();
        hub.startAll(IDS.stream().map((id) -> ChildSpec.of(id, Feed.class)).toList()).join().orThrow();
        assertNextCounts(1);
        refuse(hub);
        assertNextCounts(2);
        refuse(this.cluster.members().getLast().hub());
        assertNextCounts(3);
    }

    @Test
    void hubWithActiveReplicasAcceptsEntitiesAndConfiguredNumbers() {
        try (ClusterTestKit mixed = TestApplications.kit(Application.class, Counter.class)
            .properties("processhub.redundancy.strategy=replication",
                    "processhub.partition-tolerance.strategy=majority-quorum", "processhub.children[0].id=one",
                    "processhub.children[0].type=feed", "processhub.children[0].replicas=1",
                    "processhub.children[1].id=two", "processhub.children[1].type=feed")
            .start(2)) {
            ProcessHubTemplate hub = mixed.hub();
            assertThat(IDS).allMatch((id) -> hub.entity(CounterApi.class, id).next() == 1);
            await().until(() -> mixed.running("two").size() == 2 && mixed.running("one").size() == 1);
            assertThat(hub.children())
                .allMatch((row) -> row.claims().size() == (row.key().value().equals("two") ? 2 : 1));
            mixed.leave(mixed.members().getLast());
            assertThat(IDS).allMatch((id) -> hub.entity(CounterApi.class, id).next() == 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 101, 1000 })
    void numberOutOfRangeIsRejected(int replicas) {
        assertThatIllegalArgumentException().isThrownBy(() -> specs(replicas))
            .withMessageContaining("1 to 100 for child '");
    }

    /** Let the upstream refuse one member, and wait until that runs only standbys. */
    private void refuse(ProcessHubTemplate hub) {
        MemberId member = hub.localMember().id();
        REFUSED.clear();
        REFUSED.add(member);
        await().untilAsserted(() -> assertThat(this.cluster.hub().children()).hasSameSizeAs(IDS)
            .map((row) -> row.claimOf(member))
            .allMatch(
                    (claim) -> claim != null && claim.role() == Role.PASSIVE && claim.state() == Claim.State.RUNNING));
    }

    private void assertNextCounts(int count) {
        assertThat(IDS).map((id) -> this.cluster.hub().client(FeedApi.class, id).next()).containsOnly(count);
    }

    private List<Claim> activeClaims() {
        return IDS.stream()
            .map((id) -> this.cluster.hub().find(id).orElseThrow().active().orElseThrow())
            .map((claim) -> claim.with(Claim.State.RUNNING, claim.incarnation(), null))
            .toList();
    }

    private static List<ChildSpec> specs(int replicas) {
        return IDS.stream().map((id) -> ChildSpec.of(id, Feed.class).replicas(replicas)).toList();
    }

    public interface FeedApi {

        int next();

        boolean wasNotified();

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Void>, FeedApi, RoleAware {

        private final State<Integer> count;

        private volatile boolean notified;

        Feed(State<Integer> count) {
            this.count = count;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE && REFUSED.contains(child.member())) {
                    throw new IOException("Connection refused");
                }
                child.sleep(Duration.ofMillis(50));
            }
        }

        @Override
        public int next() {
            return this.count.update(0, (old) -> old + 1);
        }

        @Override
        public void onRole(Role role) {
            this.notified = true;
        }

        @Override
        public boolean wasNotified() {
            return this.notified;
        }

    }

    public interface CounterApi {

        int next();

    }

    @HubEntity("counter")
    record Counter(State<Integer> count) implements CounterApi {

        @Override
        public int next() {
            return this.count.update(0, (old) -> old + 1);
        }

    }

    @PlainApplication
    @Import(Feed.class)
    static class Application {

    }

}
