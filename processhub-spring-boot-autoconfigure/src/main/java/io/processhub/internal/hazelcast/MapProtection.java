package io.processhub.internal.hazelcast;

import java.time.Duration;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.splitbrainprotection.SplitBrainProtection;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.internal.support.time.Polling;

/**
 * Waits for the split-brain protection that {@link HazelcastConfigs#protect} configures.
 */
public final class MapProtection {

    /**
     * Extra waiting time, for scheduling delays on a machine that is busy starting
     * applications.
     */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private MapProtection() {
    }

    /**
     * Make Hazelcast evaluate the split-brain protection, and wait for the first result.
     * Until then it rejects all writes, regardless of the cluster size. The wait is
     * limited to one heartbeat interval plus a margin. It is skipped if the cluster is
     * too small or the map is not protected.
     */
    public static void awaitFirstEvaluation(HazelcastInstance hazelcast, String hubId, MapQuorum quorum)
            throws InterruptedException {
        String name = HazelcastConfigs.registryName(hubId);
        if (hazelcast.getConfig().isLiteMember()
                || !hazelcast.getConfig().getSplitBrainProtectionConfigs().containsKey(name)) {
            return;
        }
        SplitBrainProtection protection = hazelcast.getSplitBrainProtectionService().getSplitBrainProtection(name);
        Duration longest = HazelcastHeartbeat.of(hazelcast.getConfig()).interval().plus(MARGIN);
        MemberNode.of(hazelcast).evaluateProtections();
        Polling.await(() -> protection.hasMinimumSize() || !quorum.apply(hazelcast.getCluster().getMembers()), longest);
    }

}
