package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.function.Supplier;

import com.hazelcast.client.HazelcastClientNotActiveException;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.hazelcast.HazelcastRequirements;
import io.processhub.internal.hazelcast.MapProtection;
import io.processhub.internal.hazelcast.MemberTls;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;

/**
 * The Hazelcast member that a hub uses, verified to be suitable.
 */
final class HubNode implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(HubNode.class);

    private static final String ACTION = """
            Do one of these:
                - Define a bean of type com.hazelcast.config.Config instead of a HazelcastInstance. ProcessHub adds its settings.
                - Pass the configuration through io.processhub.hazelcast.HazelcastConfigs.complete(config) before \
            creating the instance.
                - Declare the instance with @Bean(defaultCandidate = false). The hub then starts its own member.""";

    private final HazelcastInstance hazelcast;

    private final HazelcastCluster cluster;

    /**
     * Create an instance.
     * @param hazelcast the member, started by ProcessHub or by the application
     * @param cluster the hub's connection to the other members
     */
    HubNode(HazelcastInstance hazelcast, HazelcastCluster cluster) {
        List<String> missing = missingFrom(hazelcast);
        if (!missing.isEmpty()) {
            throw unsuitable(missing);
        }
        this.hazelcast = hazelcast;
        this.cluster = cluster;
    }

    HazelcastInstance hazelcast() {
        return this.hazelcast;
    }

    HazelcastCluster cluster() {
        return this.cluster;
    }

    /**
     * Create a hub's node, and wait until its maps accept writes.
     * @param own the member that ProcessHub started, or {@code null} to use the
     * application's
     */
    static HubNode of(HubSettings settings, @Nullable HazelcastInstance own, Supplier<HazelcastInstance> applications,
            HubMaps maps) throws InterruptedException {
        HazelcastInstance hazelcast = (own != null) ? own : applications.get();
        HubNode node = new HubNode(hazelcast, new HazelcastCluster(hazelcast, settings.hubId()));
        if (own == null) {
            node.checkQuorum(settings);
            if (maps.stores().get() != null) {
                node.requireStore(settings.hubId());
            }
        }
        MapProtection.awaitFirstEvaluation(hazelcast, settings.hubId(), maps.quorum());
        return node;
    }

    private static HubStartException unsuitable(List<String> missing) {
        return HubStartException.listing("The hub cannot use the application's Hazelcast instance", missing, ACTION);
    }

    /**
     * Check that the application's instance suits a quorum strategy.
     * @throws HubStartException if its heartbeat timeout is too short for the lease
     */
    private void checkQuorum(HubSettings settings) {
        if (!ExpectedFailover.needsQuorum(settings.partitionTolerance())) {
            return;
        }
        LeaseCheck.requireAll(List.of(settings), (hub) -> LeaseCheck.ofApplications(hub, heartbeat()));
        String warning = HazelcastRequirements.protectionWarning(this.hazelcast, settings.hubId());
        if (warning != null) {
            log.warn(warning);
        }
    }

    /**
     * Check that the application's instance suits durable children.
     * @throws HubStartException if its maps are not backed by the durable stores
     */
    private void requireStore(String hubId) {
        String missing = HazelcastRequirements.missingStore(this.hazelcast, hubId);
        if (missing != null) {
            throw unsuitable(List.of(missing));
        }
    }

    /**
     * Check that only members with the configured secret can join.
     * @throws HubStartException if the application created the instance without it
     */
    void requireSecret() {
        if (!ClusterSecret.isIn(this.hazelcast.getConfig())) {
            throw unsuitable(
                    List.of("Members can join the instance without processhub.cluster.secret: pass its configuration "
                            + "through io.processhub.hazelcast.ClusterSecret.addTo before creating the instance."));
        }
    }

    /**
     * Check that the member uses TLS if it is configured.
     * @throws HubStartException if the application created the instance
     */
    void checkTls(MemberTls tls) {
        if (tls.isEnabled() && !tls.isIn(this.hazelcast.getConfig())) {
            throw cannotUseTls("a HazelcastInstance");
        }
    }

    /** Report that the application's Hazelcast may accept clients or multicast. */
    static HubStartException cannotUseTls(String bean) {
        return new HubStartException(
                "The database preset, processhub.cluster.ssl.generate-keys or processhub.cluster.ssl.bundle turns on TLS, but the application provides "
                        + bean + ". ProcessHub can protect only the Hazelcast member that it configures itself.",
                "Remove the application's Hazelcast configuration, or create its instance in a method annotated with"
                        + " @Bean(defaultCandidate = false). The hub then starts its own member, with TLS."
                        + " To keep that Hazelcast without TLS, remove processhub.preset and processhub.cluster.ssl, and add these lines:"
                        + "\n    processhub.durability.store=jdbc\n    processhub.partition-tolerance.strategy=database"
                        + "\n    processhub.cluster.ssl.generate-keys=false");
    }

    @Override
    public void close() {
        this.cluster.close();
    }

    HazelcastHeartbeat heartbeat() {
        return HazelcastHeartbeat.of(this.hazelcast.getConfig());
    }

    /**
     * Return whether the Hazelcast instance is a member rather than a client. A client
     * has no local member, whether or not it is connected.
     */
    static boolean isMember(HazelcastInstance hazelcast) {
        try {
            return hazelcast.getCluster().getLocalMember() != null;
        }
        catch (UnsupportedOperationException | HazelcastClientNotActiveException ex) {
            return false;
        }
    }

    /**
     * Choose among the application's Hazelcast instances. If exactly one is a member
     * rather than a client, return it. Otherwise return the one that Spring would inject.
     */
    static HazelcastInstance memberOf(ObjectProvider<HazelcastInstance> applications) {
        List<HazelcastInstance> members = applications.stream().filter(HubNode::isMember).toList();
        return (members.size() == 1) ? members.getFirst() : applications.getObject();
    }

    private static List<String> missingFrom(HazelcastInstance hazelcast) {
        return isMember(hazelcast) ? HazelcastRequirements.missingFrom(hazelcast)
                : List.of("The instance is a client, but children can run only on members.");
    }

}
