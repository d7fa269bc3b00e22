package io.processhub.internal.autoconfigure.properties;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.hazelcast.HazelcastSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How members find and reach each other. Of a Hazelcast instance that the application
 * makes itself, only weight, labels and the name of this member are told.
 *
 * @param port Port on which this member listens to the others; unless the join mode is
 * tcp or kubernetes, the first free one of ten.
 * @param bindAddress Address on which this member listens to the others; whoever reaches
 * it may join. With first-non-loopback it is the one that InetUtils of Spring Cloud
 * Commons finds.
 * @param name Name of the cluster; only members with the same one meet. If not set, the
 * name of the application, or of its main class.
 * @param secret What members must know to join, the same on all; a long text that nobody
 * can guess. Whoever reaches the port may join if not set.
 * @param backups Copies of the registry map on other members, in addition to the views.
 * @param join How members find each other.
 * @param heartbeatInterval Time between two signs of life of a member, in whole seconds.
 * @param heartbeatTimeout Silence after which a member counts as lost, in whole seconds;
 * less than 4s loses members that merely pause.
 * @param weight Share of the children this member takes, relative to the others.
 * @param labels What this member tells the others of itself.
 * @param memberName Name by which the others know this member when it comes back at
 * another address, such as that of its pod in a StatefulSet; two must never have it at
 * the same time. None if not set.
 */
public record ClusterProperties(@DefaultValue("5701") int port, @DefaultValue("127.0.0.1") String bindAddress,
        @Nullable String name, @Nullable String secret, @DefaultValue("1") int backups, @DefaultValue Join join,
        @DefaultValue("1s") Duration heartbeatInterval, @DefaultValue("5s") Duration heartbeatTimeout,
        @DefaultValue("1.0") double weight, @DefaultValue Map<String, String> labels, @Nullable String memberName) {

    private static final int LAST_PORT = 65_535;

    public ClusterProperties {
        Map<String, String> all = new HashMap<>(labels);
        if (memberName != null && !memberName.isBlank()) {
            all.put(Member.NAME_LABEL, memberName);
        }
        labels = Map.copyOf(all);
    }

    /**
     * How members find each other.
     *
     * @param mode Where members are looked for; auto takes the first of the others that
     * something is set for or known of.
     * @param members Addresses of members, host:port, for the mode tcp. Host names are
     * resolved again for each search.
     * @param serviceId Service whose instances are members, for the mode
     * discovery-client. The name of the application if not set.
     * @param kubernetes Properties of Hazelcast's discovery by Kubernetes, such as
     * service-dns, for the mode kubernetes.
     * @param minMembers Members that must be together before the hub of this one starts.
     * @param maxWait Longest time it waits for them. If not set, 30s, or 2m where a
     * registry tells of them, which may be a minute late.
     */
    public record Join(@DefaultValue("auto") Mode mode, @DefaultValue List<String> members, @Nullable String serviceId,
            @DefaultValue Map<String, String> kubernetes, @DefaultValue("1") int minMembers,
            @Nullable Duration maxWait) {

        /** How members find each other. */
        public enum Mode {

            /**
             * At given addresses if there are any, in Kubernetes if something is set for
             * it, through a registry that knows this application; otherwise on this
             * machine, on the ports that follow.
             */
            AUTO,

            /** This member stays alone. */
            SINGLE,

            /** Members at given addresses. */
            TCP,

            /** Instances of a service that Spring Cloud's DiscoveryClient knows. */
            DISCOVERY_CLIENT,

            /** Pods, found by Hazelcast. */
            KUBERNETES

        }

        public Join {
            members = List.copyOf(members);
            kubernetes = Map.copyOf(kubernetes);
        }

    }

    /**
     * Settings for a member of our own.
     * @param applicationName name of the cluster, asked for if none is set
     * @param join how members find each other
     * @param address on which this member listens
     * @throws IllegalArgumentException if one of them is refused
     */
    public HazelcastSettings toSettings(Supplier<String> applicationName, HazelcastSettings.Join join, String address) {
        check(join != HazelcastSettings.Join.TCP || !this.join.members.isEmpty(), "join.members", this.join.members,
                "at least one address, host:port, for the mode tcp");
        if (join == HazelcastSettings.Join.TCP) {
            requireAddresses();
        }
        check(MemberAddress.isHere(address), "bind-address", address,
                "an address of this machine" + (address.equals("0.0.0.0") ? ", and not all of them" : ""));
        HazelcastSettings defaults = HazelcastSettings.DEFAULT;
        int portCount = Math.clamp(LAST_PORT + 1L - this.port, 1, defaults.portCount());
        return new HazelcastSettings((this.name != null && !this.name.isBlank()) ? this.name : applicationName.get(),
                address, this.port, portCount, join, this.join.members, this.backups, this.heartbeatInterval,
                this.heartbeatTimeout, defaults.mergeInterval(), defaults.callTimeout(), defaults.shutdownTimeout());
    }

    /**
     * Finds out whether this member could wait for others.
     * @throws IllegalArgumentException if it could not
     */
    public void checkWaiting() {
        check(this.join.minMembers > 0, "join.min-members", this.join.minMembers, "1 or more");
        Duration wait = this.join.maxWait;
        check(wait == null || !wait.isNegative(), "join.max-wait", String.valueOf(wait), "0 or more");
    }

    /**
     * Finds out whether this member could introduce itself.
     * @throws IllegalArgumentException if it could not
     */
    public Member exampleMember() {
        return new Member(new MemberId("example"), "", "example", this.weight, this.labels, Member.Status.UP);
    }

    private static void check(boolean valid, String name, Object value, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
        }
    }

    private void requireAddresses() {
        for (int i = 0; i < this.join.members.size(); i++) {
            String address = this.join.members.get(i);
            check(MemberAddress.isRemote(address), "join.members[" + i + "]", "'" + address + "'",
                    address.isBlank() ? "no comma too many" : "host:port, with a port from 1 to 65535");
        }
    }

}
