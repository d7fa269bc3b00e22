package io.processhub.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;

import io.processhub.support.FixedPlacement;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests applications that run in separate JVMs on one machine without a configured name.
 */
@Tag("cluster")
@Tag("configuration")
@Tag("long")
class ColocatedApplicationsJvmTest {

    private final int port = FixedPlacement.ports();

    private TestJvm start(Class<?> application, String... settings) throws IOException {
        return TestJvm.of(application)
            .options("--sun-misc-unsafe-memory-access=allow")
            .start(TestCluster.merge(List.of("processhub.cluster.port=" + this.port, "processhub.durability.store=none",
                    "spring.main.web-application-type=none", "spring.main.banner-mode=off"), settings));
    }

    @Test
    void onlyInstancesOfSameApplicationJoinWithoutSpuriousWarnings() throws IOException {
        try (ServerSocket silent = new ServerSocket(this.port, 50, InetAddress.getLoopbackAddress());
                TestJvm first = start(LiveApplication.class)) {
            first.awaitLog("Started LiveApplication");
            try (TestJvm second = start(LiveApplication.class); TestJvm another = start(Another.class)) {
                second.awaitLog("Started LiveApplication");
                another.awaitLog("Started " + getClass().getSimpleName() + "." + Another.class.getSimpleName());
                assertThat(first.log()).contains("members [127.0.0.1:" + (this.port + 1) + "]");
                assertThat(second.log()).containsPattern("members \\[127.0.0.1:\\d+, 127.0.0.1:\\d+]");
                assertThat(another.log()).containsPattern("members \\[127.0.0.1:\\d+]");
                for (TestJvm jvm : List.of(first, second, another)) {
                    await().untilAsserted(() -> assertThat(TestJvm.warnings(jvm.log())).singleElement()
                        .asString()
                        .contains("No member responds on port " + silent.getLocalPort()));
                }
            }
        }
    }

    @Test
    void startupWaitingForMembersEndsOnSigterm() throws Exception {
        try (TestJvm waiting = start(LiveApplication.class, "processhub.cluster.join.min-members=2",
                "processhub.cluster.join.max-wait=10m")) {
            waiting.awaitLog("Waiting for 2 members before starting children");

            waiting.terminate();

            await().until(() -> !waiting.isAlive());
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Another {

        public static void main(String[] args) {
            new SpringApplicationBuilder(Another.class).run(args);
        }

    }

}
