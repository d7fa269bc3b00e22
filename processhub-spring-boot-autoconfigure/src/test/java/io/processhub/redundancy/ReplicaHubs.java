package io.processhub.redundancy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.StartResult;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.support.TestHubs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A test cluster whose replicas all report to one {@link RoleRecorder}. */
final class ReplicaHubs extends TestHubs {

    private final RedundancyStrategy redundancy;

    private final RoleRecorder record = new RoleRecorder();

    private final Map<TestMember, RoleRecorder.MemberToken> places = new HashMap<>();

    ReplicaHubs(RedundancyStrategy redundancy, PartitionToleranceStrategy tolerance) {
        super(redundancy, tolerance);
        this.redundancy = redundancy;
    }

    RoleRecorder record() {
        return this.record;
    }

    @Override
    public TestMember join() throws InterruptedException {
        RoleRecorder.MemberToken place = new RoleRecorder.MemberToken();
        TestMember member = join(() -> this.record.workers(place));
        this.places.put(member, place);
        return member;
    }

    @Override
    public void kill(TestMember member) {
        this.record.kill(Objects.requireNonNull(this.places.remove(member)));
        super.kill(member);
    }

    /**
     * Wait until the registry map's backups are complete, so that a kill loses no
     * records.
     */
    @Override
    public void awaitBackups() {
        awaitMembers(members().size());
        super.awaitBackups();
    }

    StartResult start(int children) {
        return members().getFirst().startAll("c", "replica", children);
    }

    Map<ChildKey, List<Member>> owners() {
        TestMember first = members().getFirst();
        List<ChildSpec> specs = first.template.children().stream().map(ChildRecord::spec).toList();
        return new ConsistentHashing().owners(specs, first.hub.members(), this.redundancy.copies(members().size()));
    }

    /**
     * Wait until every replica runs on an owner with the expected claim, and all views
     * agree.
     */
    void awaitOnOwners(int children) {
        await().pollInterval(Duration.ofMillis(100)).untilAsserted(() -> {
            Map<ChildKey, Set<MemberId>> due = new HashMap<>();
            owners().forEach((key, owning) -> due.put(key, ids(owning)));
            assertThat(due).hasSize(children);
            Map<ChildKey, List<Claim>> claims = allClaims(members().getFirst());
            assertThat(holders(claims)).isEqualTo(due);
            members().forEach((member) -> assertThat(allClaims(member)).isEqualTo(claims));
            members().forEach((member) -> assertRunsItsClaims(member, claims));
        });
    }

    private static Set<MemberId> ids(List<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }

    private static Map<ChildKey, List<Claim>> allClaims(TestMember member) {
        return member.template.children().stream().collect(Collectors.toMap(ChildRecord::key, ChildRecord::claims));
    }

    private static Map<ChildKey, Set<MemberId>> holders(Map<ChildKey, List<Claim>> claims) {
        Map<ChildKey, Set<MemberId>> holders = new HashMap<>();
        claims.forEach((key, held) -> holders.put(key, held.stream().map(Claim::member).collect(Collectors.toSet())));
        return holders;
    }

    private static void assertRunsItsClaims(TestMember member, Map<ChildKey, List<Claim>> claims) {
        Map<ChildKey, String> held = new HashMap<>();
        claims.forEach((key, all) -> all.stream()
            .filter((claim) -> claim.member().equals(member.id()))
            .forEach((claim) -> held.put(key, claim.role() + " " + claim.epoch())));
        Map<ChildKey, String> running = new HashMap<>();
        member.workers.running().forEach((key, child) -> running.put(key, child.role() + " " + child.epoch()));
        assertThat(running).isEqualTo(held);
    }

}
