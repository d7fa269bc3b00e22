package io.processhub.sample.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.Role;
import io.processhub.sample.UptimeMonitor;
import io.processhub.sample.api.MonitorResults;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the cluster for the dashboard, as seen by this member.
 *
 * @param alive whether the hub is running on this member
 * @param quorum the quorum status
 * @param segments the members, oldest first, followed by unreachable members that still
 * hold claims
 * @param monitors the number of monitors
 * @param waiting the number of pending monitors
 * @param dots the replicas and pending monitors; empty if there are more than
 * {@value #MAX_DOTS}, which would be too many to tell apart
 */
record MapView(boolean alive, Quorum quorum, List<Segment> segments, int monitors, int waiting, List<Dot> dots) {

    static final int MAX_DOTS = 300;

    /**
     * A member's segment of the ring.
     *
     * @param id the boot ID
     * @param name the member's cluster address
     * @param status {@code UP}, {@code DRAINING}, {@code CORDONED}, or {@code UNSEEN} for
     * an unreachable member that still holds claims
     * @param self whether this is the member that serves the dashboard
     * @param weight the member's share of the monitors relative to the other members
     * @param address the base URL of the member's HTTP server, or {@code null} if unknown
     * @param active the number of active replicas
     * @param passive the number of standby replicas
     * @param troubled the number of replicas, active or standby, that are not running
     */
    record Segment(String id, String name, String status, boolean self, double weight, @Nullable String address,
            int active, int passive, int troubled) {

        static Segment of(Member member, boolean self) {
            return new Segment(member.id().value(), member.name(), member.status().name(), self, member.weight(),
                    member.labels().get(MonitorResults.HTTP), 0, 0, 0);
        }

        static Segment unseen(MemberId member) {
            return new Segment(member.value(), member.address(), "UNSEEN", false, 1, null, 0, 0, 0);
        }

        Segment with(Dot dot) {
            boolean isActive = dot.role() == Role.ACTIVE;
            return new Segment(this.id, this.name, this.status, this.self, this.weight, this.address,
                    this.active + (isActive ? 1 : 0), this.passive + (isActive ? 0 : 1),
                    this.troubled + (dot.runs() ? 0 : 1));
        }

    }

    /**
     * A replica of a monitor. The member and role are {@code null} for a pending monitor.
     *
     * @param member the boot ID of the replica's member
     * @param runs whether the replica is running, as far as this member knows; always
     * {@code false} for local replicas while there is no quorum
     */
    record Dot(String id, @Nullable String member, @Nullable Role role, boolean runs) {
    }

    static MapView of(ProcessHubTemplate hub) {
        MemberId self = hub.localMember().id();
        Map<MemberId, Segment> segments = new LinkedHashMap<>();
        hub.members().forEach((member) -> segments.put(member.id(), Segment.of(member, member.id().equals(self))));
        List<ChildRecord> rows = hub.children().stream().filter(UptimeMonitor::isMonitor).toList();
        List<Dot> dots = new ArrayList<>();
        for (ChildRecord row : rows) {
            String id = row.key().value();
            for (Claim claim : row.claims()) {
                boolean stopped = claim.member().equals(self) && hub.isPartitioned();
                Dot dot = new Dot(id, claim.member().value(), claim.role(),
                        claim.state() == Claim.State.RUNNING && !stopped);
                dots.add(dot);
                segments.compute(claim.member(),
                        (member, known) -> ((known != null) ? known : Segment.unseen(member)).with(dot));
            }
            if (row.isPending()) {
                dots.add(new Dot(id, null, null, false));
            }
        }
        int waiting = (int) rows.stream().filter(ChildRecord::isPending).count();
        return new MapView(hub.isAlive(), hub.quorum(), List.copyOf(segments.values()), rows.size(), waiting,
                (dots.size() > MAX_DOTS) ? List.of() : List.copyOf(dots));
    }

}
