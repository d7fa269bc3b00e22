package io.processhub.internal.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.support.DeployedApplication;
import io.processhub.support.MemberJvms;
import io.processhub.support.TestApplications;
import io.processhub.test.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests JVMs that only refresh their context while a live member is running. */
@Tag("extended")
class TrainingRunJvmTest {

    private static final List<String> TRAINING = List.of("-Dspring.context.exit=onRefresh");

    @Test
    void trainingRunsDoNotJoinCluster(@TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory);
                ConfigurableApplicationContext live = TestApplications
                    .run(new SpringApplicationBuilder(DeployedApplication.class), members.properties("live"))) {
            List<MembershipEvent> joined = new CopyOnWriteArrayList<>();
            live.getBean(HazelcastConfiguration.OWN, HazelcastInstance.class)
                .getCluster()
                .addMembershipListener(new MembershipAdapter() {

                    @Override
                    public void memberAdded(MembershipEvent event) {
                        joined.add(event);
                    }

                });

            Process byDefault = members.start("default", TRAINING, Map.of());
            // The live member occupies the port that this one is configured to use.
            Process listed = members.start("listed", TRAINING, Map.of(),
                    "processhub.cluster.join.members=127.0.0.1:" + members.cluster.port());
            Process checkpoint = members.start("checkpoint", List.of("-Dspring.context.checkpoint=onRefresh"),
                    Map.of());

            assertThat(List.of(exitCode(byDefault), exitCode(listed), exitCode(checkpoint))).containsExactly(0, 0, 1);
            assertThat(joined).isEmpty();
            assertThat(members.log("default")).contains("Training run");
            assertThat(members.log("checkpoint")).contains("APPLICATION FAILED TO START", "spring.context.checkpoint");
        }
    }

    @Test
    void trainingRunNeedsNoDatabase(@TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory)) {
            Process training = members.start("training", TRAINING, Map.of(),
                    "spring.main.sources=" + TestApplications.Database.class.getName() + ","
                            + ApplicationFaultsClusterTest.Counter.class.getName(),
                    "test.database=jdbc:postgresql://127.0.0.1:" + FreePorts.first(1) + "/absent",
                    "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                    "processhub.partition-tolerance.strategy=database");
            assertThat(exitCode(training)).as(members.log("training")).isZero();
        }
    }

    private static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(TestApplications.LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

}
