package io.processhub.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.CompactSerializationConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.ListenerConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.config.MergePolicyConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.config.SplitBrainProtectionConfig;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionOn;
import io.processhub.internal.hazelcast.HazelcastRequirements;
import io.processhub.internal.hazelcast.ListedMembers;
import io.processhub.internal.hazelcast.LocalMembers;
import io.processhub.internal.hazelcast.MemberLogFilter;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.hazelcast.WireFactory;
import io.processhub.internal.hazelcast.bridge.InitialLoadService;
import io.processhub.internal.hazelcast.bridge.MapMergeService;
import io.processhub.internal.hazelcast.bridge.SteadyClock;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.hazelcast.map.HigherEpochMergePolicy;
import io.processhub.internal.hazelcast.map.NewerStateMergePolicy;
import io.processhub.internal.hazelcast.map.RegistryMapStore;
import io.processhub.internal.hazelcast.map.ShutdownFlush;
import io.processhub.internal.hazelcast.map.StateMapStore;
import io.processhub.internal.hazelcast.map.StoreRefusal;
import io.processhub.internal.hazelcast.wire.ProtocolNumber;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;

/**
 * Creates the Hazelcast configuration for a member that ProcessHub starts, or adds the
 * settings that hubs need to an application's configuration.
 * <p>
 * If your code creates the Hazelcast instance, first pass its configuration to
 * {@link #complete(Config)}, and then to {@link #protect} and the {@code store} methods.
 * {@code
 * docs/reference/hazelcast.md} describes these steps.
 */
public final class HazelcastConfigs {

    /**
     * Matches loopback addresses other than 127.0.0.1. No network interface lists them,
     * so they must be passed to Hazelcast explicitly.
     */
    private static final Pattern UNLISTED = Pattern.compile("127(?!\\.0\\.0\\.1$)(\\.\\d+){3}");

    private static final String REGISTRIES = registryName("*");

    private static final int STATES_AT_ONCE = 500;

    private static final String STATES = statesName("*");

    private HazelcastConfigs() {
    }

    /**
     * Return the name of the map that holds a hub's registry.
     * @param hubId the hub's ID
     * @return the map name
     */
    public static String registryName(String hubId) {
        return HazelcastRegistryMap.name(hubId);
    }

    /**
     * Return the name of the map that holds the states of a hub's children.
     * @param hubId the hub's ID
     * @return the map name
     */
    public static String statesName(String hubId) {
        return HazelcastStateStore.name(hubId);
    }

    /**
     * Create a complete configuration for a member. It may be modified before the member
     * starts.
     * @param settings the member's settings
     * @return a new configuration
     */
    public static Config of(HazelcastSettings settings) {
        Config config = new Config().setClusterName(settings.clusterName());
        network(config, settings);
        times(config, settings);
        quiet(config);
        config.getSerializationConfig().setJavaSerializationFilterConfig(javaFilter());
        disableReflectiveCompact(config.getSerializationConfig().getCompactSerializationConfig());
        return complete(config, settings.backups());
    }

    /**
     * Turn off the log filter of a member that ProcessHub starts, so that only the logger
     * levels apply. By default, the member logs only relevant warnings and errors.
     * @param config a configuration from {@link #of}
     * @return the same configuration
     */
    public static Config tellAll(Config config) {
        return MemberLogFilter.disable(config);
    }

    /**
     * Add the settings that hubs need to an application's configuration. This registers
     * ProcessHub's serialization, configures the registry and state maps, and disables
     * Hazelcast's shutdown hook, which would stop the member before the hub has handed
     * over its children. The application's own settings for these maps and for the hook
     * are preserved.
     * @param config the configuration to modify
     * @return the same configuration
     */
    public static Config complete(Config config) {
        TrainingRun.isolate(config);
        return complete(config, 1);
    }

    /**
     * Add split-brain protection, so that a hub's maps reject writes while too few
     * members are connected. Protection that the application has configured for these
     * maps is preserved.
     * @param config a configuration that has been {@linkplain #complete(Config)
     * completed}
     * @param hubId the hub's ID; each hub has its own protection
     * @param quorum the hub's {@code MapQuorum} bean, through which the hub sets the
     * required number of members
     * @return the same configuration
     */
    public static Config protect(Config config, String hubId, MapQuorum quorum) {
        String name = registryName(hubId);
        MapConfig registry = mapOf(config, name);
        if (registry.getSplitBrainProtectionName() == null) {
            config.addSplitBrainProtectionConfig(
                    new SplitBrainProtectionConfig(name, true).setProtectOn(SplitBrainProtectionOn.WRITE)
                        .setFunctionImplementation(quorum));
            config.addMapConfig(registry.setSplitBrainProtectionName(name));
        }
        for (String id : List.of(hubId, HazelcastStateStore.nonDurableId(hubId))) {
            MapConfig states = mapOf(config, statesName(id));
            if (states.getSplitBrainProtectionName() == null) {
                config.addMapConfig(states.setSplitBrainProtectionName(registry.getSplitBrainProtectionName()));
            }
        }
        return config;
    }

    /**
     * Back a hub's registry map with a durable store. A map store that the application
     * has configured for this map is preserved.
     * @param config a configuration that has been {@linkplain #complete(Config)
     * completed}
     * @param hubId the hub's ID
     * @param store the hub's {@code RegistryStore} bean
     * @return the same configuration
     */
    public static Config store(Config config, String hubId, RegistryStore store) {
        MapConfig map = mapOf(config, registryName(hubId));
        if (!map.getMapStoreConfig().isEnabled()) {
            InitialLoadService.register(config, map.getName());
            config.addMapConfig(map.setMapStoreConfig(new MapStoreConfig().setEnabled(true)
                .setImplementation(new RegistryMapStore(store))
                .setWriteDelaySeconds(0)
                .setOffload(true)));
        }
        return config;
    }

    /**
     * Back a hub's state map with a durable store. A map store that the application has
     * configured for this map is preserved.
     * @param config a configuration that has been {@linkplain #complete(Config)
     * completed}
     * @param hubId the hub's ID
     * @param states the hub's {@code DurableStates} bean
     * @param delay the write-behind delay, in whole seconds; if zero, each state is
     * written before it is acknowledged
     * @return the same configuration
     */
    public static Config store(Config config, String hubId, DurableStates states, Duration delay) {
        MapConfig map = mapOf(config, statesName(hubId));
        if (!map.getMapStoreConfig().isEnabled()) {
            InitialLoadService.register(config, map.getName());
            ShutdownFlush last = new ShutdownFlush(ShutdownFlush.DEFAULT_TIMEOUT);
            config.addListenerConfig(new ListenerConfig(last));
            config.addMapConfig(map.setMapStoreConfig(new MapStoreConfig().setEnabled(true)
                .setImplementation(new StateMapStore(states, last, delay.toSeconds() == 0))
                .setWriteDelaySeconds((int) delay.toSeconds())
                .setWriteBatchSize(STATES_AT_ONCE)
                .setOffload(true)));
        }
        return config;
    }

    private static MapConfig mapOf(Config config, String name) {
        MapConfig own = config.getMapConfigs().get(name);
        return (own != null) ? own : new MapConfig(config.findMapConfig(name)).setName(name);
    }

    private static Config complete(Config config, int backups) {
        SteadyClock.install();
        config.getSerializationConfig().addDataSerializableFactory(WireType.FACTORY_ID, new WireFactory());
        ProtocolNumber.announce(config);
        MapMergeService.register(config);
        if (config.getProperty(HazelcastRequirements.SHUTDOWN_HOOK) == null) {
            config.setProperty(HazelcastRequirements.SHUTDOWN_HOOK, "false");
        }
        addMap(config, REGISTRIES, backups, HigherEpochMergePolicy.class);
        addMap(config, STATES, backups, NewerStateMergePolicy.class);
        return config;
    }

    private static void addMap(Config config, String name, int backups, Class<?> mergePolicy) {
        if (!config.getMapConfigs().containsKey(name)) {
            config.addMapConfig(new MapConfig(name).setBackupCount(backups)
                .setInMemoryFormat(InMemoryFormat.OBJECT)
                .setMergePolicyConfig(new MergePolicyConfig().setPolicy(mergePolicy.getName())));
        }
    }

    /**
     * Configure the network, with a port that only members use. By default, Hazelcast
     * shares one port between members and clients. On a shared port, a connection to a
     * paused or disconnected member keeps an output thread in a busy loop. That thread
     * then sends no heartbeats on its other connections, so a healthy member appears to
     * have failed.
     */
    private static void network(Config config, HazelcastSettings settings) {
        boolean fixedPort = settings.join().hasFixedPort();
        ServerSocketEndpointConfig members = new ServerSocketEndpointConfig().setPort(settings.port())
            .setPortAutoIncrement(!fixedPort)
            .setPortCount(fixedPort ? 1 : settings.portCount());
        members.getInterfaces().setEnabled(true).addInterface(settings.bindAddress());
        if (UNLISTED.matcher(settings.bindAddress()).matches()) {
            config.setProperty("hazelcast.local.localAddress", settings.bindAddress());
        }
        AdvancedNetworkConfig network = config.getAdvancedNetworkConfig()
            .setEnabled(true)
            .setMemberEndpointConfig(members);
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin().getMulticastConfig().setEnabled(false);
        network.getJoin().setTcpIpConfig(addresses(config, settings).setConnectionTimeoutSeconds(2));
        config.setProperty("hazelcast.socket.bind.any", "false")
            .setProperty("hazelcast.tcp.join.port.try.count", "1")
            .setProperty("hazelcast.socket.connect.timeout.seconds", "2")
            .setProperty("hazelcast.max.join.seconds", "120")
            // By default, Hazelcast does not find IPv6 addresses.
            .setProperty("hazelcast.prefer.ipv4.stack", String.valueOf(!settings.bindAddress().contains(":")));
    }

    private static TcpIpConfig addresses(Config config, HazelcastSettings settings) {
        return switch (settings.join()) {
            case AUTO -> {
                // Do not wait for former members. The port scan finds all running
                // members.
                config.setProperty("hazelcast.tcp.join.previously.joined.member.address.retention.seconds", "0");
                yield LocalMembers.of(settings);
            }
            case SINGLE, DIRECTORY, KUBERNETES -> new TcpIpConfig();
            case TCP -> new ListedMembers(settings);
        };
    }

    private static void times(Config config, HazelcastSettings settings) {
        config.setProperty("hazelcast.heartbeat.interval.seconds", seconds(settings.heartbeatInterval()))
            .setProperty("hazelcast.max.no.heartbeat.seconds", seconds(settings.heartbeatTimeout()))
            .setProperty("hazelcast.merge.first.run.delay.seconds", seconds(settings.mergeInterval()))
            .setProperty("hazelcast.merge.next.run.delay.seconds", seconds(settings.mergeInterval()))
            // When the master (the oldest member) fails, its successor contacts the other
            // members. One of them may need another heartbeat to notice the failure. This
            // timeout also limits the number of retries, so it must be high: with the
            // retry pause below, ten retries would end after only 0.25 s, and the
            // surviving members would split.
            .setProperty("hazelcast.mastership.claim.timeout.seconds", "60")
            .setProperty("hazelcast.partial.member.disconnection.resolution.heartbeat.count", "0")
            .setProperty("hazelcast.invocation.retry.pause.millis", "50")
            // Wait only briefly for a backup, because a backup is never acknowledged
            // while its partition migrates. By default the caller, possibly a moving
            // child, would wait 5 s. Hazelcast checks this timeout once per second.
            .setProperty("hazelcast.operation.backup.timeout.millis", "100")
            // If the migration of a partition is interrupted, the partition rejects all
            // calls until this timeout expires (5 minutes by default). A short timeout is
            // safe, because it does not abort a running migration.
            .setProperty("hazelcast.partition.migration.timeout", "5")
            // Detect a dead process quickly. Hazelcast tries four times to reopen a
            // closed connection before it removes the member, and waits one to two times
            // this interval (in ms) before each attempt. A live process accepts the first
            // attempt even during a JVM pause, because the kernel completes the
            // handshake.
            .setProperty("hazelcast.connection.monitor.interval", "5")
            .setProperty("hazelcast.operation.call.timeout.millis", String.valueOf(settings.callTimeout().toMillis()))
            .setProperty("hazelcast.graceful.shutdown.max.wait", seconds(settings.shutdownTimeout()));
    }

    private static String seconds(Duration duration) {
        return String.valueOf(duration.plusMillis(999).toSeconds());
    }

    private static void quiet(Config config) {
        MemberLogFilter.enable(config)
            .setProperty("hazelcast.logging.details.enabled", "false")
            .setProperty("hazelcast.phone.home.enabled", "false");
    }

    /** Allow Java deserialization only for exceptions, which Hazelcast sends that way. */
    private static JavaSerializationFilterConfig javaFilter() {
        JavaSerializationFilterConfig filter = new JavaSerializationFilterConfig().setDefaultsDisabled(true);
        filter.getWhitelist()
            .addPrefixes("com.hazelcast.", "java.lang.", "java.util.concurrent.", "[Ljava.lang.")
            .addClasses("java.util.ArrayList", "java.util.Collections$EmptyList",
                    "java.util.Collections$UnmodifiableList", "java.util.Collections$UnmodifiableCollection",
                    "java.util.UUID", StoreRefusal.class.getName(), "java.io.IOException", "java.io.EOFException",
                    "java.io.StreamCorruptedException", "java.io.UncheckedIOException",
                    "java.util.NoSuchElementException", "java.util.ConcurrentModificationException");
        filter.getBlacklist().addPrefixes("java.lang.invoke.", "java.lang.reflect.", "com.hazelcast.shaded.");
        return filter;
    }

    /**
     * Prevent Compact serialization from instantiating a class that the data names. Hubs
     * do not use it, and explicitly registered serializers still work.
     */
    private static void disableReflectiveCompact(CompactSerializationConfig compact) {
        compact.setZeroConfigFilter(
                new JavaSerializationFilterConfig().setDefaultsDisabled(true).setWhitelist(new ClassFilter()));
    }

}
