package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

import com.hazelcast.config.Config;
import com.hazelcast.config.InterfacesConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.hazelcast.bridge.MemberLauncher;
import io.processhub.internal.hazelcast.wire.ProtocolNumber;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.startup.StartupWait;

/** Starts Hazelcast members, and explains why a start failed. */
public final class HazelcastMember {

    /**
     * Replaces {@link #start(Config)} if there is a bean of this type. The test kit uses
     * it to simulate network partitions.
     */
    @FunctionalInterface
    public interface Starter {

        /** Start a member and wait until it has joined a cluster or formed its own. */
        HazelcastInstance start(Config config);

    }

    private HazelcastMember() {
    }

    /**
     * Start a member and wait until it has joined a cluster or formed its own. The caller
     * must shut it down. No resources remain open if the start fails.
     * @throws HubStartException if all permitted ports are in use, or the cluster rejects
     * the member
     * @throws IllegalStateException if the JVM begins to shut down in the meantime
     */
    public static HazelcastInstance start(Config config) {
        TrainingRun.isolate(config);
        try (StartupWait wait = StartupWait.begin("to join the cluster '" + ClusterSecret.plainName(config)
                + "' (up to two minutes). For details, set logging.level.com.hazelcast to info.")) {
            return start(config, wait);
        }
    }

    private static HazelcastInstance start(Config config, StartupWait wait) {
        try {
            return MemberLauncher.start(config, new MemberCustomizer(config), null);
        }
        catch (HazelcastException ex) {
            if (ex.getCause() instanceof BindException && hasLocalAddress(config)) {
                throw portInUse(config, ex);
            }
            throw ex;
        }
        catch (IllegalStateException ex) {
            if (wait.isInterrupted()) {
                throw new IllegalStateException("Interrupted while waiting to join the cluster", ex);
            }
            throw joinFailure(ex);
        }
    }

    private static HubStartException joinFailure(IllegalStateException cause) {
        return new HubStartException(
                "This member failed to join the cluster. It runs Hazelcast " + HazelcastInternals.version()
                        + " and ProcessHub protocol " + ProtocolNumber.OWN + ". Cause: " + cause.getMessage() + ".",
                "Use the same protocol number of ProcessHub, and the same major and minor version of Hazelcast, on all members."
                        + " Changing either requires a stop of all members. Spring Boot chooses the version of Hazelcast unless"
                        + " the build overrides it. The com.hazelcast log messages above name the cause.",
                cause);
    }

    /**
     * Return whether the member's address belongs to this machine. Hazelcast selects such
     * an address unless the property overrides it. Without the property, this method
     * tests the loopback address.
     */
    private static boolean hasLocalAddress(Config config) {
        String address = config.getProperty("hazelcast.local.localAddress");
        try (ServerSocket _ = new ServerSocket(0, 1, InetAddress.getByName(address))) {
            return true;
        }
        catch (IOException ex) {
            return false;
        }
    }

    private static HubStartException portInUse(Config config, HazelcastException cause) {
        if (config.getAdvancedNetworkConfig().isEnabled() && config.getAdvancedNetworkConfig()
            .getEndpointConfigs()
            .get(EndpointQualifier.MEMBER) instanceof ServerSocketEndpointConfig members) {
            return portInUse(members.getInterfaces(), members.getPort(),
                    members.isPortAutoIncrement() ? members.getPortCount() : 1, cause);
        }
        NetworkConfig network = config.getNetworkConfig();
        return portInUse(network.getInterfaces(), network.getPort(),
                network.isPortAutoIncrement() ? network.getPortCount() : 1, cause);
    }

    private static HubStartException portInUse(InterfacesConfig interfaces, int port, int count,
            HazelcastException cause) {
        String address = String.join(", ", interfaces.getInterfaces());
        String where = address.isEmpty() ? "this machine" : address;
        return (count == 1)
                ? new HubStartException(
                        "This member of the hub could not listen on " + where + ", port " + port + ": it is in use.",
                        "Stop the process that listens on this port, or change processhub.cluster.port and update"
                                + " processhub.cluster.join.members on all members.",
                        cause)
                : new HubStartException(
                        "This member of the hub could not listen on " + where + ": all ports from " + port + " to "
                                + (port + count - 1) + " are in use.",
                        "Stop the processes that listen on these ports, or change processhub.cluster.port.", cause);
    }

}
