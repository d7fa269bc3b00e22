package io.processhub.internal.spring.autoconfigure;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.DeployedApplication;
import io.processhub.support.MemberJvms;
import io.processhub.support.TestApplications;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests JVMs that only refresh their context while a live member is running. */
@Tag("configuration")
@Tag("cluster")
@Tag("long")
class TrainingRunJvmTest {

    private static TestJvm.Builder training(TestJvm.Builder jvm) {
        return jvm.options("-Dspring.context.exit=onRefresh");
    }

    @Test
    void trainingRunsDoNotJoinClusterAndNeedNoDatabase(@TempDir Path directory) throws Exception {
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

            TestJvm byDefault = members.start("default", TrainingRunJvmTest::training);
            // The live member occupies the port that this one is configured to use.
            TestJvm listed = members.start("listed", TrainingRunJvmTest::training,
                    "processhub.cluster.join.members=127.0.0.1:" + members.cluster.port(),
                    "spring.main.sources=" + TestApplications.Database.class.getName() + ","
                            + ApplicationFaultsClusterTest.Counter.class.getName(),
                    "test.database=jdbc:postgresql://127.0.0.1:" + FreePorts.first(1) + "/absent",
                    "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                    "processhub.partition-tolerance.strategy=database");
            TestJvm checkpoint = members.start("checkpoint",
                    (jvm) -> jvm.options("-Dspring.context.checkpoint=onRefresh"));

            assertThat(List.of(byDefault.exitCode(), listed.exitCode(), checkpoint.exitCode())).containsExactly(0, 0,
                    1);
            assertThat(joined).isEmpty();
            assertThat(byDefault.log()).contains("Training run", "this member joins no cluster");
            assertThat(checkpoint.log()).contains("APPLICATION FAILED TO START", "spring.context.checkpoint");
        }
    }

}
