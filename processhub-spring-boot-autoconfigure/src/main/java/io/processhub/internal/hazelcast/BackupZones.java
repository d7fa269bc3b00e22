package io.processhub.internal.hazelcast;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Places the copies of each Hazelcast partition in different zones.
 * <p>
 * Hazelcast's {@code ZONE_AWARE} setting is not used, because it makes no backups while
 * only one zone is up, and members with and without it cannot form a cluster.
 */
public final class BackupZones {

    private static final Logger log = EscapingLogger.of(BackupZones.class);

    private static final String ATTRIBUTE = "processhub.zone";

    private final AtomicBoolean warned = new AtomicBoolean();

    private BackupZones() {
    }

    /** Add the zone, if there is one, to the attributes of a member before it starts. */
    public static void addTo(Config config, @Nullable String zone) {
        if (zone != null) {
            config.getMemberAttributeConfig().setAttribute(ATTRIBUTE, zone);
        }
    }

    /**
     * Make a running member place backups by zone, if it has one.
     * @throws HubStartException if the application created the member without its zone
     */
    public static void install(HazelcastInstance hazelcast, @Nullable String zone) {
        if (zone == null) {
            return;
        }
        if (hazelcast.getConfig().getPartitionGroupConfig().isEnabled()) {
            log.info(
                    "The application's Hazelcast partition groups place the backups; processhub.cluster.zone places only replicas.");
            return;
        }
        if (!zone.equals(hazelcast.getCluster().getLocalMember().getAttribute(ATTRIBUTE))) {
            throw new HubStartException(
                    "processhub.cluster.zone is '" + zone
                            + "', but the application's Hazelcast instance was created without that zone.",
                    "Define a Config bean instead of a HazelcastInstance, or set the member attribute '" + ATTRIBUTE
                            + "' to '" + zone + "' before creating the instance.");
        }
        MemberNode.of(hazelcast).groupMembers(new BackupZones()::groups);
    }

    private Collection<List<Member>> groups(List<Member> members) {
        List<Member> withoutZone = members.stream().filter((member) -> member.getAttribute(ATTRIBUTE) == null).toList();
        if (withoutZone.isEmpty()) {
            this.warned.set(false);
            Collection<List<Member>> zones = members.stream()
                .collect(Collectors.groupingBy((member) -> member.getAttribute(ATTRIBUTE), TreeMap::new,
                        Collectors.toList()))
                .values();
            if (zones.size() > 1) {
                return zones;
            }
        }
        else if (!this.warned.getAndSet(true)) {
            log.warn(
                    "Members {} have no zone. Backups and replicas ignore zones until processhub.cluster.zone is set on all members.",
                    withoutZone.stream().map(Member::getAddress).toList());
        }
        return members.stream().map(List::of).toList();
    }

}
