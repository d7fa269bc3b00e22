package io.processhub.internal.hazelcast.bridge;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.ServiceConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.services.CoreService;
import com.hazelcast.internal.services.SplitBrainHandlerService;
import com.hazelcast.map.IMap;
import com.hazelcast.test.Accessors;
import io.processhub.ChildKey;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.time.Time;
import io.processhub.support.FrozenTime;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.RecordingClusterListener;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.test.util.ReflectionTestUtils;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Tests a member whose rejoin fails or is delayed. */
@Tag("cluster")
@Tag("state")
@Tag("extended")
class FailedRejoinClusterTest {

    @AutoClose
    private final HazelcastMembers members = new HazelcastMembers(0);

    @Test
    void memberThatWasNotTheMasterKeepsItsStates() {
        HazelcastInstance master = this.members.start();
        HazelcastInstance member = start(() -> {
            master.getLifecycleService().terminate();
            return () -> {
            };
        });

        assertStatesSurviveMerge(member);
    }

    @Test
    void secondMergeDoesNotDiscardTheStatesOfTheFirst() {
        AtomicBoolean requested = new AtomicBoolean();
        HazelcastInstance member = start(() -> () -> {
            if (!requested.getAndSet(true)) {
                Node node = Accessors.getNode(this.members.get(0));
                ((MemberLauncher.Merger) node.getJoiner()).mergeInto(node.getThisAddress(),
                        node.getClusterService().getMemberListVersion());
            }
        });

        assertStatesSurviveMerge(member);

        assertThat(requested).isTrue();
    }

    @Test
    void failingLifecycleListenerDoesNotPreventLaterMerges() {
        HazelcastInstance member = this.members.start();
        addFailingListeners(member, LifecycleState.MERGED);
        Node node = Accessors.getNode(member);

        assertThatIllegalStateException().isThrownBy(() -> node.getClusterService().merge(node.getThisAddress()));

        assertThat(MapMergeService.isMerging(node.getNodeEngine())).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = { "MERGING", "MERGED" })
    void hubCompletesAMergeAlthoughALifecycleListenerFails(LifecycleState failing) {
        HazelcastInstance member = this.members.start();
        RecordingClusterListener hub = new RecordingClusterListener();
        HazelcastCluster cluster = new HazelcastCluster(member, "hub");
        cluster.open(hub);
        String formerId = hub.self();
        addFailingListeners(member, failing);
        this.members.awaitSafe();
        Node node = Accessors.getNode(member);

        ((MemberLauncher.Merger) node.getJoiner()).mergeInto(node.getThisAddress(),
                node.getClusterService().getMemberListVersion());

        await().untilAsserted(() -> assertThat(hub.self()).isNotEqualTo(formerId));
        assertThat(cluster.isMerging()).isFalse();
        assertThat(hub.ends).isEmpty();
    }

    @Test
    void memberThatDetectsItsEvictionDuringAMergeDoesNotWaitForItsMaps() {
        AtomicBoolean joined = new AtomicBoolean();
        CompletableFuture<Boolean> mayMergeMaps = new CompletableFuture<>();
        HazelcastInstance master = this.members.start();
        HazelcastInstance member = start(() -> () -> {
            joined.set(true);
            mayMergeMaps.join();
        });
        this.members.awaitSafe();
        RecordingClusterListener hub = new RecordingClusterListener();
        HazelcastCluster cluster = new HazelcastCluster(member, "hub");
        cluster.open(hub);
        String formerId = hub.self();
        String voter = MemberNode.format(master.getCluster().getLocalMember().getSocketAddress());
        Node node = Accessors.getNode(member);
        Thread.ofPlatform().start(() -> node.getClusterService().merge(Accessors.getAddress(master)));
        try {
            await("the join").untilTrue(joined);
            await().during(Job.TICK.multipliedBy(3)).until(cluster::isMerging);

            cluster.prefer(new MergePreference(false, true, List.of(voter)));

            await().untilAsserted(() -> assertThat(hub.self()).isNotEqualTo(formerId));
            assertThat(cluster.isMerging()).isFalse();
        }
        finally {
            mayMergeMaps.complete(true);
        }
        await("the end of the merge").until(() -> !MapMergeService.isMerging(node.getNodeEngine()));
    }

    @Test
    void mergeCheckRetriesAFailedConnection() throws Exception {
        MemberNode node = MemberNode.of(this.members.start());
        try (ServerSocket target = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            AtomicInteger attempts = new AtomicInteger();
            Thread.startVirtualThread(() -> {
                while (true) {
                    try (Socket _ = target.accept()) {
                        attempts.incrementAndGet();
                    }
                    catch (IOException ex) {
                        return;
                    }
                }
            });
            Address address = new Address(target.getInetAddress(), target.getLocalPort());
            FutureTask<Boolean> check = new FutureTask<>(() -> {
                node.tryMerge(address, (_) -> true);
                return true;
            });
            try (FrozenTime _ = new FrozenTime()) {
                Thread checking = Thread.ofPlatform().start(check);
                for (int expected : List.of(1, 2, 3)) {
                    await().until(() -> attempts.get() >= expected && !isConnecting(address)
                            && checking.getState() == Thread.State.TIMED_WAITING);
                    Time.advance(Duration.ofMillis(250));
                }
            }
            check.get();
            assertThat(attempts).hasValueBetween(3, 8);
        }
    }

    /** Hazelcast ignores a request to connect until the previous one has failed. */
    private boolean isConnecting(Address address) {
        Object connections = Accessors.getNode(this.members.get(0))
            .getServer()
            .getConnectionManager(EndpointQualifier.MEMBER);
        return Stream.of((Object[]) ReflectionTestUtils.getField(connections, "planes"))
            .anyMatch((plane) -> ReflectionTestUtils.<Boolean>invokeMethod(plane, "hasConnectionInProgress", address));
    }

    /** Hazelcast calls the listeners in random order, until one throws. */
    private static void addFailingListeners(HazelcastInstance member, LifecycleState failing) {
        for (int i = 0; i < 100; i++) {
            member.getLifecycleService().addLifecycleListener((event) -> {
                if (event.getState() == failing) {
                    throw new IllegalStateException("The application's listener failed");
                }
            });
        }
    }

    private HazelcastInstance start(MergeHook hook) {
        Config config = HazelcastConfigs.of(this.members.settings);
        ConfigAccessor.getServicesConfig(config)
            .addServiceConfig(new ServiceConfig().setEnabled(true).setName("hook").setImplementation(hook));
        return this.members.start(config);
    }

    private void assertStatesSurviveMerge(HazelcastInstance member) {
        this.members.awaitSafe();
        HazelcastStateStore store = new HazelcastStateStore(member, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        for (int i = 0; i < 40; i++) {
            get(store.save(new StateClaim(ChildKey.of("child-" + i), 7, 5), 1, new byte[] { 1 }));
        }
        this.members.awaitSafe();
        IMap<Object, Object> states = member.getMap(HazelcastStateStore.name("hub"));
        Set<Object> owned = Set.copyOf(states.localKeySet());
        assertThat(owned).isNotEmpty();
        Node node = Accessors.getNode(member);

        // With itself as the target, the member forms a cluster without a join timeout.
        Thread merge = Thread.ofPlatform().start(() -> node.getClusterService().merge(node.getThisAddress()));
        try {
            await("the end of the merge").until(() -> !merge.isAlive());
        }
        finally {
            // An unfinished merge would block the shutdown.
            merge.interrupt();
        }

        assertThat(owned).allMatch(states::containsKey);
    }

    /**
     * Called when the member has left its cluster. The returned task runs after the join,
     * before the maps are merged.
     */
    private interface MergeHook extends SplitBrainHandlerService, CoreService {

    }

}
