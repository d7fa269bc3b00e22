package io.processhub.internal.hazelcast.bridge;

import java.util.BitSet;
import java.util.List;

import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.ServiceConfig;
import com.hazelcast.internal.partition.MigrationAwareService;
import com.hazelcast.internal.partition.PartitionMigrationEvent;
import com.hazelcast.internal.partition.PartitionReplicationEvent;
import com.hazelcast.internal.services.MembershipAwareService;
import com.hazelcast.internal.services.MembershipServiceEvent;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.MapServiceContext;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.operationservice.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Ends Hazelcast's initial load of a hub's durable maps when a partition moves or a
 * member is removed. This is safe because the maps load all entries on demand.
 * <p>
 * On first use, each partition of a map with a store waits until one member reports that
 * it has loaded the keys. That report goes only to the current owners. A member that has
 * become the backup in the meantime would wait forever. It would reject all backups of
 * the partition, and all calls if it became the owner again.
 */
public final class InitialLoadService implements MigrationAwareService, MembershipAwareService {

    private static final String NAME = "processhub:initialLoad";

    private final NodeEngine node;

    private final List<String> maps;

    /** Called by Hazelcast. */
    public InitialLoadService(NodeEngine node) {
        this.node = node;
        this.maps = List.copyOf(serviceConfig(node.getConfig()).getProperties().stringPropertyNames());
    }

    /** Enable this service for a map whose store loads no keys in advance. */
    public static void register(Config config, String map) {
        serviceConfig(config).addProperty(map, "");
        MapMergeService.register(config);
    }

    private static ServiceConfig serviceConfig(Config config) {
        ServiceConfig service = ConfigAccessor.getServicesConfig(config).getServiceConfig(NAME);
        if (service == null) {
            service = new ServiceConfig().setEnabled(true)
                .setName(NAME)
                .setClassName(InitialLoadService.class.getName());
            ConfigAccessor.getServicesConfig(config).addServiceConfig(service);
        }
        return service;
    }

    @Override
    public void commitMigration(PartitionMigrationEvent event) {
        int partition = event.getPartitionId();
        for (String map : this.maps) {
            // The first backup of the partition that loads the keys also waits. Create
            // its store now, or it would begin to wait at its first write and reject it.
            if (event.getNewReplicaIndex() == 1 && partition == this.node.getPartitionService().getPartitionId(map)) {
                context().getRecordStore(partition, map, true);
            }
        }
        finishLoad(partition);
    }

    @Override
    public void memberRemoved(MembershipServiceEvent event) {
        BitSet all = new BitSet();
        all.set(0, this.node.getPartitionService().getPartitionCount());
        this.node.getOperationService().executeOnPartitions((partition) -> (Runnable) () -> finishLoad(partition), all);
    }

    /** Must run on the partition's thread. */
    private void finishLoad(int partition) {
        for (String map : this.maps) {
            RecordStore<?> store = context().getExistingRecordStore(partition, map);
            if (store != null) {
                // Skip a load that has not begun, and end one that has.
                store.setPreMigrationLoadedStatus(true);
                store.startLoading();
                if (!store.isKeyLoadFinished()) {
                    store.updateLoadStatus(true, null);
                }
                // Discards the result of a failed load, which the next access would
                // throw.
                store.isLoaded();
            }
        }
    }

    private MapServiceContext context() {
        return this.node.<MapService>getService(MapService.SERVICE_NAME).getMapServiceContext();
    }

    @Override
    public @Nullable Operation prepareReplicationOperation(PartitionReplicationEvent event) {
        return null;
    }

    @Override
    public void beforeMigration(PartitionMigrationEvent event) {
    }

    @Override
    public void rollbackMigration(PartitionMigrationEvent event) {
    }

    @Override
    public void memberAdded(MembershipServiceEvent event) {
    }

}
