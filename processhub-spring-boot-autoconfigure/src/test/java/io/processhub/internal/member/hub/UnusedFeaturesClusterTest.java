package io.processhub.internal.member.hub;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.support.thread.Job;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.util.ReflectionTestUtils.getField;

/** Tests that a member runs the jobs of a feature only once that is used. */
@Tag("entities")
@Tag("extended")
class UnusedFeaturesClusterTest {

    private static final List<String> BASIC_JOBS = List.of("report blocked and stalled children",
            "search for stored types that no member defines");

    @AutoClose
    private final TestApplications cluster = new TestApplications();

    @Test
    void memberWithOrdinaryChildrenRunsOnlyTheBasicJobs() {
        ProcessHubTemplate hub = this.cluster.startHub(WithoutEntities.class,
                "processhub.partition-tolerance.strategy=static-quorum",
                "processhub.partition-tolerance.static-quorum.quorum-size=1");
        hub.startIfAbsent(ChildSpec.of("bell", "bell", null)).join();
        await().untilAsserted(() -> assertThat(scheduledJobs(hub)).hasSameElementsAs(BASIC_JOBS));
    }

    @Test
    void memberWithoutEntityTypesFollowsADeploymentOfOneAndItsRollback() {
        ProcessHubTemplate hub = this.cluster.startHub(WithoutEntities.class);
        ProcessHubTemplate newer = this.cluster.startHub(WithEntities.class);
        await().untilAsserted(() -> assertThat(scheduledJobs(hub)).contains("report the active entities")
            .doesNotContain("convert the ranges"));

        newer.entity(Lamp.class, "a").switchOn();
        await().until(() -> member(hub).view().records().size() == 1);

        this.cluster.context(newer).close();
        await("the range is stopped").until(() -> member(hub).view().records().size() == 0);
    }

    private MemberContext member(ProcessHubTemplate hub) {
        return this.cluster.context(hub).getBean(LocalHub.class).run().member();
    }

    /** Read the scheduler's queue, so that a job is found wherever it was started. */
    private List<String> scheduledJobs(ProcessHubTemplate hub) {
        Collection<?> queue = (Collection<?>) getField(member(hub).scheduler(), "queue");
        return Stream.of(queue.toArray())
            .map((entry) -> getField(entry, "task"))
            .flatMap((task) -> Stream.of(task.getClass().getDeclaredFields())
                .map((field) -> getField(task, field.getName())))
            .filter(Job.class::isInstance)
            .map((job) -> (String) getField(job, "action"))
            .toList();
    }

    interface Bell {

        void ring();

    }

    interface Lamp {

        void switchOn();

    }

    @HubProcess("bell")
    static class BellChild implements Bell {

        @Override
        public void ring() {
        }

    }

    @HubEntity("lamp")
    static class LampEntity implements Lamp {

        @Override
        public void switchOn() {
        }

    }

    @PlainApplication
    @Import(BellChild.class)
    static class WithoutEntities {

    }

    @PlainApplication
    @Import({ BellChild.class, LampEntity.class })
    static class WithEntities {

    }

}
