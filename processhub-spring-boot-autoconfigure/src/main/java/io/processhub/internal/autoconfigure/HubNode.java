package io.processhub.internal.autoconfigure;

import java.util.List;
import java.util.function.Supplier;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.coordination.HubSettings;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.internal.hazelcast.HazelcastRequirements;
import io.processhub.internal.hazelcast.MapProtection;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.HubStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;

/**
 * The Hazelcast instance that a hub uses, after a check that it can.
 *
 * @param hazelcast a member, ours or the application's
 * @param cluster the hub's view of it
 */
record HubNode(HazelcastInstance hazelcast, Cluster cluster) implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(HubNode.class);

    private static final String ACTION = """
            Do one of these:
                - Define a bean of type com.hazelcast.config.Config instead of a HazelcastInstance: it is completed.
                - Pass the configuration through io.processhub.hazelcast.HazelcastConfigs.complete(config) before \
            the instance is made of it.
                - Define the bean by @Bean(defaultCandidate = false): the hub then starts a member of its own.""";

    HubNode {
        List<String> missing = missingFrom(hazelcast);
        if (!missing.isEmpty()) {
            throw unsuitable(missing);
        }
        String warning = HazelcastRequirements.versionWarning(hazelcast);
        if (warning != null) {
            log.warn(warning);
        }
    }

    /**
     * The node of a hub, once its maps may be written.
     * @param own a member of our own, null if the application has one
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
        MapProtection.awaitFirstLook(hazelcast, settings.hubId(), maps.quorum());
        return node;
    }

    private static HubStartException unsuitable(List<String> missing) {
        return HubStartException.listing("The hub cannot use the application's Hazelcast instance as it is", missing,
                ACTION);
    }

    /**
     * What quorum strategies ask of an instance of the application.
     * @throws HubStartException if its heartbeat is too fast for the lease
     */
    private void checkQuorum(HubSettings settings) {
        if (!ExpectedFailover.needsQuorum(settings.partitionTolerance())) {
            return;
        }
        LeaseCheck.ofApplications(settings, heartbeat()).require();
        String warning = HazelcastRequirements.protectionWarning(this.hazelcast, settings.hubId());
        if (warning != null) {
            log.warn(warning);
        }
    }

    /**
     * What durable children ask of an instance of the application.
     * @throws HubStartException if its registry map is not kept in the store
     */
    private void requireStore(String hubId) {
        String missing = HazelcastRequirements.missingStore(this.hazelcast, hubId);
        if (missing != null) {
            throw unsuitable(List.of(missing));
        }
    }

    /**
     * Finds out whether only members with the secret of the settings can join.
     * @throws HubStartException if the application made the instance without
     */
    void requireSecret() {
        if (!ClusterSecret.isIn(this.hazelcast.getConfig())) {
            throw unsuitable(
                    List.of("Members join it that do not know processhub.cluster.secret: pass its configuration through"
                            + " io.processhub.hazelcast.ClusterSecret.addTo before the instance is made of it."));
        }
    }

    @Override
    public void close() {
        this.cluster.close();
    }

    HazelcastHeartbeat heartbeat() {
        return HazelcastHeartbeat.of(this.hazelcast.getConfig());
    }

    /** Whether children can run on it. A client that is not connected cannot say. */
    static boolean isMember(HazelcastInstance hazelcast) {
        return !hazelcast.getClass().getName().startsWith("com.hazelcast.client.")
                && hazelcast.getLocalEndpoint() instanceof Member;
    }

    /** The only member among the instances of an application, or what it injects. */
    static HazelcastInstance memberOf(ObjectProvider<HazelcastInstance> applications) {
        List<HazelcastInstance> members = applications.stream().filter(HubNode::isMember).toList();
        return (members.size() == 1) ? members.getFirst() : applications.getObject();
    }

    private static List<String> missingFrom(HazelcastInstance hazelcast) {
        return isMember(hazelcast) ? HazelcastRequirements.missingFrom(hazelcast)
                : List.of("It is a client, and children need members to run on.");
    }

}
