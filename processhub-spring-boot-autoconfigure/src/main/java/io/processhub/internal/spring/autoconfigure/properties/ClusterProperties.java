package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.Values;
import io.processhub.internal.core.placement.ZoneAwareDistribution;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for member discovery and networking.
 *
 * @param port Port on which this member listens for other members. Unless the join mode
 * is tcp or kubernetes, the first free port of ten consecutive ports is used.
 * @param bindAddress Address on which this member listens for other members. Unless TLS
 * is on or a secret is set, any process that can reach it can join. Use
 * first-non-loopback for the address found by Spring Cloud Commons' InetUtils, or auto
 * for the address from which this machine reaches the database or else its default route.
 * @param advertisedAddress Address (host or host:port) at which other members reach this
 * one, if that differs from the address and port on which it listens.
 * @param name Name of the cluster. Only members with the same cluster name join each
 * other. Defaults to the name of the application, or of its main class.
 * @param secret Shared secret that a member needs to join the cluster. Must be the same
 * on all members, and should be long and hard to guess. It prevents accidental joins, but
 * unlike TLS it does not protect against an attacker on the network.
 * @param backups Number of backup copies of the registry map on other members, in
 * addition to each member's local view.
 * @param heartbeatInterval Interval between a member's heartbeats, in whole seconds.
 * @param heartbeatTimeout Time without a heartbeat after which a member is considered
 * lost, in whole seconds. Values below 4s also remove members that have only paused.
 * Follows from silence-timeout by default, or is 5s if that is not set and no hub needs a
 * quorum. Without a partition tolerance strategy, only closed connections remove a
 * member.
 * @param silenceTimeout Time for which a member may be paused or unreachable without
 * losing its children, from 2s to 1m. Defaults to 10s. The defaults of heartbeat-timeout,
 * processhub.save-timeout, processhub.durability.time-limit and the preset's lone-outage
 * follow from it.
 * @param weight Share of the children that this member runs, relative to the others.
 * @param labels Labels that this member publishes to the other members.
 * @param memberName Stable name that identifies this member when it rejoins with a
 * different address, such as its pod name in a StatefulSet. Two members must never use
 * the same name at the same time. Not set by default.
 * @param zone Availability zone or other failure domain of this member. If all members
 * have a zone, backups and the replicas of a child are placed in different zones. Also
 * sets the label "zone". Not set by default.
 * @param callOnly Whether this member only calls, sends messages to and watches the
 * children of other members. It then runs no children, stores no data, has no vote, and
 * does not keep the JVM alive.
 */
public record ClusterProperties(@DefaultValue("5701") int port, @DefaultValue("127.0.0.1") String bindAddress,
        @Nullable String advertisedAddress, @Nullable String name, @Nullable String secret,
        @DefaultValue("1") int backups, @DefaultValue Join join, @DefaultValue("1s") Duration heartbeatInterval,
        @Nullable Duration heartbeatTimeout, @Nullable Duration silenceTimeout, @DefaultValue("1.0") double weight,
        @DefaultValue Map<String, String> labels, @Nullable String memberName, @Nullable String zone,
        @DefaultValue Ssl ssl, @DefaultValue("false") boolean callOnly) {

    private static final int LAST_PORT = 65_535;

    public ClusterProperties {
        Map<String, String> all = new HashMap<>(labels);
        if (memberName != null && !memberName.isBlank()) {
            all.put(Member.NAME_LABEL, memberName);
        }
        zone = (zone == null || zone.isBlank()) ? null : zone.strip();
        if (zone != null) {
            String label = all.put("zone", zone);
            if (label != null && !label.equals(zone)) {
                throw new IllegalArgumentException("processhub.cluster.zone is '" + zone
                        + "', but the label 'zone' is '" + label + "'. Remove the label, because the zone sets it.");
            }
            all.put(ZoneAwareDistribution.LABEL, zone);
        }
        labels = Map.copyOf(all);
    }

    /**
     * Properties for mutual TLS between members.
     *
     * @param bundle Name of the SSL bundle with this member's certificate and private key
     * and the trusted CAs. If set, all member connections use mutual TLS 1.3.
     * @param allowedNames Names of which a peer's certificate must have at least one, as
     * its common name or as a DNS or URI subject alternative name. An asterisk matches
     * any characters. If empty, every certificate from a trusted CA is accepted.
     * @param generateKeys Whether to use mutual TLS 1.3 with keys that the members
     * generate, and to trust the certificates that they publish in the database. An SSL
     * bundle takes precedence. Without one, setting this to false turns TLS off.
     * @param keyRotation Time after which a member replaces its generated key.
     */
    public record Ssl(@Nullable String bundle, @DefaultValue List<String> allowedNames,
            @DefaultValue("false") boolean generateKeys, @DefaultValue("24h") Duration keyRotation) {

        public Ssl {
            allowedNames = allowedNames.stream().map(String::strip).toList();
        }

        public boolean generatesKeys() {
            return this.generateKeys && this.bundle == null;
        }

        /**
         * Validate the properties, so that a mistake cannot silently turn a check off.
         * @throws IllegalArgumentException if a property is invalid
         */
        public Ssl validated() {
            Values.check(this.keyRotation.toSeconds() >= 1, "ssl.key-rotation", this.keyRotation, "at least 1 s");
            Values.check(this.bundle == null || !this.bundle.isBlank(), "ssl.bundle", "blank",
                    "the name of an SSL bundle; remove the property to turn TLS off");
            Values.check(this.bundle != null || this.allowedNames.isEmpty(), "ssl.allowed-names", this.allowedNames,
                    "processhub.cluster.ssl.bundle to be set too");
            for (String name : this.allowedNames) {
                Values.check(!name.isEmpty() && !name.matches("(?i)(CN|O|OU|DC)=.*"), "ssl.allowed-names",
                        "'" + name + "'", "a name such as orders or *.orders.example.com, without CN=");
            }
            return this;
        }

    }

    /**
     * Properties for member discovery.
     *
     * @param mode Mechanism used to discover other members.
     * @param members Addresses (host:port) of the members to join in tcp mode. Host names
     * are resolved again for each discovery attempt.
     * @param serviceId ID of the service whose instances are the members in
     * discovery-client mode. Defaults to the name of the application.
     * @param kubernetes Properties of Hazelcast's Kubernetes discovery, such as
     * service-dns, used in kubernetes mode.
     * @param minMembers Number of members that must be connected before this member's hub
     * starts.
     * @param maxWait Maximum time to wait for min-members to be reached. Defaults to 30s,
     * or to 2m with a service registry, whose information can be a minute old.
     */
    public record Join(@DefaultValue("auto") Mode mode, @DefaultValue List<String> members, @Nullable String serviceId,
            @DefaultValue Map<String, String> kubernetes, @DefaultValue("1") int minMembers,
            @Nullable Duration maxWait) {

        /** Mechanisms for discovering other members. */
        public enum Mode {

            /**
             * Use the configured addresses if there are any, Kubernetes if it is
             * configured, or a service registry that lists this application. Otherwise,
             * search the consecutive ports of this machine.
             */
            AUTO,

            /** Do not join other members. */
            SINGLE,

            /** Join the members at the configured addresses. */
            TCP,

            /**
             * Join the instances of a service found by Spring Cloud's DiscoveryClient.
             */
            DISCOVERY_CLIENT,

            /** Join the pods found by Hazelcast's Kubernetes discovery. */
            KUBERNETES,

            /** Join the members that are listed in the application's database. */
            DATABASE

        }

        public Join {
            members = List.copyOf(members);
            kubernetes = Map.copyOf(kubernetes);
        }

    }

    /**
     * Create the settings for a Hazelcast member that ProcessHub manages.
     * @param applicationName supplies the cluster name if none is set
     * @param join the discovery mechanism
     * @param address the address on which this member listens
     * @param strategies the partition tolerance strategies of all hubs
     * @throws IllegalArgumentException if a property is invalid
     */
    public HazelcastSettings toSettings(Supplier<String> applicationName, HazelcastSettings.Join join, String address,
            List<PartitionToleranceStrategy> strategies) {
        Values.check(join != HazelcastSettings.Join.TCP || !this.join.members.isEmpty(), "join.members",
                this.join.members, "at least one address, host:port, in tcp mode");
        if (join == HazelcastSettings.Join.TCP) {
            requireAddresses();
        }
        Values.check(MemberAddress.isLocal(address), "bind-address", address,
                "an address of this machine" + (address.equals("0.0.0.0") ? ", not the wildcard address" : ""));
        HazelcastSettings defaults = HazelcastSettings.DEFAULT;
        int portCount = Math.clamp(LAST_PORT + 1L - this.port, 1, defaults.portCount());
        return new HazelcastSettings(nameOr(applicationName), address, this.port, portCount, join, this.join.members,
                this.backups, this.heartbeatInterval, timeouts().heartbeatTimeout(strategies), defaults.mergeInterval(),
                timeouts().callTimeout(), defaults.shutdownTimeout());
    }

    /** Return the timeouts that follow from the silence timeout. */
    public SilenceTimeouts timeouts() {
        return new SilenceTimeouts(this.silenceTimeout, this.heartbeatTimeout, this.heartbeatInterval);
    }

    /**
     * Validate the weight, the labels, and the properties that control waiting for other
     * members.
     * @throws IllegalArgumentException if a property is invalid
     */
    public ClusterProperties validated() {
        // A member validates its weight and its labels.
        Member _ = new Member(new MemberId("example"), "", "example", this.weight, this.labels, Member.Status.UP,
                Member.Application.UNKNOWN, "example");
        timeouts().validate();
        Values.check(this.join.minMembers > 0, "join.min-members", this.join.minMembers, "1 or more");
        Duration wait = this.join.maxWait;
        Values.check(wait == null || !wait.isNegative(), "join.max-wait", wait, "0 or more");
        return this;
    }

    /** Return the name of the cluster. */
    public String nameOr(Supplier<String> applicationName) {
        return (this.name != null && !this.name.isBlank()) ? this.name : applicationName.get();
    }

    private void requireAddresses() {
        for (int i = 0; i < this.join.members.size(); i++) {
            String address = this.join.members.get(i);
            Values.check(MemberAddress.isRemote(address), "join.members[" + i + "]", "'" + address + "'",
                    address.isBlank() ? "an address; check for an extra comma"
                            : "host:port, with a port from 1 to 65535");
        }
    }

}
