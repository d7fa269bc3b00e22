package io.processhub.internal.hazelcast.bridge;

import java.util.Collection;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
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
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.config.AliasedDiscoveryConfigUtils;
import com.hazelcast.nio.MemberSocketInterceptor;
import com.hazelcast.spi.properties.ClusterProperty;
import org.jspecify.annotations.Nullable;

/** Starts a Hazelcast member whose search for other members can be customized. */
public final class MemberLauncher {

    private MemberLauncher() {
    }

    /**
     * Start a member and wait until it has joined a cluster or formed its own.
     * @param interceptor called for each socket, or {@code null} for none
     */
    public static HazelcastInstance start(Config config, Callbacks callbacks,
            @Nullable MemberSocketInterceptor interceptor) {
        return HazelcastInstanceFactory.newHazelcastInstance(config, config.getInstanceName(),
                new Context(callbacks, interceptor));
    }

    /** Called while a member starts, and whenever it searches for other members. */
    public interface Callbacks {

        /** Called as soon as the member can log. */
        void starting(MemberNode node);

        /** Return the addresses to try, given those from a discovery strategy. */
        Collection<Address> discovered(MemberNode node, Collection<Address> addresses);

        /** Return the addresses to try, given those from the TCP/IP member list. */
        Collection<Address> listed(MemberNode node, Collection<Address> addresses);

        /** Called after each attempt to join or to find another cluster. */
        void searched(MemberNode node);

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
            MemberSocketInterceptor interceptor = this.interceptor;
            return (interceptor == null) ? super.createNodeExtension(node) : new DefaultNodeExtension(node) {

                @Override
                public MemberSocketInterceptor getSocketInterceptor(EndpointQualifier qualifier) {
                    return interceptor;
                }

            };
        }

        @Override
        public @Nullable Joiner createJoiner(Node node) {
            Joiner joiner = super.createJoiner(node);
            MemberNode member = new MemberNode(node);
            if (joiner instanceof DiscoveryJoiner) {
                return new DiscoveryJoiner(node, node.discoveryService, usesPublicAddresses(node, member)) {

                    @Override
                    protected Collection<Address> getPossibleAddresses() {
                        return Context.this.callbacks.discovered(member, super.getPossibleAddresses());
                    }

                    @Override
                    public void doJoin() {
                        super.doJoin();
                        Context.this.callbacks.searched(member);
                    }

                    @Override
                    public void searchForOtherClusters() {
                        super.searchForOtherClusters();
                        Context.this.callbacks.searched(member);
                    }

                };
            }
            return (joiner instanceof TcpIpJoiner) ? new TcpIpJoiner(node) {

                @Override
                protected Collection<Address> getPossibleAddresses() {
                    return Context.this.callbacks.listed(member, super.getPossibleAddresses());
                }

                @Override
                public void doJoin() {
                    super.doJoin();
                    Context.this.callbacks.searched(member);
                }

                @Override
                public void searchForOtherClusters() {
                    super.searchForOtherClusters();
                    Context.this.callbacks.searched(member);
                }

            } : joiner;
        }

        /**
         * Return whether discovery uses public addresses. This repeats the check that
         * Hazelcast makes when it creates its own {@link DiscoveryJoiner}.
         */
        private static boolean usesPublicAddresses(Node node, MemberNode member) {
            return node.getProperties().getBoolean(ClusterProperty.DISCOVERY_SPI_PUBLIC_IP_ENABLED)
                    || AliasedDiscoveryConfigUtils.allUsePublicAddress(
                            AliasedDiscoveryConfigUtils.aliasedDiscoveryConfigsFrom(member.joinConfig()));
        }

    }

}
