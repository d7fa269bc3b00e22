package io.processhub.browser;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.Scope;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Compares what the dashboard says about moves and drains with what happens on three
 * members.
 */
@Tag("actuator")
@Tag("distribution")
@Tag("replicas")
@Tag("quorum")
@Tag("long")
class DashboardMembersTest {

    private static final int CHILDREN = 24;

    private final List<Shop> members = new ArrayList<>();

    private Chromium browser;

    private BrowserPage page;

    @BeforeEach
    void start(TestInfo test) throws Exception {
        this.browser = Chromium.start();
        FixedPlacement.useSeed(1);
        String[] cluster = new TestCluster().properties("processhub.cluster.join.mode=auto", Shop.WRITABLE,
                "shop.reports=" + test.getTags().contains("schedules"),
                "processhub.partition-tolerance.strategy=majority-quorum",
                "processhub.partition-tolerance.majority-quorum.initial-cluster-size=3");
        IntStream.range(0, 3).forEach((_) -> this.members.add(Shop.start(cluster)));
        await().until(() -> hub(0).quorum().held() && hub(0).quorum().visible() == 3);
        this.page = this.browser.page();
    }

    @AfterEach
    void stop() {
        if (this.browser != null) {
            this.browser.close();
        }
        this.members.parallelStream().forEach(Shop::close);
    }

    @Test
    void drainAnnouncesHowManyChildrenStop() {
        startChildren(1);
        open("overview");
        int held = hub(2).children(Scope.LOCAL).size();
        assertThat(read("Drain " + name(2))).contains("hands over " + held + " child").doesNotContain("will stop");

        List.of(0, 1).forEach((member) -> this.page.activate("Cordon " + name(member)));
        await().until(() -> hub(0).members().stream().filter(Member::isUp).count() == 1);
        assertThat(read("Preview " + name(2) + " leaving")).contains("0 of 24 children would move",
                held + " children will stop");
        assertThat(read("Drain " + name(2))).contains(held + " children will stop").doesNotContain("hands over");
        confirm("Drain " + name(2));
        this.page.awaitText("#attention", held + " children are pending");

        List.of(0, 1).forEach((member) -> this.page.activate("Uncordon " + name(member)));
        this.page.awaitText("[data-state=RUNNING]", "24");
        this.page.awaitCount("#members tbody tr", 2);
        assertThat(read("Preview " + name(1) + " leaving")).contains("quorum", "24 children will stop")
            .doesNotContain("would move");
        assertThat(read("Drain " + name(1))).contains("quorum", "24 children will stop").doesNotContain("hands over");
        confirm("Drain " + name(1));
        this.page.awaitText("#attention", "No quorum");
        this.page.awaitText("[data-state=RUNNING]", "Running0");
    }

    @Test
    void confirmationIsRepeatedIfItsOutcomeHasChanged() throws Exception {
        startChildren(1);
        open("overview");
        int held = hub(2).children(Scope.LOCAL).size();
        this.page.activate("Drain " + name(2));
        this.page.awaitText("dialog[open]", "hands over " + held + " child");

        List.of(0, 1).forEach((member) -> hub(member).cordon());
        await().until(() -> hub(0).members().stream().filter(Member::isUp).count() == 1);
        this.page.activate("confirm");

        this.page.awaitText("dialog[open]", held + " children will stop");
        assertThat(this.page.text("dialog[open] [role=alert]")).contains("The outcome has changed");
        assertThat(this.page.focused()).isEqualTo("cancel");
        assertThat(hub(2).localMember().isUp()).isTrue();
        assertThat(this.page.requests()).noneMatch((url) -> url.toString().endsWith("/drain"));
        DashboardRepairTest.inspect(this.page, "changed-outcome");

        this.page.activate("confirm");
        this.page.awaitText("#attention", held + " children are pending");
        List.of(0, 1).forEach((member) -> hub(member).uncordon());
        this.page.awaitText("[data-state=RUNNING]", "24");
        this.page.awaitText("#moves", "drained");
        assertThat(this.page.text("#moves")).as("the start's duration omits the time without a member")
            .doesNotContain("running", "Member lost");
    }

    @Test
    @Tag("schedules")
    void lostMembersAreReportedInTheOperatorsTerms() throws Exception {
        startChildren(2);
        open("overview");
        kill(2);
        this.page.awaitText("#moves", "taken over · promoted from standby");
        assertThat(this.page.text("#moves")).contains("Member lost");
        DashboardRepairTest.inspect(this.page, "lost-member");

        String member = "member=" + hub(1).localMember().id().address();
        String name = name(1);
        open("children?search=none&" + member);
        this.page.awaitText("#children", "No children match");
        kill(1);
        this.page.awaitText("#children", "This member is not in the hub");
        this.page.awaitText("#banner", "This member has no quorum");

        open("overview?" + member);
        this.page.awaitText("#busiest", "The busiest children are unknown, because " + name + " did not respond");
        assertThat(this.page.text("#banner")).doesNotContain("rejected");

        open("schedules");
        this.page.awaitText("#schedules", "This member has no quorum");
        this.page.activate("Trigger yearly-report");
        this.page.activate("confirm");
        this.page.awaitText("#toast", "has no quorum");
        assertThat(this.page.text("body")).doesNotContain("Exception", "resetClusterSize");
    }

    @Test
    void manualMoveEndsAsItsDialogSays() {
        startChildren(1);
        MemberId owner = holder("feed-0");
        open("child?id=feed-0");
        assertThat(read("Move feed-0")).contains("until members join or leave, the child is paused, or you rebalance");
        confirm("Move feed-0");
        await().until(() -> !holder("feed-0").equals(owner));
        this.page.activate("Overview");
        confirm("Rebalance the children");
        await().until(() -> holder("feed-0").equals(owner));
    }

    @Test
    void standbysAreNamedAndAFilterFollowsItsMember() throws Exception {
        startChildren(2);
        List<ChildRecord> held = hub(2).children(Scope.LOCAL);
        MemberId third = hub(2).localMember().id();
        int standbys = (int) held.stream().filter((row) -> row.claimOf(third).role() == Role.PASSIVE).count();
        open("overview");
        this.page.activate((held.size() - standbys) + " children on " + name(2));
        this.page.awaitCount("#children tbody tr", held.size() - standbys);
        assertThat(this.page.text("#children tbody")).doesNotContain("Standby on " + name(2));
        this.page.activate("Overview");
        this.page.activate(standbys + " standbys on " + name(2));
        this.page.awaitCount("#children tbody tr", standbys);
        assertThat(this.page.text("#children tbody").split("Standby on " + name(2), -1)).hasSize(standbys + 1);

        BrowserPage overview = this.browser.page();
        overview.open(this.members.getFirst().url(Shop.PAGE));
        hub(2).stopHub().join();
        overview.awaitText("#moves", "promoted from standby");
        overview.awaitText("#moves", "standbys drained");
        assertThat(overview.text("#moves")).doesNotContain("children drained");
        this.page.awaitText("#children", "This member is not in the hub");
        assertThat(this.page.text("#banner")).isEmpty();
        hub(2).startHub().join();
        this.page.awaitText("#children tbody", name(2));
    }

    @Test
    void busiestChildIsListedForItsMemberAndOpens() throws Exception {
        String id = "<b>busy</b>";
        open("overview");
        this.page.awaitText("#busiest", "No child has handled a call");
        hub(0).start(ChildSpec.of(id, "cart", new ShopApplication.Cart.Args("ada", 1, "secret"))).join().orThrow();
        if (!holder(id).equals(hub(2).localMember().id())) {
            hub(0).move(id, hub(2).localMember().id()).join();
        }
        IntStream.range(0, 200).forEach((_) -> hub(0).ask(id, 1, Integer.class).join());
        this.page.awaitText("#busiest tbody", id);
        assertThat(this.page.text("#busiest")).contains(name(2), "The work of run is not counted");
        this.page.screenshots("busiest");

        open("overview?member=" + hub(1).localMember().id().address());
        this.page.awaitText("#busiest", "No child has handled a call");
        open("overview?member=" + hub(2).localMember().id().address());
        this.page.awaitText("#busiest tbody", id);
        this.page.activate(id);
        this.page.awaitText("h1", id);
        assertThat(read("Move " + id)).contains("until members join or leave");

        open("overview?member=" + hub(2).localMember().id().address());
        kill(2);
        this.page.awaitCount("#members tbody tr", 2);
        hub(0).ask(id, 1, Integer.class, Duration.ofMinutes(1)).join();
        this.page.awaitText("#busiest tbody", id);
        assertThat(this.page.evaluate("document.getElementById('busiest-member').value").asString()).isEmpty();
    }

    private void startChildren(int replicas) {
        hub(0)
            .startAll(IntStream.range(0, CHILDREN)
                .mapToObj((i) -> ChildSpec.of("feed-" + i, "price-feed", null).replicas(replicas))
                .toList())
            .join()
            .orThrow();
        await().until(() -> this.members.stream()
            .allMatch((member) -> member.hub()
                .children()
                .stream()
                .filter((row) -> row.spec().type().equals("price-feed"))
                .filter((row) -> row.claims().size() == replicas && row.active().isPresent())
                .count() == CHILDREN));
    }

    private void kill(int member) {
        this.members.get(member)
            .context()
            .getBean("processHubHazelcastInstance", HazelcastInstance.class)
            .getLifecycleService()
            .terminate();
    }

    private ProcessHubTemplate hub(int member) {
        return this.members.get(member).hub();
    }

    private String name(int member) {
        return hub(member).localMember().name();
    }

    private MemberId holder(String id) {
        return await().until(() -> hub(0).find(id).flatMap(ChildRecord::active), Optional::isPresent)
            .map(Claim::member)
            .orElseThrow();
    }

    private void open(String view) {
        this.page.open(this.members.getFirst().url(Shop.PAGE + "#/" + view));
    }

    /** Return the text of an action's dialog, and cancel it. */
    private String read(String action) {
        this.page.activate(action);
        this.page.awaitCount("dialog[open]", 1);
        String text = this.page.text("#dialog-text");
        this.page.activate("cancel");
        return text;
    }

    private void confirm(String action) {
        this.page.activate(action);
        this.page.awaitCount("dialog[open]", 1);
        this.page.activate("confirm");
    }

}
