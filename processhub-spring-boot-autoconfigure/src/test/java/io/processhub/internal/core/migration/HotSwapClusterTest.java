package io.processhub.internal.core.migration;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.HubNotRunningException;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.support.LongRun;
import io.processhub.support.Pulse;
import io.processhub.support.SequenceChecker;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests many continuously working children while members join and leave gracefully. */
@Tag("handover")
@Tag("state")
class HotSwapClusterTest {

    @AutoClose
    private final TestHubs hubs = new TestHubs(new HotSwap(true));

    private final SequenceChecker witness = new SequenceChecker();

    private TestMember join(TestHubs hubs, Duration interval) throws InterruptedException {
        return hubs.join("pulse", (workers) -> new Pulse(workers, this.witness, interval, Pulse.Mode.SINGLE));
    }

    private List<TestMember> start(TestHubs hubs, int members, int children, Duration interval) throws Exception {

        for (int i = 0; i < members; i++) {
            join(hubs, interval);
        }
        hubs.members().getFirst().startAll("p", "pulse", children);
        hubs.awaitRunning(children);
        return List.copyOf(hubs.members());
    }

    @Tag("extended")
    @Test
    @Tag("scaled")
    void countsHaveNoGapsThroughJoinLeaveAndRollingReplacement() throws Exception {
        int children = LongRun.size(300, 10_000);
        Duration interval = Duration.ofMillis(LongRun.size(100, 1000));
        List<TestMember> members = start(this.hubs, 3, children, interval);
        TestMember fourth = join(this.hubs, interval);
        // This member joins while children are still moving to the previous one.
        TestMember fifth = join(this.hubs, interval);
        await()
            .until(() -> Stream.of(fourth, fifth).allMatch((added) -> added.workers.running().size() > children / 12));
        this.hubs.awaitRunning(children);
        this.hubs.leave(fourth);
        this.hubs.leave(fifth);
        this.hubs.awaitRunning(children);
        for (TestMember old : members) {
            TestMember fresh = join(this.hubs, interval);
            await().until(() -> fresh.workers.running().size() > children / 8);
            this.hubs.awaitRunning(children);
            this.hubs.leave(old);
            this.hubs.awaitRunning(children);
        }
        long least = 3;
        await().until(() -> this.witness.childrenThatReached(least) == children);
        assertThat(this.witness.pauses()).isNotEmpty();
        assertThat(this.witness.violations()).isEmpty();
    }

    @Tag("long")
    @Test
    void countsHaveNoGapsThroughARollingRestartUnderAQuorum() throws Exception {
        int children = 30;
        Duration interval = Duration.ofMillis(100);
        try (TestHubs hubs = new TestHubs(new Singularity(), new MajorityQuorum(1, true), new HotSwap(true))) {
            for (int i = 0; i < 3; i++) {
                join(hubs, interval);
            }
            hubs.awaitVotes();
            hubs.members().getFirst().startAll("p", "pulse", children);
            await().until(() -> this.witness.childrenThatReached(1) == children);
            for (TestMember old : List.copyOf(hubs.members())) {
                hubs.leave(old);
                join(hubs, interval);
                hubs.awaitVotes();
                hubs.awaitRunning(children);
            }
            Map<ChildKey, Long> before = this.witness.counts();
            await().until(() -> Collections.disjoint(before.entrySet(), this.witness.counts().entrySet()));
            assertThat(this.witness.pauses()).hasSizeGreaterThanOrEqualTo(children);
            assertThat(this.witness.violations()).isEmpty();
        }
    }

    @Tag("extended")
    @Test
    @Tag("scaled")
    void remainingMemberRunsEverythingWhenTwoOfThreeDrainAtOnce() throws Exception {
        int children = LongRun.size(300, 1000);
        Duration interval = Duration.ofMillis(200);
        List<TestMember> members = start(this.hubs, 3, children, interval);

        CompletableFuture.allOf(members.get(1).template.drain(), members.get(2).template.drain())
            .get(120, TimeUnit.SECONDS);
        TestMember drained = members.getLast();
        assertThat(drained.workers.running()).isEmpty();
        assertThat(drained.template.isAlive()).isFalse();
        assertThatExceptionOfType(HubNotRunningException.class).isThrownBy(() -> drained.template.stop("p0"));

        await().until(() -> members.getFirst().workers.running().size() == children);
        assertThat(this.witness.pauses()).isNotEmpty();
        assertThat(this.witness.violations()).isEmpty();
    }

    @Test
    @Tag("scaled")
    void leavingMemberHandsOverHalfOfAllChildrenWithState() throws Exception {
        int children = LongRun.size(1000, 20_000);
        List<TestMember> members = start(this.hubs, 2, children, Duration.ofSeconds(5));
        int leaving = members.getLast().workers.running().size();

        this.hubs.leave(members.getLast());

        await().until(() -> members.getFirst().workers.running().size() == children);
        assertThat(this.witness.pauses()).isNotEmpty();
        assertThat(leaving).isGreaterThan(children / 3);
        assertThat(this.witness.violations()).isEmpty();
    }

    @Tag("extended")
    @Test
    void withoutHandoverOneCopyOfEachIsLeftAfterEveryJoin() throws Exception {
        int children = 500;
        try (TestHubs hubs = new TestHubs(new HotSwap(false))) {
            start(hubs, 1, children, Duration.ofSeconds(10));
            for (int i = 0; i < 3; i++) {
                TestMember newcomer = join(hubs, Duration.ofSeconds(10));
                await().until(() -> newcomer.workers.running().size() > 50);
                // Without handover, a child runs twice while it migrates.
                await().until(() -> hubs.members().stream().noneMatch((member) -> member.template.isLocked()));
                hubs.awaitRunning(children);
            }
            assertThat(hubs.running()).hasSize(children);
            // A child whose thread was descheduled just before it started also counts as
            // down.
            assertThat(this.witness.pauses()).as("children with downtime").hasSizeLessThan(children / 80);
        }
    }

}
