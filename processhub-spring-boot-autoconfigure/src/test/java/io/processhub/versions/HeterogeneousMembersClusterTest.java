package io.processhub.versions;

import java.time.Duration;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests members of one hub that have different children, child types and sources. */
@Tag("distribution")
@Tag("sources")
@Tag("upgrades")
class HeterogeneousMembersClusterTest {

    private static final int CHILDREN = 20;

    @AutoClose
    private final TestApplications members = new TestApplications();

    @Test
    void callerOnlyMemberGetsNoChildrenAndDoesNotBlockSourcePolling() {
        this.members.start(TestApplications.Plain.class);
        ProcessHubTemplate worker = this.members.startHub(Worker.class);
        await().untilAsserted(() -> assertThat(worker.children(Scope.LOCAL)).hasSize(CHILDREN)
            .allMatch((row) -> row.active().filter((claim) -> claim.error() == null).isPresent()));
    }

    @Test
    void configuredChildCanChangeType() {
        String id = "processhub.children[0].id=listed";
        String type = "processhub.children[0].type=";
        ProcessHubTemplate first = this.members.startHub(Worker.class, id, type + "reader");
        await().until(() -> first.find("listed").isPresent());
        this.members.start(Worker.class, id, type + "writer");
        await().until(() -> first.find("listed").filter((row) -> row.spec().type().equals("writer")).isPresent());
    }

    private static void idle(ChildContext<Void> child) throws InterruptedException {
        child.sleep(Duration.ofDays(1));
    }

    @PlainApplication
    static class Worker {

        @Bean
        @HubProcess("reader")
        ChildProcess<Void> reader() {
            return HeterogeneousMembersClusterTest::idle;
        }

        @Bean
        @HubProcess("writer")
        ChildProcess<Void> writer() {
            return HeterogeneousMembersClusterTest::idle;
        }

        @Bean
        ChildSource readers() {
            return () -> IntStream.range(0, CHILDREN).mapToObj((i) -> ChildSpec.of("reader-" + i, "reader", null));
        }

    }

}
