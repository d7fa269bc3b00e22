package io.processhub.hazelcast;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.Values;

/**
 * The settings of a Hazelcast member that ProcessHub starts.
 *
 * @param clusterName the cluster name; members with a different name cannot join
 * @param bindAddress the only address on which the member listens; any process that can
 * reach it may join
 * @param port the first port to try
 * @param portCount how many ports to try, starting at {@code port}; ignored for
 * {@link Join#TCP} and {@link Join#KUBERNETES}
 * @param join how members find each other
 * @param members the {@code host:port} addresses for {@link Join#TCP}; each member should
 * list all members
 * @param backups how many other members must have a copy of a registry record before a
 * write is acknowledged, from 1 to 6
 * @param heartbeatInterval the time between heartbeats
 * @param heartbeatTimeout the time without a heartbeat after which a member is removed;
 * values below 4 s also remove members that only pause
 * @param mergeInterval the time between attempts to find the other side of a partition
 * @param callTimeout the timeout for calls to other members
 * @param shutdownTimeout the maximum time to wait for backups during a graceful shutdown
 */
public record HazelcastSettings(String clusterName, String bindAddress, int port, int portCount, Join join,
        List<String> members, int backups, Duration heartbeatInterval, Duration heartbeatTimeout,
        Duration mergeInterval, Duration callTimeout, Duration shutdownTimeout) {

    /** How members find each other. */
    public enum Join {

        /** Join the members that listen in the port range on this machine. */
        AUTO,

        /** Do not join any other member. */
        SINGLE,

        /**
         * Join the members in a list of addresses. Startup fails if the port is in use.
         */
        TCP,

        /**
         * Join the members that a database or a discovery client lists.
         */
        DIRECTORY,

        /**
         * Join the pods that Kubernetes discovery is configured to find. Startup fails if
         * the port is in use.
         */
        KUBERNETES;

        /** Return whether other members expect this member on one specific port. */
        boolean hasFixedPort() {
            return this == TCP || this == KUBERNETES;
        }

    }

    /**
     * The default settings: the cluster {@code processhub} on ports 5701 to 5710 of the
     * loopback address.
     */
    public static final HazelcastSettings DEFAULT = new HazelcastSettings("processhub", "127.0.0.1", 5701, 10,
            Join.AUTO, List.of(), 1, Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(5),
            Duration.ofSeconds(8), Duration.ofSeconds(30));

    /**
     * Validate the settings.
     * @throws IllegalArgumentException if a value is out of range
     */
    public HazelcastSettings {
        members = List.copyOf(members);
        Values.check(!clusterName.isBlank(), "cluster-name", clusterName, "text that is not blank");
        Values.check(!bindAddress.isBlank(), "bind-address", bindAddress, "an address of this machine");
        Values.check(port > 0 && port <= 65535, "port", port, "1 to 65535");
        Values.check(portCount > 0 && port + portCount <= 65536, "port-count", portCount, "1 to " + (65536 - port));
        Values.check(join != Join.TCP || !members.isEmpty(), "members", members, "at least one address");
        Values.check(backups >= 1 && backups <= 6, "backups", backups, "1 to 6");
        Values.check(heartbeatInterval.toSeconds() >= 1 && isWhole(heartbeatInterval), "heartbeat-interval",
                heartbeatInterval, "whole seconds, at least 1 s");
        Values.check(heartbeatTimeout.compareTo(heartbeatInterval) > 0 && isWhole(heartbeatTimeout),
                "heartbeat-timeout", heartbeatTimeout,
                "whole seconds, more than heartbeat-interval, " + heartbeatInterval);
        Values.check(mergeInterval.toSeconds() >= 1, "merge-interval", mergeInterval, "at least 1 s");
        Values.check(callTimeout.toMillis() > 0, "call-timeout", callTimeout, "more than 0");
        Values.check(shutdownTimeout.toSeconds() >= 1, "shutdown-timeout", shutdownTimeout, "at least 1 s");
    }

    /**
     * Return whether the port is in the default range, where members on this machine
     * without a configured port can be found.
     * @return {@code true} if the port is in the range of {@link #DEFAULT}
     */
    public boolean hasUsualPort() {
        return this.port >= DEFAULT.port && this.port < DEFAULT.port + DEFAULT.portCount;
    }

    /** Return whether the duration is in whole seconds, as Hazelcast requires. */
    private static boolean isWhole(Duration duration) {
        return duration.toNanosPart() == 0 && duration.toSeconds() <= Integer.MAX_VALUE;
    }

    /**
     * Return a copy with a different cluster name.
     * @param clusterName the cluster name
     * @return the new settings
     */
    public HazelcastSettings withClusterName(String clusterName) {
        return new HazelcastSettings(clusterName, this.bindAddress, this.port, this.portCount, this.join, this.members,
                this.backups, this.heartbeatInterval, this.heartbeatTimeout, this.mergeInterval, this.callTimeout,
                this.shutdownTimeout);
    }

    /**
     * Return a copy with a different port range.
     * @param port the first port to try
     * @param portCount how many ports to try
     * @return the new settings
     */
    public HazelcastSettings withPorts(int port, int portCount) {
        return new HazelcastSettings(this.clusterName, this.bindAddress, port, portCount, this.join, this.members,
                this.backups, this.heartbeatInterval, this.heartbeatTimeout, this.mergeInterval, this.callTimeout,
                this.shutdownTimeout);
    }

    /**
     * Return a copy with a different way of finding members.
     * @param join how members find each other
     * @param members the addresses for {@link Join#TCP}
     * @return the new settings
     */
    public HazelcastSettings withJoin(Join join, List<String> members) {
        return new HazelcastSettings(this.clusterName, this.bindAddress, this.port, this.portCount, join, members,
                this.backups, this.heartbeatInterval, this.heartbeatTimeout, this.mergeInterval, this.callTimeout,
                this.shutdownTimeout);
    }

}
