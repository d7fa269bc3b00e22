package io.processhub.internal.member.setup;

import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.runtime.QuorumGuard;

/**
 * The ports through which a hub coordinates with the other members.
 *
 * @param guard receives the required quorum size
 * @param arbiter decides which members are voters under the database strategy
 */
public record ClusterAccess(Cluster cluster, RegistryMap map, QuorumGuard guard, Arbiter arbiter) {
}
