package io.processhub.internal.hazelcast.bridge;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.ServiceConfig;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleService;
import com.hazelcast.internal.cluster.ClusterStateListener;
import com.hazelcast.internal.nio.Disposable;
import com.hazelcast.internal.partition.InternalPartitionService;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.merge.AbstractMergeRunnable;
import com.hazelcast.spi.impl.merge.AbstractSplitBrainHandlerService;

/**
 * Keeps other maps from affecting the merge of the hubs' maps after a network partition.
 * Hazelcast collects and merges all maps in one loop. If a map is loading, or its store
 * fails, it leaves that loop and discards the entries of the remaining maps.
 * <p>
 * Also lets a member finish the merge in a cluster of its own, if it cannot join the
 * target, and keeps a failing lifecycle listener or an early join from disrupting the
 * merge.
 */
public final class MapMergeService implements ClusterStateListener {

    private static final String NAME = "processhub:mapMerge";

    private static final String HANDLER = "splitBrainHandlerService";

    private final LifecycleService lifecycle;

    private volatile boolean merging;

    /** Called by Hazelcast. */
    public MapMergeService(NodeEngine node) {
        this.lifecycle = node.getHazelcastInstance().getLifecycleService();
        this.lifecycle.addLifecycleListener((event) -> {
            this.merging = event.getState() == LifecycleState.MERGING;
            if (this.merging) {
                install(node);
                disconnectIfMaster(node);
            }
        });
    }

    /** Enable this service. Idempotent. */
    public static void register(Config config) {
        ConfigAccessor.getServicesConfig(config)
            .addServiceConfig(
                    new ServiceConfig().setEnabled(true).setName(NAME).setClassName(MapMergeService.class.getName()));
    }

    /**
     * Return whether the member is still merging. Another merge would freeze the cluster,
     * which then assigns no partitions, and Hazelcast would discard the unmerged entries.
     */
    static boolean isMerging(NodeEngine node) {
        MapMergeService service = node.getServiceOrNull(NAME);
        return service != null && service.merging;
    }

    /** Hazelcast freezes a cluster that is about to merge. */
    @Override
    public void onClusterStateChange(ClusterState state) {
        if (state == ClusterState.FROZEN) {
            LifecycleListeners.guard(this.lifecycle);
        }
    }

    /**
     * Hazelcast forgets its cluster before it closes its connections. In between, a late
     * response to a master's merge check could make it join on a closing connection, and
     * the merge would stall for a minute.
     */
    private static void disconnectIfMaster(NodeEngine node) {
        if (node.getClusterService().isMaster()) {
            ((NodeEngineImpl) node).getNode().getServer().stop();
        }
    }

    private static void install(NodeEngine node) {
        MapService maps = node.getService(MapService.SERVICE_NAME);
        try {
            Field field = MapService.class.getDeclaredField(HANDLER);
            field.setAccessible(true);
            if (!(field.get(maps) instanceof Handler)) {
                field.set(maps, new Handler(node, field.get(maps)));
            }
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException(
                    "Failed to replace MapService." + HANDLER + " in Hazelcast " + HazelcastInternals.version(), ex);
        }
    }

    /** Decorates Hazelcast's handler, whose class and methods are not public. */
    private static final class Handler extends AbstractSplitBrainHandlerService<RecordStore<?>> {

        private final NodeEngine node;

        private final Object original;

        private final HubMapMerge hubs;

        Handler(NodeEngine node, Object original) {
            super(node);
            this.node = node;
            this.original = original;
            this.hubs = new HubMapMerge(node, this::destroyStore);
        }

        private static boolean belongsToHub(RecordStore<?> store) {
            return store.getName().startsWith("processhub.");
        }

        /**
         * Unlike the original, this does not throw during a load. The hubs' maps load on
         * demand, so their entries are valid even then.
         */
        @Override
        protected boolean hasEntries(RecordStore<?> store) {
            return store.size() > 0 && (belongsToHub(store) || store.isLoaded());
        }

        @Override
        protected Runnable newMergeRunnable(Collection<RecordStore<?>> stores) {
            this.hubs.add(stores.stream()
                .filter(Handler::belongsToHub)
                .map((store) -> new HubMapMerge.MapPartition(store, mergeOf(List.of(store))))
                .toList());
            return new Merges(this.node, this.hubs,
                    mergeOf(stores.stream().filter((store) -> !belongsToHub(store)).toList()));
        }

        private AbstractMergeRunnable<?, ?, ?, ?> mergeOf(Collection<RecordStore<?>> stores) {
            return (AbstractMergeRunnable<?, ?, ?, ?>) call("newMergeRunnable", stores);
        }

        @Override
        @SuppressWarnings("unchecked")
        protected Iterator<RecordStore<?>> storeIterator(int partition) {
            return (Iterator<RecordStore<?>>) call("storeIterator", partition);
        }

        @Override
        protected boolean hasMergeablePolicy(RecordStore<?> store) {
            return (Boolean) call("hasMergeablePolicy", store);
        }

        @Override
        protected void onStoreCollection(RecordStore<?> store) {
            call("onStoreCollection", store);
        }

        @Override
        protected void destroyStore(RecordStore<?> store) {
            call("destroyStore", store);
        }

        private Object call(String method, Object argument) {
            return HazelcastInternals.invoke(AbstractSplitBrainHandlerService.class, this.original, method, argument);
        }

    }

    private static final class Merges implements Runnable, Disposable {

        private final NodeEngine node;

        private final Runnable hubs;

        private final AbstractMergeRunnable<?, ?, ?, ?> application;

        Merges(NodeEngine node, Runnable hubs, AbstractMergeRunnable<?, ?, ?, ?> application) {
            this.node = node;
            this.hubs = hubs;
            this.application = application;
        }

        @Override
        public void run() {
            forgetFormerMaster();
            try {
                this.hubs.run();
            }
            finally {
                this.application.run();
            }
        }

        /**
         * The partition service updates its master only when a member joins or leaves. A
         * member that has formed its own cluster would wait for its former master to
         * assign the partitions.
         */
        private void forgetFormerMaster() {
            InternalPartitionService partitions = (InternalPartitionService) this.node.getPartitionService();
            if (this.node.getClusterService().getSize() == 1 && !partitions.isPartitionAssignmentDone()) {
                partitions.memberAdded(this.node.getLocalMember());
            }
        }

        @Override
        public void dispose() {
            // MERGED does not arrive if a listener that was added meanwhile throws.
            this.node.<MapMergeService>getService(NAME).merging = false;
            this.application.dispose();
        }

    }

}
