package io.processhub.internal.feature.source;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests configured children that end by themselves, without a database. */
@Tag("sources")
@Tag("extended")
class OneTimeJobClusterTest {

    private static final List<String> RUNS = new CopyOnWriteArrayList<>();

    @Test
    void jobsDoNotRunAgainWhenMembersAreReplaced() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .properties("processhub.children[0].id=completes", "processhub.children[0].type=job",
                    "processhub.children[0].restart=transient", "processhub.children[1].id=fails",
                    "processhub.children[1].type=job", "processhub.children[1].restart=temporary")
            .start(1)) {
            for (int i = 0; i < 2; i++) {
                await().until(() -> RUNS.size() >= 2 && cluster.hub().children().isEmpty());
                cluster.join().context().getBean(ChildSources.class).firstStart().join();
                await().until(() -> cluster.members().getLast().hub().children().isEmpty());
                assertThat(RUNS).containsExactlyInAnyOrder("completes", "fails");
                cluster.leave(cluster.members().getFirst());
            }
        }
    }

    @PlainApplication
    static class Application {

        @Bean
        @HubProcess("job")
        ChildProcess<Void> job() {
            return (child) -> {
                RUNS.add(child.key().value());
                Assert.state(child.key().value().equals("completes"), "The job has failed");
            };
        }

    }

}
