package io.processhub.internal.hazelcast;

import java.net.BindException;

import com.hazelcast.config.Config;
import com.hazelcast.config.InterfacesConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.hazelcast.bridge.MemberLauncher;
import io.processhub.internal.runtime.HubStartException;
import io.processhub.internal.runtime.StartupWait;

/** Starts Hazelcast members of our own. */
public final class HazelcastMember {

    /**
     * Starts members in another way than {@link #start(Config)}, if there is a bean of
     * this type: tests put a network between them that they can cut.
     */
    @FunctionalInterface
    public interface Starter {

        /** Starts a member and waits until it has joined a cluster or formed its own. */
        HazelcastInstance start(Config config);

    }

    private HazelcastMember() {
    }

    /** Starts a member as {@link #start(Config)} does. */
    public static HazelcastInstance start(HazelcastSettings settings) {
        return start(HazelcastConfigs.of(settings));
    }

    /**
     * Starts a member and waits until it has joined a cluster or formed its own. The
     * caller shuts it down. Leaves nothing behind if it fails.
     * @throws HubStartException if every port it may listen on is taken, or its cluster
     * does not take it in
     * @throws IllegalStateException if the JVM is told to end meanwhile
     */
    public static HazelcastInstance start(Config config) {
        TrainingRun.isolate(config);
        try (StartupWait wait = StartupWait.begin("to be taken into the cluster '" + ClusterSecret.plainName(config)
                + "', for two minutes at most; loggers of com.hazelcast tell more at level info")) {
            return start(config, wait);
        }
    }

    private static HazelcastInstance start(Config config, StartupWait wait) {
        try {
            return MemberLauncher.start(config, new MemberContext(config), null);
        }
        catch (HazelcastException ex) {
            if (ex.getCause() instanceof BindException bind && !isForeignAddress(bind)) {
                throw portInUse(config, ex);
            }
            throw ex;
        }
        catch (IllegalStateException ex) {
            if (wait.isInterrupted()) {
                throw new IllegalStateException("interrupted while the member waited to be taken into a cluster", ex);
            }
            throw notTaken(ex);
        }
    }

    private static HubStartException notTaken(IllegalStateException cause) {
        return new HubStartException(
                "This member was not taken into the cluster. It has version " + HazelcastInternals.version()
                        + " of Hazelcast: " + cause.getMessage() + ".",
                "Use the same major and minor version of Hazelcast on all members. Spring Boot chooses the version unless"
                        + " the build overrides it, and changing it requires a stop of all members. For other causes, see the"
                        + " com.hazelcast log messages above.",
                cause);
    }

    /**
     * The operating system says it the same way when the address is not one of this
     * machine.
     */
    private static boolean isForeignAddress(BindException ex) {
        return String.valueOf(ex.getMessage()).contains("assign");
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
                        "End the process listening there, or choose another port by processhub.cluster.port, also in"
                                + " processhub.cluster.join.members of all members.",
                        cause)
                : new HubStartException(
                        "This member of the hub could not listen on " + where + ": all ports from " + port + " to "
                                + (port + count - 1) + " are in use.",
                        "End the processes listening there, or choose another port by processhub.cluster.port.", cause);
    }

}
