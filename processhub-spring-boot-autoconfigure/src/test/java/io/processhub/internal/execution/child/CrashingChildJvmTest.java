package io.processhub.internal.execution.child;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.internal.spring.metrics.HubMeters;
import io.processhub.support.DeployedApplication;
import io.processhub.support.MemberJvms;
import io.processhub.support.TestApplications;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A child crashes the JVMs of other members. The last member runs in the JVM of the test,
 * where the child only reports that it was started.
 */
@Tag("supervision")
@Tag("extended")
class CrashingChildJvmTest {

    private static final int HEALTHY = 30;

    @TempDir
    Path directory;

    @Test
    void aChildThatExhaustsTheHeapIsQuarantinedAfterTwoCrashes() throws IOException {
        assertQuarantined(List.of("a", "b"), "heap", RestartPolicy.Mode.PERMANENT);
    }

    @Test
    @Tag("long")
    void aChildThatHaltsInItsConstructorIsQuarantinedAfterTwoCrashes() throws IOException {
        assertQuarantined(List.of("a", "b"), "constructor", RestartPolicy.Mode.TRANSIENT);
    }

    @Test
    @Tag("long")
    void aTemporaryChildThatExhaustsTheHeapCrashesOneMember() throws IOException {
        assertQuarantined(List.of("a"), "heap", RestartPolicy.Mode.TEMPORARY);
    }

    private void assertQuarantined(List<String> victims, String fault, RestartPolicy.Mode mode) throws IOException {
        try (MemberJvms jvms = new MemberJvms(this.directory)) {
            List<TestJvm> processes = new ArrayList<>();
            for (String name : victims) {
                processes.add(jvms.start(name, (jvm) -> jvm.options("-XX:+ExitOnOutOfMemoryError"),
                        "test.fault=" + fault, "spring.main.sources=" + Culprit.class.getName()));
            }
            try (ConfigurableApplicationContext context = TestApplications.run(
                    new SpringApplicationBuilder(DeployedApplication.class, Culprit.class, Actuator.class),
                    jvms.properties("last", "test.fault=none"))) {
                ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
                await().until(() -> hub.members().stream().filter(Member::isUp).count() == victims.size() + 1);
                hub.startAll(IntStream.range(0, HEALTHY)
                    .mapToObj((i) -> ChildSpec.of("c-" + i, DeployedApplication.Counter.class,
                            new DeployedApplication.Counter.Args(1)))
                    .toList()).join().orThrow();
                await().until(() -> jvms.recorder.running().size() == HEALTHY);

                String id = idThatReachesThisMemberLast(hub);
                var _ = hub
                    .startAll(List.of(ChildSpec.of(id, Culprit.class).restart(RestartPolicy.DEFAULT.withMode(mode))));
                await().until(() -> processes.stream().noneMatch(TestJvm::isAlive));
                await().until(() -> jvms.recorder.running().containsKey(id) || isParked(hub, id));

                assertThat(jvms.recorder.running()).as("children that were started").doesNotContainKey(id);
                jvms.awaitRunning(HEALTHY, "last");
                Health health = ((HubHealthIndicator) context
                    .getBean("processHubHealthContributor", CompositeHealthContributor.class)
                    .iterator()
                    .next()
                    .contributor()).health();
                assertThat(health.getStatus()).isEqualTo(Status.UP);
                assertThat(health.getDetails()).containsEntry("quarantined",
                        Map.of("count", 1, "children", List.of(id)));
                MeterRegistry meters = new SimpleMeterRegistry();
                new HubMeters("default", context.getBean(LocalHub.class), List.of()).bindTo(meters);
                assertThat(meters.get("processhub.children.quarantined").gauge().value()).isOne();

                hub.restart(id);
                jvms.awaitRunning(HEALTHY + 1, "last");
            }
        }
    }

    private static boolean isParked(ProcessHubTemplate hub, String id) {
        return hub.find(id)
            .filter((row) -> row.claims().stream().anyMatch((claim) -> claim.state() == Claim.State.FAILED))
            .isPresent();
    }

    private static String idThatReachesThisMemberLast(ProcessHubTemplate hub) {
        List<Member> members = hub.members();
        ConsistentHashing ring = new ConsistentHashing();
        return IntStream.range(0, 1000)
            .mapToObj((i) -> ChildSpec.of("culprit-" + i, Culprit.class))
            .filter((spec) -> ring.owners(List.of(spec), members, members.size() - 1)
                .getOrDefault(spec.key(), List.of())
                .stream()
                .noneMatch((owner) -> owner.id().equals(hub.localMember().id())))
            .findFirst()
            .orElseThrow()
            .key()
            .value();
    }

    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    static class Actuator {

    }

    @HubProcess("culprit")
    static class Culprit implements ChildProcess<Void> {

        private final List<long[]> retained = new ArrayList<>();

        private final DeployedApplication.RecorderClient witness;

        private final String fault;

        Culprit(DeployedApplication.RecorderClient witness, @Value("${test.fault}") String fault) {
            this.witness = witness;
            this.fault = fault;
            if (fault.equals("constructor")) {
                Runtime.getRuntime().halt(1);
            }
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            while (this.fault.equals("heap")) {
                this.retained.add(new long[1 << 20]);
            }
            this.witness.report("begin", child.key() + " 0 " + this.retained.size());
            child.sleep(Duration.ofDays(1));
        }

    }

}
