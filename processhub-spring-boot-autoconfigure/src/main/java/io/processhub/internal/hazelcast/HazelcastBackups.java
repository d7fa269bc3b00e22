package io.processhub.internal.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.PartitionService;

/** Checks whether the maps would survive the loss of a member. */
public final class HazelcastBackups {

    private HazelcastBackups() {
    }

    /**
     * Return whether every member owns Hazelcast partitions and every partition has its
     * backups. {@code isClusterSafe()} alone is not enough, because it also returns
     * {@code true} after a member has joined but before repartitioning has started.
     */
    public static boolean areComplete(HazelcastInstance member) {
        PartitionService partitions = member.getPartitionService();
        long owners = partitions.getPartitions().stream().map(Partition::getOwner).distinct().count();
        return owners == member.getCluster().getMembers().stream().filter((other) -> !other.isLiteMember()).count()
                && partitions.isClusterSafe();
    }

}
