package io.processhub.internal.hazelcast.delivery;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.hazelcast.wire.ProtocolNumber;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.RecordingClusterListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Of two members with different protocol numbers, the second fails to start. */
@Tag("cluster")
@Tag("upgrades")
class ProtocolNumberClusterTest {

    private static final int OWN = Message.PROTOCOL;

    private final HazelcastMembers members = new HazelcastMembers(0);

    private final List<HazelcastInstance> ofApplications = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        this.ofApplications.forEach((member) -> member.getLifecycleService().terminate());
        this.members.close();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void memberWithALowerOrHigherNumberNeverJoins(CapturedOutput output) {
        HazelcastInstance running = this.members.start();
        List<MembershipEvent> joined = new CopyOnWriteArrayList<>();
        running.getCluster().addMembershipListener(new MembershipAdapter() {

            @Override
            public void memberAdded(MembershipEvent event) {
                joined.add(event);
            }

        });
        int port = this.members.settings.port() + 2;
        for (int other : List.of(OWN - 1, OWN + 1)) {
            // A repeated rejection would reach the next member at the same address.
            Config config = config(other);
            ((ServerSocketEndpointConfig) config.getAdvancedNetworkConfig()
                .getEndpointConfigs()
                .get(EndpointQualifier.MEMBER)).setPort(port++);
            assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> this.members.start(config))
                .withMessageContaining("ProcessHub protocol");
            assertThat(output).contains("Reason of failure for node join: " + conflict(other, OWN));
        }
        HazelcastInstance same = this.members.start();
        await().untilAsserted(() -> assertThat(joined).extracting(MembershipEvent::getMember)
            .containsExactly(same.getCluster().getLocalMember()));
    }

    @ParameterizedTest
    @ValueSource(ints = { OWN - 1, OWN + 1 })
    @Tag("extended")
    void memberThatIsAdmittedDespiteItsNumberLeavesWithoutTakingData(int other) {
        HazelcastInstance running = startAsApplication(other);
        for (int key = 0; key < 100; key++) {
            running.getMap("without-backups").put(key, key);
        }
        assertThatExceptionOfType(HubStartException.class).isThrownBy(this.members::start)
            .withMessage(conflict(OWN, other));
        await().until(() -> running.getCluster().getMembers().size() == 1);
        assertThat(running.getMap("without-backups").size()).isEqualTo(100);
    }

    @Test
    @Tag("extended")
    void hubsOfTheApplicationsInstancesIgnoreTheSecondMember() {
        HazelcastInstance first = startAsApplication(OWN);
        HazelcastInstance second = startAsApplication(OWN + 1);
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> open(second))
            .withMessage(conflict(OWN + 1, OWN));
        assertThat(open(first).nodes()).containsExactly(first.getCluster().getLocalMember().getUuid().toString());
    }

    @Test
    @Tag("extended")
    void onlyTheHubThatMergesIntoTheOtherClusterEnds() {
        try (HazelcastMembers network = HazelcastMembers.onMockNetwork(2)) {
            HazelcastInstance one = network.start(config(OWN));
            HazelcastInstance other = network.start(config(OWN + 1));
            network.split(one, other);
            List<RecordingClusterListener> hubs = List.of(open(one), open(other));
            network.merge(one, other);
            await().untilAsserted(() -> assertThat(hubs).flatMap((hub) -> hub.ends)
                .singleElement()
                .isIn(conflict(OWN, OWN + 1), conflict(OWN + 1, OWN)));
            assertThat(hubs).allSatisfy((hub) -> assertThat(hub.nodes()).hasSize(1));
        }
    }

    private static RecordingClusterListener open(HazelcastInstance member) {
        RecordingClusterListener listener = new RecordingClusterListener();
        new HazelcastCluster(member, "hub").open(listener);
        return listener;
    }

    private HazelcastInstance startAsApplication(int protocol) {
        HazelcastInstance member = Hazelcast.newHazelcastInstance(config(protocol));
        this.ofApplications.add(member);
        return member;
    }

    private Config config(int protocol) {
        Config config = HazelcastConfigs.of(this.members.settings);
        config.getMemberAttributeConfig().setAttribute(ProtocolNumber.ATTRIBUTE, String.valueOf(protocol));
        config.getMapConfig("without-backups").setBackupCount(0);
        return config;
    }

    private static String conflict(int joining, int running) {
        return "A member with ProcessHub protocol " + joining + " cannot join a cluster that uses protocol " + running
                + ".";
    }

}
