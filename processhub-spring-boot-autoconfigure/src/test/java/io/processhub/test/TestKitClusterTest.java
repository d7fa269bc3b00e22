package io.processhub.test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import com.hazelcast.core.Hazelcast;
import io.processhub.Member;
import io.processhub.support.Children;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

@Tag("test-kits")
@Tag("quorum")
class TestKitClusterTest {

    private static ClusterTestKit cluster(int members, String... properties) {
        return TestApplications.kit(LiveApplication.class).properties(properties).start(members);
    }

    private static Map<String, TestMember> start(ClusterTestKit cluster, int children) {
        Children.start(cluster.hub(), "guest-", SleepingChild.class, children);
        return cluster.awaitAllRunning();
    }

    @Test
    void membersJoinLeaveAndDieAndAllChildrenRun() {
        int before = Hazelcast.getAllHazelcastInstances().size();
        try (ClusterTestKit cluster = cluster(2)) {
            assertThat(new HashSet<>(start(cluster, 30).values())).hasSize(2);
            TestMember third = cluster.join("processhub.cluster.labels.zone=c");
            assertThat(third.hub().localMember().labels()).containsEntry("zone", "c");
            TestMember first = cluster.members().getFirst();
            cluster.leave(first);
            assertThat(cluster.awaitAllRunning()).hasSize(30).doesNotContainValue(first);
            cluster.kill(third);
            assertThat(cluster.awaitAllRunning()).hasSize(30).doesNotContainValue(third);
        }
        assertThat(Hazelcast.getAllHazelcastInstances()).hasSize(before);
    }

    @Test
    @Tag("extended")
    void memberThatOnlyCallsJoinsAndRunsNothing() {
        try (ClusterTestKit cluster = cluster(1)) {
            TestMember caller = cluster.join("processhub.cluster.call-only=true");
            assertThat(start(cluster, 10)).hasSize(10).doesNotContainValue(caller);
            cluster.kill(caller);
            assertThat(cluster.awaitAllRunning()).hasSize(10);
        }
    }

    @Test
    void theLargerSideOfASplitTakesOverAndTheSmallerOneRunsNothing() {
        try (ClusterTestKit cluster = cluster(3, "spring.config.location=classpath:large-cluster.yml",
                "processhub.lease-duration=1s")) {
            start(cluster, 30);
            TestMember lost = cluster.awaitRunning("guest-0");
            cluster.split(lost);
            assertThat(lost.hub().members()).extracting(Member::id).containsExactly(lost.hub().localMember().id());
            assertThat(cluster.awaitRunningElsewhere("guest-0", lost)).isNotSameAs(lost);
            cluster.heal();
            assertThat(cluster.awaitAllRunning()).hasSize(30);
        }
    }

    @Test
    @Tag("extended")
    void withoutQuorumStrategyBothSidesRunChildUntilHealed() {
        try (ClusterTestKit cluster = cluster(2)) {
            start(cluster, 1);
            List<TestMember> members = cluster.members();
            assertThatIllegalArgumentException().isThrownBy(cluster::split).withMessageStartingWith("side: []");
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.split(members.getFirst(), members.getLast()))
                .withMessageEndingWith("but not all)");
            cluster.split(members.getFirst());
            members.forEach((member) -> await().until(() -> member.runs("guest-0")));
            assertThat(cluster.running("guest-0")).containsExactlyElementsOf(members);
            cluster.heal();
            assertThat(members).contains(cluster.awaitRunning("guest-0"));
        }
    }

    @Test
    void invalidMemberCountIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster(-1)).withMessageStartingWith("members: -1");
        assertThatIllegalArgumentException().isThrownBy(() -> cluster(6))
            .withMessage("members: 6 (expected: at most 5)");
    }

    @Tag("extended")
    @Test
    void primaryHubIsAwaitedWhenThereAreSeveral() {
        try (ClusterTestKit cluster = cluster(1, "spring.config.location=classpath:large-hubs.yml",
                "processhub.hubs.feeds.partition-tolerance.static-quorum.quorum-size=1")) {
            assertThat(start(cluster, 2)).hasSize(2);
        }
    }

    @Tag("extended")
    @Test
    void failedMemberStartLeaksNoInstance() {
        int before = Hazelcast.getAllHazelcastInstances().size();
        assertThatExceptionOfType(BeanCreationException.class)
            .isThrownBy(() -> TestApplications.kit(LiveApplication.class, OnlyOnce.class).start(2))
            .withMessageContaining("only once");
        assertThatExceptionOfType(NoSuchBeanDefinitionException.class)
            .isThrownBy(() -> cluster(1, "processhub.enabled=false"));
        assertThat(Hazelcast.getAllHazelcastInstances()).hasSize(before);
    }

    @Test
    @Tag("variation")
    void applicationHazelcastInstanceIsRejectedAndShutDown() {
        int before = Hazelcast.getAllHazelcastInstances().size();
        assertThatIllegalStateException()
            .isThrownBy(() -> TestApplications.kit(LiveApplication.class, IsolationByDefaultJvmTest.OwnHazelcast.class)
                .start(1))
            .withMessageStartingWith("The application provides its own Hazelcast instance");
        assertThat(Hazelcast.getAllHazelcastInstances()).hasSize(before);
    }

    @Tag("extended")
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void killAndCloseLogNoErrors(CapturedOutput output) {
        try (ClusterTestKit cluster = cluster(2)) {
            cluster.kill(cluster.members().getLast());
        }
        assertThat(output).contains("Started LiveApplication")
            .doesNotContain(" ERROR ")
            .doesNotContain("Terminating forcefully");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @Tag("extended")
    void leavingMemberLogsWhereChildrenMovedWithoutWarnings(CapturedOutput output) {
        try (ClusterTestKit cluster = cluster(3)) {
            Map<String, TestMember> before = start(cluster, 30);
            TestMember first = cluster.members().getFirst();
            long moved = before.values().stream().filter(first::equals).count();
            cluster.leave(first);
            assertThat(Pattern.compile("(\\d+) children moved to 127").matcher(output).results())
                .extracting((part) -> Long.valueOf(part.group(1)))
                .satisfies((parts) -> assertThat(parts.stream().mapToLong(Long::longValue).sum()).isEqualTo(moved));
            cluster.leave(cluster.members().getFirst());
            cluster.leave(cluster.members().getFirst());
        }
        assertThat(output).contains("30 children were not handed over because no other member could accept them");
        assertThat(TestJvm.warnings(output)).isEmpty();
    }

    @Test
    void operationsOnKilledMemberAreRejected() {
        try (ClusterTestKit cluster = cluster(1)) {
            TestMember gone = cluster.members().getFirst();
            cluster.kill(gone);
            assertThat(List.<Consumer<TestMember>>of(cluster::kill, cluster::leave, cluster::split))
                .allSatisfy((again) -> assertThatIllegalArgumentException().isThrownBy(() -> again.accept(gone))
                    .withMessageStartingWith("member: " + gone + " (expected: a running member"));
            assertThatIllegalStateException().isThrownBy(cluster::hub)
                .withMessageStartingWith("the cluster has no members");
            assertThat(gone.network().port()).as("the port remains known after the kill").isPositive();
        }
    }

    @Test
    void aClusterNeedsAnApplication() {
        assertThatIllegalArgumentException().isThrownBy(ClusterTestKit::of).withMessageStartingWith("sources: none");
    }

    @Configuration(proxyBeanMethods = false)
    static class OnlyOnce {

        private static final AtomicBoolean made = new AtomicBoolean();

        @Bean
        String made() {
            if (made.getAndSet(true)) {
                throw new IllegalStateException("only once");
            }
            return "made";
        }

    }

}
