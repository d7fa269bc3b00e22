package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.net.BindException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

import com.hazelcast.config.CompactSerializationConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.internal.namespace.impl.NodeEngineThreadLocalContext;
import com.hazelcast.map.IMap;
import com.hazelcast.nio.serialization.genericrecord.GenericRecord;
import com.hazelcast.nio.serialization.genericrecord.GenericRecordBuilder;
import com.hazelcast.partition.Partition;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HigherEpochMergePolicy;
import io.processhub.internal.hazelcast.map.NewerStateMergePolicy;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.FixedPlacement;
import io.processhub.support.HazelcastMembers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@Tag("security")
@Tag("extended")
class HazelcastMemberClusterTest {

    @AutoClose
    private final HazelcastMembers started = new HazelcastMembers(0);

    private final int port = this.started.settings.port();

    @Test
    void exhaustedPortRangeIsReportedAndNothingLeaks() throws IOException {
        HazelcastSettings settings = HazelcastSettings.DEFAULT.withPorts(this.port, 2);
        try (ServerSocket first = FixedPlacement.listen(this.port);
                ServerSocket second = FixedPlacement.listen(this.port + 1)) {
            assertFailsCleanly(settings,
                    "127.0.0.1: all ports from " + port + " to " + (this.port + 1) + " are in use");
            assertThat(first.isBound() && second.isBound()).isTrue();
        }
    }

    private HazelcastInstance start(HazelcastSettings settings) {
        return this.started.start(HazelcastConfigs.of(settings));
    }

    private static void assertFailsCleanly(HazelcastSettings settings, String message) {
        Set<HazelcastInstance> running = Hazelcast.getAllHazelcastInstances();
        Set<String> before = instancesWithThreads();
        assertThatExceptionOfType(HubStartException.class)
            .isThrownBy(() -> HazelcastMember.start(HazelcastConfigs.of(settings)))
            .withMessageContaining(message);
        assertThat(Hazelcast.getAllHazelcastInstances()).isEqualTo(running);
        await().untilAsserted(() -> assertThat(before).containsAll(instancesWithThreads()));
    }

    /**
     * Return the names of the instances that have threads. Cached contexts of other tests
     * may still run members in this JVM.
     */
    private static Set<String> instancesWithThreads() {
        return Thread.getAllStackTraces()
            .keySet()
            .stream()
            .map((thread) -> thread.getName().split("\\."))
            .filter((parts) -> parts[0].equals("hz") && parts.length > 1)
            .map((parts) -> parts[1])
            .collect(Collectors.toSet());
    }

    @Test
    void nonLocalBindAddressIsNotReportedAsPortInUse() {
        Config config = HazelcastConfigs.of(HazelcastSettings.DEFAULT.withPorts(FixedPlacement.ports(), 1));
        endpoint(config).getInterfaces().clear().addInterface("192.0.2.1").setEnabled(true);
        Set<HazelcastInstance> running = Hazelcast.getAllHazelcastInstances();
        assertThatThrownBy(() -> HazelcastMember.start(config)).isNotInstanceOf(HubStartException.class);
        // With this property, Hazelcast binds without looking for a matching interface.
        config.setProperty("hazelcast.local.localAddress", "192.0.2.1");
        assertThatThrownBy(() -> HazelcastMember.start(config)).isNotInstanceOf(HubStartException.class)
            .hasCauseInstanceOf(BindException.class);
        assertThat(Hazelcast.getAllHazelcastInstances()).isEqualTo(running);
    }

    @Test
    void startingThreadDoesNotRetainTheMember() {
        start(HazelcastSettings.DEFAULT.withPorts(this.port, 1));
        assertThat(NodeEngineThreadLocalContext.getNodeEngineThreadLocalContextOrNull()).isNull();
    }

    @Test
    void partitionThreadsAreIdentified() {
        HazelcastInstance member = this.started.start();
        IMap<String, String> map = member.getMap("threads");
        Boolean inProcessor = map.executeOnKey("key", (_) -> HazelcastInternals.isPartitionThread());
        assertThat(inProcessor).isTrue();
        assertThat(HazelcastInternals.isPartitionThread()).isFalse();
    }

    @Test
    void holdersOfAPartitionAreItsOwnerAndBackups() {
        try (HazelcastMembers members = new HazelcastMembers(2)) {
            Partition partition = members.get(0).getPartitionService().getPartition("key");
            UUID owner = await().until(partition::getOwner, Objects::nonNull).getUuid();
            MemberNode node = MemberNode.of(members.get(0));
            assertThat(node.holdersOf(partition.getPartitionId(), 0)).containsExactly(owner);
            assertThat(node.holdersOf(partition.getPartitionId(), 2)).containsExactlyInAnyOrder(
                    members.get(0).getLocalEndpoint().getUuid(), members.get(1).getLocalEndpoint().getUuid());
        }
    }

    @Test
    void singleModeMemberJoinsNoCluster() {
        this.started.start();
        HazelcastInstance member = start(this.started.settings.withJoin(HazelcastSettings.Join.SINGLE, List.of()));
        assertThat(member.getCluster().getMembers()).hasSize(1);
    }

    @Test
    void membersJoinOverIpv6() {
        HazelcastSettings settings = HazelcastSettings.DEFAULT;
        settings = new HazelcastSettings("six-" + this.port, "::1", this.port, 2, settings.join(), List.of(), 1,
                settings.heartbeatInterval(), settings.heartbeatTimeout(), settings.mergeInterval(),
                settings.callTimeout(), settings.shutdownTimeout());
        List<HazelcastInstance> members = List.of(start(settings), start(settings));
        assertThat(members).allSatisfy((member) -> assertThat(member.getCluster().getMembers()).hasSize(2));
        assertThat(new HazelcastCluster(members.getFirst(), "hub").address())
            .isEqualTo("[0:0:0:0:0:0:0:1]:" + this.port);
    }

    /**
     * The silent socket stands for a web server, or for a member suspended by a debugger.
     */
    @Test
    void silentListenerDoesNotBlockStartup() throws IOException {
        // The first connection helps to fill the backlog, which saves one probe timeout.
        try (ServerSocket silent = FixedPlacement.listen(this.port);
                Socket _ = new Socket(silent.getInetAddress(), this.port)) {
            HazelcastSettings settings = HazelcastSettings.DEFAULT.withClusterName("beside-" + this.port)
                .withPorts(this.port + 1, 1)
                .withJoin(HazelcastSettings.Join.TCP,
                        List.of("127.0.0.1:" + this.port, "127.0.0.1:" + (this.port + 1)));
            long begin = System.nanoTime();
            HazelcastMember.start(HazelcastConfigs.of(settings)).getLifecycleService().terminate();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(60));

        }
    }

    /**
     * The second member has to merge into the first, but does not scan the first one's
     * port.
     */
    @Test
    void localMembersMergeWhenOnlyOneScansPortOfTheOther() {
        HazelcastSettings settings = HazelcastSettings.DEFAULT;
        settings = new HazelcastSettings("apart-" + this.port, settings.bindAddress(), this.port, 5, settings.join(),
                List.of(), 1, settings.heartbeatInterval(), settings.heartbeatTimeout(), Duration.ofSeconds(1),
                settings.callTimeout(), settings.shutdownTimeout());
        List<HazelcastInstance> members = List.of(start(settings), start(settings.withPorts(this.port + 2, 3)));
        await().until(() -> members.stream().allMatch((one) -> one.getCluster().getMembers().size() == 2));
    }

    /** The gadget uses Java serialization, as an attacker's payload would. */
    @Test
    void arbitraryClassesAreNotDeserialized() {
        try (HazelcastMembers members = new HazelcastMembers(2)) {
            members.get(0).<Integer, Object>getMap("anything").put(1, new Gadget());
            assertThatThrownBy(() -> members.get(1).<Integer, Object>getMap("anything").get(1))
                .hasStackTraceContaining("Resolving class " + Gadget.class.getName() + " is not allowed");
            assertThat(Gadget.deserialized).isFalse();
        }
    }

    @Test
    void compactDataDoesNotInstantiateTheClassThatItNames() {
        try (HazelcastMembers members = new HazelcastMembers(2)) {
            GenericRecord data = GenericRecordBuilder.compact(Point.class.getName()).setInt32("x", 1).build();
            members.get(0).getMap("compact").set("key", data);
            assertThat(members.get(1).getMap("compact").get("key")).isEqualTo(data);
        }
    }

    @Test
    void applicationsConfigurationGetsNoDeserializationFilters() {
        SerializationConfig own = HazelcastConfigs.complete(new Config()).getSerializationConfig();
        assertThat(own.getJavaSerializationFilterConfig()).isNull();
        assertThat(own.getCompactSerializationConfig()).isEqualTo(new CompactSerializationConfig());
    }

    @Test
    void hazelcastAndJdkExceptionsAreDeserialized() {
        HazelcastInstance member = this.started.start();
        member.<Integer, Object>getMap("anything").put(1, new IllegalStateException("text"));
        assertThat(member.<Integer, Object>getMap("anything").get(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void embeddedMemberMeetsAllRequirements() {
        HazelcastInstance member = this.started.start();
        assertThat(HazelcastRequirements.missingFrom(member)).isEmpty();

    }

    @Test
    void unmetRequirementsOfExternalInstanceAreListed() {
        HazelcastInstance foreign = this.started.start(externalConfig());
        assertThat(HazelcastRequirements.missingFrom(foreign)).hasSize(5)
            .anyMatch((sentence) -> sentence.contains("serialization factory is not registered"))
            .anyMatch((sentence) -> sentence.contains("hazelcast.shutdownhook.enabled to false"))
            .anyMatch((sentence) -> sentence.contains(HigherEpochMergePolicy.class.getName()))
            .anyMatch((sentence) -> sentence.contains(NewerStateMergePolicy.class.getName()))
            .anyMatch((sentence) -> sentence.contains("OBJECT"));
    }

    @Test
    void completedExternalConfigurationMeetsAllRequirements() {
        HazelcastInstance foreign = this.started.start(HazelcastConfigs.complete(externalConfig()));
        assertThat(HazelcastRequirements.missingFrom(foreign)).isEmpty();
    }

    @Test
    void completionPreservesApplicationSettings() {
        MapConfig own = new MapConfig(HazelcastConfigs.registryName("*")).setBackupCount(3)
            .setInMemoryFormat(InMemoryFormat.OBJECT);
        Config config = HazelcastConfigs.complete(externalConfig().addMapConfig(own));
        assertThat(config.findMapConfig(HazelcastConfigs.registryName("feeds")).getBackupCount()).isEqualTo(3);
        assertThat(HazelcastConfigs.complete(config).getMapConfigs()).hasSameSizeAs(config.getMapConfigs());
    }

    @Test
    void invalidSettingsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> HazelcastSettings.DEFAULT.withPorts(70_000, 1))
            .withMessage("port: 70000 (expected: 1 to 65535)");
        assertThatIllegalArgumentException()
            .isThrownBy(() -> HazelcastSettings.DEFAULT.withJoin(HazelcastSettings.Join.TCP, List.of()))
            .withMessageContaining("members");
    }

    private static Config externalConfig() {
        Config config = HazelcastConfigs.of(HazelcastSettings.DEFAULT);
        Config foreign = new Config();
        foreign.setAdvancedNetworkConfig(config.getAdvancedNetworkConfig());
        foreign.getAdvancedNetworkConfig().getJoin().getTcpIpConfig().setEnabled(false);
        endpoint(foreign).setPort(FixedPlacement.ports());
        return foreign.setProperty("hazelcast.logging.type", "slf4j")
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.socket.bind.any", "false");
    }

    private static ServerSocketEndpointConfig endpoint(Config config) {
        return (ServerSocketEndpointConfig) Objects
            .requireNonNull(config.getAdvancedNetworkConfig().getEndpointConfigs().get(EndpointQualifier.MEMBER));
    }

    static final class Gadget implements Serializable {

        static boolean deserialized;

        private void readObject(ObjectInputStream in) {
            deserialized = true;
        }

    }

    record Point(int x) {
    }

}
