package io.processhub.internal.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.PartitionService;

/** Checks whether the maps would survive the loss of a member. */
public final class HazelcastBackups {

    private HazelcastBackups() {
    }

    /**
     * Return whether every member owns partitions and every partition has its backups.
     * Hazelcast's own check also passes between a member's arrival and the start of
     * repartitioning.
     */
    public static boolean areComplete(HazelcastInstance member) {
        PartitionService partitions = member.getPartitionService();
        long owners = partitions.getPartitions().stream().map(Partition::getOwner).distinct().count();
        return owners == member.getCluster().getMembers().size() && partitions.isClusterSafe();
    }

}
