package io.processhub.internal.hazelcast.bridge;

import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.AliasedDiscoveryConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.AddressPicker;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.cluster.impl.DiscoveryJoiner;
import com.hazelcast.internal.cluster.impl.JoinMessage;
import com.hazelcast.internal.cluster.impl.JoinRequest;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.namespace.impl.NodeEngineThreadLocalContext;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.nio.MemberSocketInterceptor;
import com.hazelcast.spi.properties.ClusterProperty;
import io.processhub.internal.hazelcast.tls.Handshakes;
import io.processhub.internal.hazelcast.wire.ProtocolNumber;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;

/** Starts a Hazelcast member with custom member discovery and connections. */
public final class MemberLauncher {

    private MemberLauncher() {
    }

    /**
     * Start a member and wait until it has joined a cluster or formed its own.
     * @param interceptor called for each socket, or {@code null} for none
     * @throws HubStartException if it was admitted to a cluster with another protocol
     * number
     */
    public static HazelcastInstance start(Config config, Callbacks callbacks,
            @Nullable MemberSocketInterceptor interceptor) {
        HazelcastInstance member = HazelcastInstanceFactory.newHazelcastInstance(config, config.getInstanceName(),
                new Context(callbacks, interceptor));
        // This thread would otherwise retain the member after its shutdown.
        NodeEngineThreadLocalContext.destroyNodeEngineReference();
        try {
            ProtocolNumber.require(member.getCluster().getMembers(), member.getCluster().getLocalMember());
        }
        catch (HubStartException ex) {
            member.getLifecycleService().terminate();
            throw ex;
        }
        callbacks.started(member);
        return member;
    }

    /** Called while a member starts, and whenever it searches for other members. */
    public interface Callbacks {

        /** Called as soon as the member can log. */
        void starting(MemberNode node);

        void started(HazelcastInstance member);

        /** Return the addresses to try, given those from a discovery strategy. */
        Collection<Address> discovered(MemberNode node, Collection<Address> addresses);

        /** Return the addresses to try, given those from the TCP/IP member list. */
        Collection<Address> listed(MemberNode node, Collection<Address> addresses);

        /** Called after each attempt to join or to find another cluster. */
        void searched(MemberNode node);

        /**
         * Return whether to merge into the cluster at an address, as Hazelcast intends.
         */
        boolean mayMergeInto(Address target);

        /** Return what authenticates new connections, or {@code null} if TLS is off. */
        @Nullable Handshakes handshakes();

        /** Return whether to accept an incoming connection. */
        boolean acceptsConnection();

    }

    /** A joiner whose merges can also be started from outside. */
    interface Merger {

        /** Start a merge, unless the member list has changed or one is in progress. */
        void mergeInto(Address target, int memberListVersion);

    }

    private static final class Context extends DefaultNodeContext {

        private final Callbacks callbacks;

        private final @Nullable MemberSocketInterceptor interceptor;

        Context(Callbacks callbacks, @Nullable MemberSocketInterceptor interceptor) {
            this.callbacks = callbacks;
            this.interceptor = interceptor;
        }

        /**
         * Notify the callbacks that the member is starting. Hazelcast calls this method
         * before the others, so it is the earliest opportunity.
         */
        @Override
        public AddressPicker createAddressPicker(Node node) {
            this.callbacks.starting(new MemberNode(node));
            return super.createAddressPicker(node);
        }

        @Override
        public NodeExtension createNodeExtension(Node node) {
            return new DefaultNodeExtension(node) {

                @Override
                public void beforeJoin() {
                    super.beforeJoin();
                    MasterChangeListener.addTo(node);
                    MigrationRetry.addTo(node);
                }

                // Hazelcast shuts down a member whose request fails this check.
                @Override
                public void validateJoinRequest(JoinMessage message) {
                    super.validateJoinRequest(message);
                    if (message instanceof JoinRequest request) {
                        ProtocolNumber.admit(request.getAttributes(), this.node.getLocalMember());
                    }
                }

                // Accept no partitions from a cluster that has admitted this member
                // despite its protocol number.
                @Override
                public boolean isStartCompleted() {
                    return super.isStartCompleted() && ProtocolNumber
                        .conflictWith(this.node.getClusterService().getMembers(), this.node.getLocalMember()) == null;
                }

                @Override
                public @Nullable MemberSocketInterceptor getSocketInterceptor(EndpointQualifier qualifier) {
                    return (Context.this.interceptor != null) ? Context.this.interceptor
                            : super.getSocketInterceptor(qualifier);
                }

                @Override
                public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(
                        ServerContext server) {
                    return super.createChannelInitializerFn(server)
                        .andThen((hazelcast) -> (channel) -> initialize(channel, hazelcast));
                }

            };
        }

        private void initialize(Channel channel, ChannelInitializer hazelcast) throws Exception {
            if (!channel.isClientMode() && !this.callbacks.acceptsConnection()) {
                channel.inboundPipeline().addLast(new Rejection());
            }
            Handshakes handshakes = this.callbacks.handshakes();
            if (handshakes != null) {
                TlsChannel.initialize(channel, hazelcast, handshakes);
            }
            else {
                hazelcast.initChannel(channel);
            }
        }

        @Override
        public @Nullable Joiner createJoiner(Node node) {
            Joiner joiner = super.createJoiner(node);
            if (joiner instanceof DiscoveryJoiner) {
                return new DiscoveringJoiner(node, usesPublicAddresses(node), this.callbacks);
            }
            return (joiner instanceof TcpIpJoiner) ? new ListJoiner(node, this.callbacks) : joiner;
        }

        /**
         * Return whether discovery uses public addresses. This repeats the check that
         * Hazelcast makes when it creates its own {@link DiscoveryJoiner}.
         */
        private static boolean usesPublicAddresses(Node node) {
            JoinConfig join = new MemberNode(node).joinConfig();
            List<AliasedDiscoveryConfig<?>> clouds = List.of(join.getAwsConfig(), join.getGcpConfig(),
                    join.getAzureConfig(), join.getKubernetesConfig(), join.getEurekaConfig());
            List<AliasedDiscoveryConfig<?>> enabled = clouds.stream()
                .filter(AliasedDiscoveryConfig::isEnabled)
                .toList();
            return node.getProperties().getBoolean(ClusterProperty.DISCOVERY_SPI_PUBLIC_IP_ENABLED)
                    || !enabled.isEmpty() && enabled.stream().allMatch(AliasedDiscoveryConfig::isUsePublicIp);
        }

    }

    private static final class DiscoveringJoiner extends DiscoveryJoiner implements Merger {

        private final Callbacks callbacks;

        private final MemberNode member;

        DiscoveringJoiner(Node node, boolean usesPublicAddresses, Callbacks callbacks) {
            super(node, node.discoveryService, usesPublicAddresses);
            this.callbacks = callbacks;
            this.member = new MemberNode(node);
        }

        @Override
        protected Collection<Address> getPossibleAddresses() {
            return this.callbacks.discovered(this.member, super.getPossibleAddresses());
        }

        @Override
        public void doJoin() {
            super.doJoin();
            this.callbacks.searched(this.member);
        }

        @Override
        public void searchForOtherClusters() {
            super.searchForOtherClusters();
            this.callbacks.searched(this.member);
        }

        @Override
        protected void startClusterMerge(Address target, int memberListVersion) {
            if (this.callbacks.mayMergeInto(target)) {
                mergeInto(target, memberListVersion);
            }
        }

        @Override
        public synchronized void mergeInto(Address target, int memberListVersion) {
            if (!MapMergeService.isMerging(this.node.getNodeEngine())) {
                super.startClusterMerge(target, memberListVersion);
            }
        }

    }

    private static final class ListJoiner extends TcpIpJoiner implements Merger {

        private final Callbacks callbacks;

        private final MemberNode member;

        ListJoiner(Node node, Callbacks callbacks) {
            super(node);
            this.callbacks = callbacks;
            this.member = new MemberNode(node);
        }

        @Override
        protected Collection<Address> getPossibleAddresses() {
            return this.callbacks.listed(this.member, super.getPossibleAddresses());
        }

        @Override
        public void doJoin() {
            super.doJoin();
            this.callbacks.searched(this.member);
        }

        @Override
        public void searchForOtherClusters() {
            super.searchForOtherClusters();
            this.callbacks.searched(this.member);
        }

        @Override
        protected void startClusterMerge(Address target, int memberListVersion) {
            if (this.callbacks.mayMergeInto(target)) {
                mergeInto(target, memberListVersion);
            }
        }

        @Override
        public synchronized void mergeInto(Address target, int memberListVersion) {
            if (!MapMergeService.isMerging(this.node.getNodeEngine())) {
                super.startClusterMerge(target, memberListVersion);
            }
        }

    }

    /** Closes a connection before anything is read from it. */
    private static final class Rejection extends InboundHandler<ByteBuffer, ByteBuffer> {

        Rejection() {
            this.src = ByteBuffer.allocate(0);
        }

        @Override
        public HandlerStatus onRead() throws EOFException {
            throw new EOFException("This member does not accept connections yet");
        }

    }

}
