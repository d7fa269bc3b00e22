package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.cluster.discovery.HostAddress;
import io.processhub.internal.cluster.discovery.MemberDirectory;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.hazelcast.DatabaseDirectory;
import io.processhub.internal.hazelcast.HazelcastDiscovery;
import io.processhub.internal.hazelcast.ReachableAddress;
import io.processhub.internal.spring.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.spring.autoconfigure.properties.ClusterProperties.Join.Mode;
import io.processhub.internal.spring.autoconfigure.properties.MemberAddress;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.StringUtils;

/**
 * Determines where a member that ProcessHub starts listens, and how it finds the other
 * members.
 */
final class JoinConfigurer {

    /** The bind address that lets Spring Cloud choose a network interface. */
    static final String FIRST_NON_LOOPBACK = "first-non-loopback";

    /** The bind address that selects a {@link ReachableAddress}. */
    static final String AUTO = "auto";

    private static final Logger log = EscapingLogger.of(JoinConfigurer.class);

    private static final String PREFIX = "processhub.cluster";

    private static final String NEEDS_COMMONS = "This value requires Spring Cloud Commons, but there is no bean of type %s."
            + " Add and enable Spring Cloud Commons, or choose another value.";

    private static final Duration USUAL_WAIT = Duration.ofSeconds(30);

    private static final Duration REGISTRIES_WAIT = Duration.ofMinutes(2);

    private final ClusterProperties properties;

    private final Supplier<String> applicationName;

    private final ObjectProvider<MemberDirectory> directory;

    private final ObjectProvider<HostAddress> host;

    private final DatabaseMembership membership;

    private final boolean embedded;

    /**
     * Create an instance.
     * @param embedded whether the hub's data is in a database that only this JVM can
     * reach
     */
    JoinConfigurer(ClusterProperties properties, Supplier<String> applicationName,
            ObjectProvider<MemberDirectory> directory, ObjectProvider<HostAddress> host, DatabaseMembership membership,
            boolean embedded) {
        this.properties = properties;
        this.applicationName = applicationName;
        this.directory = directory;
        this.host = host;
        this.membership = membership;
        this.embedded = embedded;
    }

    /**
     * Create the member's configuration. The caller may modify it.
     * @param addressCheck receives the bind address, before anything is contacted
     */
    Config config(List<HubSettings> hubs, Consumer<String> addressCheck) {
        Mode mode = mode();
        String address = bindAddress(mode);
        HazelcastSettings settings = PropertyValidation.under(PREFIX,
                () -> this.properties.toSettings(this.applicationName, toJoin(mode), address,
                        hubs.stream().map(HubSettings::partitionTolerance).toList()));
        addressCheck.accept(address);
        Config config = HazelcastConfigs.of(settings);
        advertise(config);
        if (this.embedded) {
            // Another instance would have a database of its own.
            config.setClusterName(config.getClusterName() + "/" + UUID.randomUUID());
            log.info("The hub stores its data in the embedded database, so no other instance can join it."
                    + " To form a cluster, set spring.datasource.url to a database that all instances share.");
        }
        else if (mode == Mode.AUTO && !settings.hasUsualPort()) {
            log.info(
                    "Searching for members only on ports {} to {} of {}. A member on another port is not found and"
                            + " runs the same children. Use the same processhub.cluster.port for all members.",
                    settings.port(), settings.port() + settings.portCount() - 1, settings.bindAddress());
        }
        return switch (mode) {
            case AUTO, SINGLE, TCP -> config;
            // The directory itself waits for members that start at the same time.
            case DATABASE -> Optional.ofNullable(databaseDirectory())
                .map((found) -> discover(found, config, address))
                .orElse(config)
                .setProperty("hazelcast.wait.seconds.before.join", "0")
                // The database repairs the maps too, so compare the backups less often.
                .setProperty("hazelcast.partition.backup.sync.interval", "120");
            case DISCOVERY_CLIENT -> discover(config, address);
            case KUBERNETES -> {
                new KubernetesAccessCheck(this.properties.join().kubernetes()).run();
                yield HazelcastDiscovery.inKubernetes(this.properties.join().kubernetes(), this.properties.port(),
                        config);
            }
        };
    }

    /**
     * Return how long to wait for the other members. The default is longer with a service
     * registry: Eureka takes up to a minute to list a new instance, because its server
     * and its clients each refresh every 30 s by default.
     */
    Duration maxWait() {
        Duration set = this.properties.join().maxWait();
        return (set != null) ? set : (mode() == Mode.DISCOVERY_CLIENT) ? REGISTRIES_WAIT : USUAL_WAIT;
    }

    /** Return the configured mode, with {@code auto} resolved where possible. */
    private Mode mode() {
        ClusterProperties.Join join = this.properties.join();
        if (this.embedded || join.mode() != Mode.AUTO) {
            return this.embedded ? Mode.SINGLE : join.mode();
        }
        if (!join.members().isEmpty()) {
            return Mode.TCP;
        }
        if (!join.kubernetes().isEmpty()) {
            return Mode.KUBERNETES;
        }
        MemberDirectory found = this.directory.getIfUnique();
        return (found != null && found.listsThisApplication()) ? Mode.DISCOVERY_CLIENT : Mode.AUTO;
    }

    private static HazelcastSettings.Join toJoin(Mode mode) {
        return switch (mode) {
            case AUTO -> HazelcastSettings.Join.AUTO;
            case SINGLE -> HazelcastSettings.Join.SINGLE;
            case TCP -> HazelcastSettings.Join.TCP;
            case DISCOVERY_CLIENT, DATABASE -> HazelcastSettings.Join.DIRECTORY;
            case KUBERNETES -> HazelcastSettings.Join.KUBERNETES;
        };
    }

    private Config discover(Config config, String address) {
        MemberDirectory found = this.directory.getIfUnique();
        if (found == null) {
            throw PropertyValidation.invalid(PREFIX + ".join.mode", "discovery-client",
                    NEEDS_COMMONS.formatted("org.springframework.cloud.client.discovery.DiscoveryClient"));
        }
        return discover(found, config, address);
    }

    private static Config discover(MemberDirectory found, Config config, String address) {
        log.info("Discovering members through {}.{}", found, StartupChecks.isLoopback(address)
                ? " This member listens on " + address + ", which other machines cannot reach." : "");
        return HazelcastDiscovery.by(found, config);
    }

    /**
     * Return the directory in the database, or {@code null} if members are not discovered
     * there.
     */
    @Nullable DatabaseDirectory databaseDirectory() {
        return (this.properties.join().mode() == Mode.DATABASE) ? this.membership.directory() : null;
    }

    private void advertise(Config config) {
        String advertised = this.properties.advertisedAddress();
        if (StringUtils.hasText(advertised) && config.getAdvancedNetworkConfig()
            .getEndpointConfigs()
            .get(EndpointQualifier.MEMBER) instanceof ServerSocketEndpointConfig endpoint) {
            endpoint.setPublicAddress(PropertyValidation.under(PREFIX,
                    () -> MemberAddress.advertised(advertised, this.properties.port())));
            // The advertised port leads to exactly one local port.
            endpoint.setPortAutoIncrement(false);
        }
    }

    private String bindAddress(Mode mode) {
        if (this.properties.bindAddress().equals(AUTO)) {
            return ReachableAddress.find(this.membership.url());
        }
        if (this.properties.bindAddress().equals(FIRST_NON_LOOPBACK)) {
            return nonLoopback();
        }
        String address = MemberAddress.resolved(this.properties.bindAddress());
        if (mode == Mode.KUBERNETES && StartupChecks.isLoopback(address)) {
            throw PropertyValidation.invalid(PREFIX + ".bind-address", address,
                    "Other pods cannot reach the loopback address " + address + ". Use this pod's IP address, or "
                            + FIRST_NON_LOOPBACK + ".");
        }
        return address;
    }

    private String nonLoopback() {
        HostAddress found = this.host.getIfUnique();
        if (found == null) {
            throw PropertyValidation.invalid(PREFIX + ".bind-address", FIRST_NON_LOOPBACK,
                    NEEDS_COMMONS.formatted("org.springframework.cloud.commons.util.InetUtils"));
        }
        return found.find();
    }

}
