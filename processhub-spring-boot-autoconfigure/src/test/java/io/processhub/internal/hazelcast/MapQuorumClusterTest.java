package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import com.hazelcast.config.Config;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionException;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HigherEpochMergePolicy;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

/**
 * Tests the split-brain protection that rejects registry writes when too few nodes are
 * connected.
 */
@Tag("quorum")
@Tag("cluster")
@NullUnmarked
@Tag("extended")
class MapQuorumClusterTest {

    @AutoClose
    private final HazelcastMembers members = new HazelcastMembers(0);

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(2);

    @Test
    void writesSucceedBeforeTheFirstHeartbeat() throws Exception {
        MapQuorum quorum = new MapQuorum(1);
        HazelcastInstance member = this.members.start(config(quorum).setProperty(HazelcastHeartbeat.INTERVAL, "600")
            .setProperty(HazelcastHeartbeat.TIMEOUT, "1800"));
        assertTimeoutPreemptively(TestApplications.LONG,
                () -> MapProtection.awaitFirstEvaluation(member, "hub", quorum));
        assertThat(write(member, "hub", "a")).isNotNull();
    }

    @Test
    void firstQuorumCheckIsNotAwaitedIfItWouldFail() {
        MapQuorum quorum = new MapQuorum(2);
        HazelcastInstance member = this.members.start(config(quorum).setProperty(HazelcastHeartbeat.INTERVAL, "600")
            .setProperty(HazelcastHeartbeat.TIMEOUT, "1800"));
        assertTimeoutPreemptively(TestApplications.LONG,
                () -> MapProtection.awaitFirstEvaluation(member, "hub", quorum));
        assertTimeoutPreemptively(TestApplications.LONG,
                () -> MapProtection.awaitFirstEvaluation(member, "other", quorum));
    }

    @Test
    void readsSucceedWithoutQuorum() throws Exception {
        HazelcastInstance member = start(new MapQuorum(2));
        HazelcastRegistryMap map = new HazelcastRegistryMap(member, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        assertThat(
                map.scan(new RegistryView(), Instant.EPOCH, Set.of()).toCompletableFuture().get(30, TimeUnit.SECONDS))
            .isNotNull();
    }

    @Test
    void eachHubHasItsOwnQuorumSize() throws Exception {
        Config config = HazelcastConfigs.protect(HazelcastConfigs.of(this.members.settings), "hub", new MapQuorum(1));
        MapQuorum other = new MapQuorum(2);
        HazelcastInstance member = this.members.start(HazelcastConfigs.protect(config, "other", other));
        awaitWrite(member, "a");
        assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> write(member, "other", "b"))
            .withCauseInstanceOf(SplitBrainProtectionException.class);
        assertThat(write(member, "unprotected", "c")).isNotNull();
        other.require(0);
        await().ignoreExceptions().until(() -> write(member, "other", "b") != null);
    }

    @Test
    void sideWithoutQuorumCannotWriteAndMergesAfterSplit() {
        HazelcastInstance winner = this.network.start(config(new MapQuorum(1)));
        HazelcastInstance loser = this.network.start(config(new MapQuorum(2)));
        awaitWrite(winner, "shared");
        awaitWrite(loser, "shared too");
        this.network.split(winner, loser);
        // Hazelcast evaluates the protection asynchronously.
        await().until(() -> !loser.getSplitBrainProtectionService()
            .getSplitBrainProtection(HazelcastConfigs.registryName("hub"))
            .hasMinimumSize());
        await().untilAsserted(() -> assertRejected(loser, "lost"));
        awaitWrite(winner, "won");
        this.network.merge(winner, loser);
        awaitWrite(loser, "merged");
        await().untilAsserted(() -> assertThat(keys(winner, loser)).containsExactlyInAnyOrder("shared", "shared too",
                "won", "merged"));
    }

    @Test
    void applicationMapSettingsArePreserved() {
        MapConfig own = new MapConfig(HazelcastConfigs.registryName("hub")).setBackupCount(2)
            .setSplitBrainProtectionName("own");
        Config config = HazelcastConfigs.protect(new Config().addMapConfig(own), "hub", new MapQuorum(2));
        assertThat(config.getSplitBrainProtectionConfigs()).isEmpty();
        assertThat(config.findMapConfig(HazelcastConfigs.registryName("hub"))).satisfies((map) -> {
            assertThat(map.getSplitBrainProtectionName()).isEqualTo("own");
            assertThat(map.getBackupCount()).isEqualTo(2);
        });
    }

    @Test
    void protectionIsAddedToExistingMapSettings() {
        Config config = HazelcastConfigs.protect(HazelcastConfigs.of(this.members.settings), "hub", new MapQuorum(2));
        MapConfig map = config.findMapConfig(HazelcastConfigs.registryName("hub"));
        assertThat(map.getSplitBrainProtectionName()).isEqualTo(HazelcastConfigs.registryName("hub"));
        assertThat(map.getMergePolicyConfig().getPolicy()).isEqualTo(HigherEpochMergePolicy.class.getName());
        assertThat(HazelcastConfigs.protect(config, "hub", new MapQuorum(3)).getSplitBrainProtectionConfigs())
            .hasSize(1);
    }

    @Test
    void unprotectedMapCausesWarning() {
        HazelcastInstance member = start(new MapQuorum(1));
        assertThat(HazelcastRequirements.protectionWarning(member, "hub")).isNull();
        assertThat(HazelcastRequirements.protectionWarning(member, "other"))
            .contains("no split-brain protection for the map 'processhub.other.registry'", "HazelcastConfigs.protect");
    }

    private HazelcastInstance start(MapQuorum quorum) {
        return this.members.start(config(quorum));
    }

    private Config config(MapQuorum quorum) {
        return HazelcastConfigs.protect(HazelcastConfigs.of(this.members.settings), "hub", quorum);
    }

    private static void assertRejected(HazelcastInstance member, String key) {
        assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> write(member, "hub", key))
            .withCauseInstanceOf(SplitBrainProtectionException.class);
    }

    /**
     * Wait until a write succeeds. Hazelcast evaluates the quorum only on heartbeats,
     * first one interval after startup.
     */
    private static void awaitWrite(HazelcastInstance member, String key) {
        await().ignoreExceptionsMatching((ex) -> ex.getCause() instanceof SplitBrainProtectionException)
            .untilAsserted(() -> assertThat(write(member, "hub", key)).isNotNull());
    }

    private static ChildRecord write(HazelcastInstance member, String hubId, String key) throws Exception {
        return new HazelcastRegistryMap(member, hubId, HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO)
            .apply(List.of(new RegistryCommand.Create(ChildSpec.of(key, "type", null), 1, new MemberId("member"),
                    Role.ACTIVE, 1, false)))
            .toCompletableFuture()
            .get(30, TimeUnit.SECONDS)
            .getFirst();
    }

    /**
     * Collect the keys from all given members, because each scans only its own
     * partitions.
     */
    private static List<String> keys(HazelcastInstance... members) throws Exception {
        List<String> keys = new ArrayList<>();
        for (HazelcastInstance member : members) {
            new HazelcastRegistryMap(member, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO)
                .scan(new RegistryView(), Instant.EPOCH, Set.of())
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .newer()
                .forEach((row) -> keys.add(row.key().value()));
        }
        return keys;
    }

}
