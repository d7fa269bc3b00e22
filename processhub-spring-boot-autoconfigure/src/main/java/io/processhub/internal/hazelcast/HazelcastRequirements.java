package io.processhub.internal.hazelcast;

import java.util.ArrayList;
import java.util.List;

import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.config.SplitBrainProtectionConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionOn;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.hazelcast.map.HigherEpochMergePolicy;
import io.processhub.internal.hazelcast.map.NewerStateMergePolicy;
import io.processhub.internal.hazelcast.map.RegistryMapStore;
import io.processhub.internal.hazelcast.map.StateMapStore;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Checks, without changing it, that a Hazelcast instance that the application created is
 * suitable for hubs.
 */
public final class HazelcastRequirements {

    /**
     * The Hazelcast property that makes a member shut down when the JVM starts to exit.
     */
    public static final String SHUTDOWN_HOOK = "hazelcast.shutdownhook.enabled";

    private HazelcastRequirements() {
    }

    /** Return one sentence for each requirement that the instance does not meet. */
    public static List<String> missingFrom(HazelcastInstance hazelcast) {
        Config config = hazelcast.getConfig();
        List<String> missing = new ArrayList<>();
        if (!(config.getSerializationConfig()
            .getDataSerializableFactories()
            .get(WireType.FACTORY_ID) instanceof WireFactory)) {
            missing.add("The instance cannot deserialize hub data: ProcessHub's serialization factory is not "
                    + "registered with ID " + WireType.FACTORY_ID + ".");
        }
        if (shutdownHookEnabled(config)) {
            missing.add("Its shutdown hook would stop the instance before the hub has handed over its children: set "
                    + "the property " + SHUTDOWN_HOOK + " to false.");
        }
        registryMap(config.findMapConfig(HazelcastRegistryMap.name("any")), missing);
        stateMap(config.findMapConfig(HazelcastStateStore.name("any")), missing);
        return List.copyOf(missing);
    }

    /**
     * Describe the problem if a hub's maps are not backed by the durable stores, or
     * return {@code null}. Stores cannot be added to a running instance.
     */
    public static @Nullable String missingStore(HazelcastInstance hazelcast, String hubId) {
        String registry = HazelcastRegistryMap.name(hubId);
        String states = HazelcastStateStore.name(hubId);
        return isStored(hazelcast, registry, RegistryMapStore.class) && isStored(hazelcast, states, StateMapStore.class)
                ? null
                : "Its maps '" + registry + "' and '" + states + "' are not both backed by the durable store: pass its"
                        + " configuration through io.processhub.hazelcast.HazelcastConfigs.store, with the beans of type"
                        + " RegistryStore and DurableStates, before creating the instance.";
    }

    private static boolean isStored(HazelcastInstance hazelcast, String map, Class<?> by) {
        MapStoreConfig store = hazelcast.getConfig().findMapConfig(map).getMapStoreConfig();
        return store.isEnabled() && by.isInstance(store.getImplementation());
    }

    private static boolean shutdownHookEnabled(Config config) {
        String value = config.getProperty(SHUTDOWN_HOOK);
        return !"false".equals((value != null) ? value : System.getProperty(SHUTDOWN_HOOK));
    }

    private static void registryMap(MapConfig map, List<String> missing) {
        String prefix = "Its maps named '" + HazelcastRegistryMap.name("*") + "' ";
        if (!HigherEpochMergePolicy.class.getName().equals(map.getMergePolicyConfig().getPolicy())) {
            missing.add(prefix + "could lose children in a merge: set the merge policy "
                    + HigherEpochMergePolicy.class.getName() + ".");
        }
        if (map.getInMemoryFormat() != InMemoryFormat.OBJECT) {
            missing.add(prefix + "would copy many records for each write: set the in-memory format OBJECT.");
        }
        if (map.getBackupCount() == 0) {
            missing.add(prefix + "would lose records when a member crashes: set a backup count of at least 1.");
        }
    }

    private static void stateMap(MapConfig map, List<String> missing) {
        String prefix = "Its maps named '" + HazelcastStateStore.name("*") + "' ";
        if (!NewerStateMergePolicy.class.getName().equals(map.getMergePolicyConfig().getPolicy())) {
            missing.add(prefix + "could revert to an older state in a merge: set the merge policy "
                    + NewerStateMergePolicy.class.getName() + ".");
        }
        if (map.getBackupCount() == 0) {
            missing.add(prefix + "would lose states when a member crashes: set a backup count of at least 1.");
        }
    }

    /**
     * Return a warning if a hub's registry map has no split-brain protection, or {@code
     * null} if it has. Protection cannot be added to a running instance.
     */
    public static @Nullable String protectionWarning(HazelcastInstance hazelcast, String hubId) {
        Config config = hazelcast.getConfig();
        String map = HazelcastRegistryMap.name(hubId);
        String protection = config.findMapConfig(map).getSplitBrainProtectionName();
        return isInForce(config, protection) ? null : "The application's Hazelcast instance '" + hazelcast.getName()
                + "' has no split-brain protection" + " for the map '" + map
                + "': only the leases keep members without quorum from writing to it."
                + " To add this extra safeguard, define a bean of type com.hazelcast.config.Config instead of the"
                + " instance, or pass its configuration through"
                + " io.processhub.hazelcast.HazelcastConfigs.protect, with the bean of type"
                + " MapQuorum, before creating the instance.";
    }

    private static boolean isInForce(Config config, @Nullable String protection) {
        SplitBrainProtectionConfig found = (protection != null)
                ? config.getSplitBrainProtectionConfigs().get(protection) : null;
        return found != null && found.isEnabled() && found.getProtectOn() != SplitBrainProtectionOn.READ;
    }

}
