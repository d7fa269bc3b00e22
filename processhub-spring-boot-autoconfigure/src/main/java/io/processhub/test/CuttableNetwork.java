package io.processhub.test;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.config.SocketInterceptorConfig;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.nio.MemberSocketInterceptor;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.hazelcast.MemberContext;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one Hazelcast member to others on this machine, over real sockets.
 * Those to a port that is cut are closed, and no new ones are made.
 */
final class CuttableNetwork
        implements HazelcastMember.Starter, MemberSocketInterceptor, ConnectionListener<ServerConnection> {

    private final Supplier<List<String>> others;

    private final Set<Integer> cut = ConcurrentHashMap.newKeySet();

    private volatile @Nullable HazelcastInstance member;

    /** Others ask for it also while this member ends. */
    private volatile int port;

    /**
     * Network of a member that has not started.
     * @param others addresses of those that run; asked whenever somebody is looked for
     */
    CuttableNetwork(Supplier<List<String>> others) {
        this.others = others;
    }

    @Override
    public HazelcastInstance start(Config config) {
        // members come and go often, and each time all partitions are moved or looked at
        config.setProperty("hazelcast.partition.count", "31")
            .setProperty("hazelcast.merge.first.run.delay.seconds", "1")
            .setProperty("hazelcast.merge.next.run.delay.seconds", "1")
            // who is gone is known by its connections; a pause of the JVM is one of all
            // members
            .setProperty("hazelcast.max.no.heartbeat.seconds", "60")
            // those who have gone are not waited for
            .setProperty("hazelcast.tcp.join.previously.joined.member.address.retention.seconds", "0");
        JoinConfig join = new JoinConfig().setTcpIpConfig(new Others().setEnabled(true));
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        config.getNetworkConfig().setJoin(join);
        config.getAdvancedNetworkConfig().setJoin(join);
        SocketInterceptorConfig asked = new SocketInterceptorConfig().setEnabled(true).setImplementation(this);
        config.getNetworkConfig().setSocketInterceptorConfig(asked);
        if (config.getAdvancedNetworkConfig()
            .getEndpointConfigs()
            .get(EndpointQualifier.MEMBER) instanceof ServerSocketEndpointConfig members) {
            members.setSocketInterceptorConfig(asked);
        }
        HazelcastInstance started = HazelcastInstanceFactory.newHazelcastInstance(config, config.getInstanceName(),
                new Context(config));
        this.port = node(started).getThisAddress().getPort();
        this.member = started;
        node(started).getServer().addConnectionListener(this);
        return started;
    }

    /**
     * The member.
     * @throws IllegalStateException if the application has started one itself
     */
    HazelcastInstance member() {
        HazelcastInstance started = this.member;
        if (started == null) {
            throw new IllegalStateException("The application brings its own Hazelcast instance (expected: none, so"
                    + " that its members can be killed and cut off).");
        }
        return started;
    }

    private static Node node(HazelcastInstance instance) {
        return ((HazelcastInstanceProxy) instance).getOriginal().node;
    }

    int port() {
        return this.port;
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    void cut(Set<Integer> ports) {
        this.cut.addAll(ports);
        node(member()).getServer().getConnections().forEach(this::connectionAdded);
    }

    void mend() {
        this.cut.clear();
    }

    @Override
    public void init(Properties properties) {
    }

    @Override
    public void onAccept(Socket socket) {
        // whoever connects is asked
    }

    @Override
    public void onConnect(Socket socket) throws IOException {
        if (this.cut.contains(socket.getPort())) {
            throw new IOException("the network is cut");
        }
    }

    /** Also one that was on its way when the network was cut. */
    @Override
    public void connectionAdded(ServerConnection connection) {
        if (connection.getRemoteAddress() != null && this.cut.contains(connection.getRemoteAddress().getPort())) {
            connection.close("the network is cut", null);
        }
    }

    @Override
    public void connectionRemoved(ServerConnection connection) {
    }

    private final class Others extends TcpIpConfig {

        @Override
        public List<String> getMembers() {
            return CuttableNetwork.this.others.get();
        }

    }

    /** Hazelcast Community knows interceptors, and leaves it to others to bring one. */
    private final class Context extends MemberContext {

        Context(Config config) {
            super(config);
        }

        @Override
        public NodeExtension createNodeExtension(Node node) {
            return new DefaultNodeExtension(node) {

                @Override
                public MemberSocketInterceptor getSocketInterceptor(EndpointQualifier qualifier) {
                    return CuttableNetwork.this;
                }

            };
        }

    }

}
