package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.ListenerConfig;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.instance.AddressPicker;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.cluster.impl.DiscoveryJoiner;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.config.AliasedDiscoveryConfigUtils;
import com.hazelcast.internal.nio.Connection;
import com.hazelcast.spi.properties.ClusterProperty;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import org.jspecify.annotations.Nullable;

/** What a Hazelcast member of our own does in another way than others in its JVM. */
public class MemberContext extends DefaultNodeContext {

    /** How long the only other member may pause while this one starts. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final MemberPortProbe greeting = new MemberPortProbe();

    private final PeerMonitor peers = new PeerMonitor();

    /**
     * For one member.
     * @param config of which it will be made
     */
    public MemberContext(Config config) {
        MemberLog.prepare(config);
        config.addListenerConfig(new ListenerConfig(this.greeting));
        config.addListenerConfig(new ListenerConfig(this.peers));
        HazelcastCluster.reportPeers(config, this.peers);
    }

    /** The first thing a member asks for. */
    @Override
    public AddressPicker createAddressPicker(Node node) {
        MemberLog.listenTo(node);
        return super.createAddressPicker(node);
    }

    /** Whoever is no member is not waited for, wherever members are looked for. */
    @Override
    public @Nullable Joiner createJoiner(Node node) {
        Joiner joiner = super.createJoiner(node);
        if (joiner instanceof DiscoveryJoiner) {
            return new DiscoveryJoiner(node, node.discoveryService, usesPublicAddresses(node)) {

                @Override
                protected Collection<Address> getPossibleAddresses() {
                    List<Address> others = others(node, super.getPossibleAddresses());
                    MemberContext.this.peers.searching(others.stream()
                        .map((address) -> ListedMembers.format(address.getHost(), address.getPort()))
                        .toList());
                    return MemberContext.this.greeting.withoutStrangers(others, patience(node));
                }

                @Override
                public void doJoin() {
                    super.doJoin();
                    MemberContext.this.peers.searched(node);
                }

                @Override
                public void searchForOtherClusters() {
                    super.searchForOtherClusters();
                    MemberContext.this.peers.searched(node);
                }

            };
        }
        return (joiner instanceof TcpIpJoiner) ? new TcpIpJoiner(node) {

            @Override
            protected Collection<Address> getPossibleAddresses() {
                Set<Address> possible = new HashSet<>(super.getPossibleAddresses());
                possible.addAll(callers(node));
                if (addresses(node) instanceof ListedMembers listed) {
                    MemberContext.this.peers.searching(listed.describePeers(node.getThisAddress()));
                }
                return MemberContext.this.greeting.withoutStrangers(others(node, possible), patience(node));
            }

            @Override
            public void doJoin() {
                super.doJoin();
                MemberContext.this.peers.searched(node);
            }

            @Override
            public void searchForOtherClusters() {
                super.searchForOtherClusters();
                MemberContext.this.peers.searched(node);
            }

        } : joiner;
    }

    /**
     * Return the members that have connected to this one. This member may not know their
     * addresses (a later port, a name that it cannot resolve, a shorter list), and
     * Hazelcast decides which of two clusters has to start the merge.
     */
    private static Collection<Address> callers(Node node) {
        if (!node.getClusterService().isJoined()) {
            return List.of();
        }
        return node.getServer()
            .getConnectionManager(EndpointQualifier.MEMBER)
            .getConnections()
            .stream()
            .map(Connection::getRemoteAddress)
            .filter(Objects::nonNull)
            .toList();
    }

    /** Whether members are looked for on the ports of this machine. */
    private static boolean looksHere(Node node) {
        return addresses(node) instanceof LocalMembers;
    }

    private static TcpIpConfig addresses(Node node) {
        return ConfigAccessor.getActiveMemberNetworkConfig(node.getConfig()).getJoin().getTcpIpConfig();
    }

    /**
     * On a port of this machine there may be any program, which must not hold up a start;
     * at an address that was named there is hardly another one.
     */
    private static Duration patience(Node node) {
        return (looksHere(node) || node.getClusterService().isJoined()) ? Duration.ZERO : PATIENCE;
    }

    /** Without those who are in the cluster already, whom nobody looks for. */
    private static List<Address> others(Node node, Collection<Address> addresses) {
        return addresses.stream().filter((address) -> node.getClusterService().getMember(address) == null).toList();
    }

    /** As Hazelcast finds it out. */
    private static boolean usesPublicAddresses(Node node) {
        return node.getProperties().getBoolean(ClusterProperty.DISCOVERY_SPI_PUBLIC_IP_ENABLED)
                || AliasedDiscoveryConfigUtils
                    .allUsePublicAddress(AliasedDiscoveryConfigUtils.aliasedDiscoveryConfigsFrom(
                            ConfigAccessor.getActiveMemberNetworkConfig(node.getConfig()).getJoin()));
    }

}
