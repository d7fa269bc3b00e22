package io.processhub.internal.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.PartitionService;

/** Whether what the maps hold outlives the loss of a member. */
public final class HazelcastBackups {

    private HazelcastBackups() {
    }

    /**
     * Whether all members of the cluster have their share of the maps, and each part has
     * its backups. Hazelcast alone also says so between a member's arrival and the moment
     * at which the maps are divided anew.
     */
    public static boolean areComplete(HazelcastInstance member) {
        PartitionService partitions = member.getPartitionService();
        long owners = partitions.getPartitions().stream().map(Partition::getOwner).distinct().count();
        return owners == member.getCluster().getMembers().size() && partitions.isClusterSafe();
    }

}
