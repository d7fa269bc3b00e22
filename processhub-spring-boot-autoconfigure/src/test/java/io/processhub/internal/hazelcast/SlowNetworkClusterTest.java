package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.hazelcast.recovery.ClusterRecovery;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.support.Counters;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.NetworkDelay;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests Hazelcast members whose packets are all late. */
@Tag("cluster")
@Tag("calls")
@Tag("extended")
class SlowNetworkClusterTest {

    @Test
    void writeIsConfirmedAlthoughItsBackupAcknowledgesLate() {
        try (HazelcastMembers members = new HazelcastMembers(2); NetworkDelay network = new NetworkDelay()) {
            HazelcastStateStore store = new HazelcastStateStore(members.get(0), "hub", TestApplications.LONG,
                    () -> Duration.ZERO);
            List<StateClaim> claims = IntStream.range(0, 10)
                .mapToObj((i) -> new StateClaim(ChildKey.of("child-" + i), 7, 100))
                .toList();
            claims.forEach((claim) -> TestApplications.get(store.open(claim)));
            network.setRoundTrip(Duration.ofSeconds(2));

            assertThat(claims.stream().map((claim) -> store.confirm(claim, 1, new byte[] { 42 })).toList())
                .allSatisfy((write) -> assertThat(TestApplications.get(write).version()).isOne());
        }
    }

    @Tag("long")
    @Test
    void leavingMemberRedirectsTheCallsThatAreInFlight() {
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications cluster = TestApplications.withPreset(database.url(),
                        "processhub.durability.initialize-schema=always", "processhub.cluster.silence-timeout=30s",
                        "processhub.lease-duration=8s", "processhub.shutdown-timeout=2m",
                        "spring.lifecycle.timeout-per-shutdown-phase=3m");
                NetworkDelay network = new NetworkDelay()) {
            List<ProcessHubTemplate> hubs = cluster.startAll(2, Counters.Worker.class);
            CallOptions patient = CallOptions.defaults().withTimeout(TestApplications.LONG);
            List<CounterApi> counters = IntStream.range(0, 10)
                .mapToObj((i) -> hubs.getFirst().entity(CounterApi.class, "c" + i, patient))
                .toList();
            counters.forEach((counter) -> counter.add(1));
            await().until(() -> !hubs.getLast().children(Scope.LOCAL).isEmpty());
            network.setRoundTrip(Duration.ofSeconds(4));
            AtomicBoolean left = new AtomicBoolean();
            List<CompletableFuture<Void>> callers = counters.stream()
                .map((counter) -> CompletableFuture.runAsync(() -> {
                    while (!left.get()) {
                        counter.add(0);
                        LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                    }
                }, Thread::startVirtualThread))
                .toList();

            cluster.context(hubs.getLast()).close();

            left.set(true);
            assertThat(callers).allSatisfy((caller) -> assertThat(caller).succeedsWithin(TestApplications.LONG));
        }
    }

    @Test
    void callOnlyMasterThatRespondsLateIsNotRemovedWithAFailedWorker() {
        try (HazelcastMembers members = new HazelcastMembers(0); NetworkDelay network = new NetworkDelay()) {
            Config callOnly = HazelcastConfigs.of(members.settings);
            ClusterRecovery.makeCallOnly(callOnly);
            HazelcastInstance caller = members.start(callOnly);
            HazelcastInstance survivor = members.start();
            HazelcastInstance failing = members.start();
            Member failed = failing.getCluster().getLocalMember();
            await()
                .until(() -> members.all().stream().allMatch((member) -> member.getCluster().getMembers().size() == 3));
            Queue<Member> removed = new ConcurrentLinkedQueue<>();
            survivor.getCluster().addMembershipListener(new MembershipAdapter() {

                @Override
                public void memberRemoved(MembershipEvent event) {
                    removed.add(event.getMember());
                }

            });
            network.setRoundTrip(Duration.ofSeconds(1));

            failing.getLifecycleService().terminate();

            await().until(() -> removed.contains(failed));
            assertThat(survivor.getCluster().getMembers()).contains(caller.getCluster().getLocalMember());
            assertThat(removed).containsExactly(failed);
        }
    }

}
