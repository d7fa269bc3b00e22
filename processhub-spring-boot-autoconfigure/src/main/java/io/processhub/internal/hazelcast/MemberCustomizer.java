package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.config.ListenerConfig;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.internal.hazelcast.MemberPortProbe.Census;
import io.processhub.internal.hazelcast.bridge.MemberLauncher;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.hazelcast.recovery.ClusterRecovery;
import io.processhub.internal.hazelcast.tls.Handshakes;
import io.processhub.internal.hazelcast.tls.TlsContext;
import org.jspecify.annotations.Nullable;

/**
 * Customizes logging, TLS and the search for other members, for one member that
 * ProcessHub starts. Other Hazelcast instances in the JVM are not affected.
 */
public final class MemberCustomizer implements MemberLauncher.Callbacks {

    /**
     * How long a starting member waits for the only other member if that member is
     * paused.
     */
    private static final Duration PAUSED_PEER_TIMEOUT = Duration.ofSeconds(30);

    private static final String KEY = "processhub.customizer";

    private final MemberTls tls;

    private final @Nullable Handshakes handshakes;

    private final MemberPortProbe probe;

    /** The addresses of the most recent search. */
    private volatile List<Address> searched = List.of();

    private final PeerMonitor peers = new PeerMonitor();

    private final ClusterRecovery recovery;

    /**
     * Add this object's listeners to the configuration of a member that is about to
     * start.
     */
    public MemberCustomizer(Config config) {
        String clusterName = ClusterSecret.plainName(config);
        this.tls = MemberTls.of(config);
        Supplier<TlsContext> contexts = this.tls.contexts();
        this.handshakes = (contexts != null) ? new Handshakes(contexts, clusterName) : null;
        this.probe = new MemberPortProbe(this.tls, clusterName);
        config.getUserContext().put(KEY, this);
        MemberLogFilter.prepare(config);
        config.addListenerConfig(new ListenerConfig(this.probe));
        config.addListenerConfig(new ListenerConfig(this.peers));
        HazelcastCluster.reportPeers(config, this.peers);
        HazelcastHeartbeat heartbeat = HazelcastHeartbeat.of(config);
        this.recovery = new ClusterRecovery(config, heartbeat.interval(), heartbeat.timeout(), () -> this.searched);
    }

    @Override
    public void starting(MemberNode node) {
        MemberLogFilter.listenTo(node);
    }

    @Override
    public void started(HazelcastInstance member) {
        this.recovery.start(member);
    }

    @Override
    public boolean mayMergeInto(Address target) {
        return this.recovery.mayMergeInto(target);
    }

    @Override
    public Collection<Address> discovered(MemberNode node, Collection<Address> addresses) {
        List<Address> others = others(node, addresses);
        this.peers.searching(
                others.stream().map((address) -> ListedMembers.format(address.getHost(), address.getPort())).toList());
        return candidates(node, addresses);
    }

    @Override
    public Collection<Address> listed(MemberNode node, Collection<Address> addresses) {
        if (node.joinConfig().getTcpIpConfig() instanceof ListedMembers listed) {
            this.peers.searching(listed.describePeers(node.address()));
        }
        return candidates(node, addresses);
    }

    private Collection<Address> candidates(MemberNode node, Collection<Address> addresses) {
        Set<Address> possible = new LinkedHashSet<>(addresses);
        possible.addAll(callers(node));
        this.searched = others(node, possible);
        return this.probe.candidates(this.searched, probeTimeout(node));
    }

    /** Probe the addresses of the most recent search that are not in the cluster. */
    static Census probePeers(HazelcastInstance hazelcast) {
        return (hazelcast.getUserContext().get(KEY) instanceof MemberCustomizer member)
                ? member.probe.census(others(MemberNode.of(hazelcast), member.searched)) : new Census(0, 0);
    }

    @Override
    public @Nullable Handshakes handshakes() {
        return this.handshakes;
    }

    @Override
    public boolean acceptsConnection() {
        return !this.tls.isHidden();
    }

    @Override
    public void searched(MemberNode node) {
        if (this.tls.mismatches().isEmpty()) {
            this.peers.searched(node);
        }
    }

    /**
     * Return the addresses of the members that have connected to this one, so that the
     * search includes them. Hazelcast decides which of two clusters starts a merge, so
     * each must be able to find the other. A member list or service registry may not be
     * enough: it may lack the other member's port or address, or contain a name that
     * cannot be resolved here.
     */
    private static Collection<Address> callers(MemberNode node) {
        return node.isJoined() ? node.connectedAddresses() : List.of();
    }

    /**
     * Return how long to keep probing a port that does not respond. A scanned local port
     * is not waited for, because it may belong to any program. A starting member does
     * wait for a configured address, because that almost certainly belongs to a member.
     */
    private static Duration probeTimeout(MemberNode node) {
        boolean scansLocalPorts = node.joinConfig().getTcpIpConfig() instanceof LocalMembers;
        return (scansLocalPorts || node.isJoined()) ? Duration.ZERO : PAUSED_PEER_TIMEOUT;
    }

    /** Return the addresses that do not belong to current members. */
    private static List<Address> others(MemberNode node, Collection<Address> addresses) {
        return addresses.stream().filter((address) -> !node.hasMember(address)).toList();
    }

}
