package io.processhub.sample.cluster;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.sample.UptimeMonitor;
import org.jspecify.annotations.Nullable;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the members of the cluster and the number of monitors on each. */
@RestController
final class ClusterController {

    private final ProcessHubTemplate hub;

    ClusterController(ProcessHubTemplate hub) {
        this.hub = hub;
    }

    /**
     * The cluster as seen by this member.
     *
     * @param members the members, oldest first
     * @param total the number of monitors that should be running
     * @param unclaimed the number of monitors that currently have no member
     * @param redistributing whether monitors are moving because members have joined or
     * left
     * @param partitioned whether this member has no quorum, in which case it runs no
     * monitors and its data may be out of date
     * @param visible the number of voters that this member sees
     * @param required the number of voters that a quorum requires, or 0 if no quorum is
     * required
     */
    record ClusterView(List<MemberView> members, long total, long unclaimed, boolean redistributing,
            boolean partitioned, int visible, int required) {
    }

    /**
     * A member of the cluster.
     *
     * @param id the boot ID
     * @param name the member's cluster address
     * @param status the status, which determines whether the member accepts monitors
     * @param address the base URL of the member's HTTP server, or {@code null} if unknown
     * @param monitors the number of monitors on the member
     * @param self whether this is the member that handled the request
     */
    record MemberView(String id, String name, String status, @Nullable String address, long monitors, boolean self) {
    }

    @GetMapping("/cluster")
    ClusterView cluster() {
        List<ChildRecord> rows = this.hub.children().stream().filter(UptimeMonitor::isMonitor).toList();
        Map<MemberId, Long> counts = rows.stream()
            .flatMap((row) -> row.claims().stream())
            .map(Claim::member)
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        List<MemberView> members = this.hub.members().stream().map((member) -> view(member, counts)).toList();
        Quorum quorum = this.hub.quorum();
        return new ClusterView(members, rows.size(), rows.stream().filter(ChildRecord::isPending).count(),
                this.hub.isLocked(), !quorum.held(), quorum.visible(), quorum.required());
    }

    private MemberView view(Member member, Map<MemberId, Long> counts) {
        return new MemberView(member.id().value(), member.name(), member.status().name(), member.labels().get("http"),
                counts.getOrDefault(member.id(), 0L), member.id().equals(this.hub.localMember().id()));
    }

}
