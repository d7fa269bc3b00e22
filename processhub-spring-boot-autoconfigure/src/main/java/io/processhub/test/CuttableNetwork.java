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
import com.hazelcast.nio.MemberSocketInterceptor;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.hazelcast.MemberCustomizer;
import io.processhub.internal.hazelcast.bridge.MemberLauncher;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import org.jspecify.annotations.Nullable;

/**
 * Controls the socket connections from one Hazelcast member to the others on this
 * machine. When a port is cut off, existing connections to it are closed and new ones are
 * rejected.
 */
final class CuttableNetwork implements HazelcastMember.Starter, MemberSocketInterceptor {

    private final Supplier<List<String>> others;

    private final Set<Integer> cut = ConcurrentHashMap.newKeySet();

    private volatile @Nullable HazelcastInstance member;

    /** Cached because other members read the port even while this member shuts down. */
    private volatile int port;

    /**
     * Create the network for a member that has not started yet.
     * @param others supplies the addresses of the running members for each discovery
     * attempt
     */
    CuttableNetwork(Supplier<List<String>> others) {
        this.others = others;
    }

    @Override
    public HazelcastInstance start(Config config) {
        // Use few partitions, because every membership change migrates or checks all of
        // them.
        config.setProperty("hazelcast.partition.count", "31")
            .setProperty("hazelcast.merge.first.run.delay.seconds", "1")
            .setProperty("hazelcast.merge.next.run.delay.seconds", "1")
            // Closed connections reveal lost members, and a JVM pause affects all members
            // alike, so heartbeats need not time out.
            .setProperty("hazelcast.max.no.heartbeat.seconds", "60")
            // Do not wait for members that have left.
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
        HazelcastInstance started = MemberLauncher.start(config, new MemberCustomizer(config), this);
        this.port = MemberNode.of(started).address().getPort();
        this.member = started;
        // A connection may be in progress at the moment of a cut.
        MemberNode.of(started).closeNewConnections(this.cut::contains, "the network is cut");
        return started;
    }

    /**
     * Return the Hazelcast member.
     * @throws IllegalStateException if the application has started its own instance
     */
    HazelcastInstance member() {
        HazelcastInstance started = this.member;
        if (started == null) {
            throw new IllegalStateException("The application provides its own Hazelcast instance, so the test kit"
                    + " cannot kill or disconnect members. Remove that instance from the test's configuration.");
        }
        return started;
    }

    int port() {
        return this.port;
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    void cut(Set<Integer> ports) {
        this.cut.addAll(ports);
        MemberNode.of(member()).closeConnections(this.cut::contains, "the network is cut");
    }

    void restore() {
        this.cut.clear();
    }

    @Override
    public void init(Properties properties) {
    }

    @Override
    public void onAccept(Socket socket) {
        // The connecting side performs the check.
    }

    @Override
    public void onConnect(Socket socket) throws IOException {
        if (this.cut.contains(socket.getPort())) {
            throw new IOException("the network is cut");
        }
    }

    private final class Others extends TcpIpConfig {

        @Override
        public List<String> getMembers() {
            return CuttableNetwork.this.others.get();
        }

    }

}
