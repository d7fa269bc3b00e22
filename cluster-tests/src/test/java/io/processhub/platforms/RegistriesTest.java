package io.processhub.platforms;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.support.TestJvm;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Forms a cluster through each service registry, with the settings of the manual. */
@Tag("cloud")
@Tag("long")
class RegistriesTest {

    private static final String READY = "/actuator/health/readiness";

    @Test
    void zooKeeper(@TempDir Path data) throws IOException {
        try (Hosts hosts = new Hosts("zookeeper")) {
            hosts.serverJvm(ZooKeeperServerMain.class)
                .options("-Dzookeeper.admin.enableServer=false")
                .start(List.of("2181", data.toString()))
                .awaitLog("binding to port");
            String server = "spring.cloud.zookeeper.connect-string=" + hosts.server() + ":2181";
            formClusterAndReplaceMember(hosts, server);
            // A member that deliberately does not register can still join.
            hosts.start(5, List.of(), settings(server, "spring.cloud.zookeeper.discovery.register=false"));
            hosts.awaitCluster(READY, 2, 3, 4, 5);
        }
    }

    @Test
    void consul() throws IOException {
        try (Hosts hosts = new Hosts("consul")) {
            hosts.serve("consul agent -dev -node=test -hcl=disable_update_check=true -client=" + hosts.server());
            await().untilAsserted(
                    () -> assertThat(hosts.get(hosts.server() + ":8500/v1/status/leader").asString()).isNotEmpty());
            formClusterAndReplaceMember(hosts, "spring.cloud.consul.host=" + hosts.server(),
                    "spring.cloud.consul.discovery.health-check-path=/actuator/health/liveness",
                    // The members share one agent, and the hosts have no names.
                    "spring.cloud.consul.discovery.instance-id=feeds-${spring.cloud.client.ip-address}",
                    "spring.cloud.consul.discovery.prefer-ip-address=true");
        }
    }

    @Test
    void eureka() throws IOException {
        try (Hosts hosts = new Hosts("eureka")) {
            String url = "eureka.client.service-url.defaultZone=http://" + hosts.server() + ":8761/eureka/";
            hosts.serverJvm(EurekaServer.class)
                .start(url, "server.port=8761", "eureka.instance.hostname=" + hosts.server(),
                        "processhub.enabled=false", "eureka.client.register-with-eureka=false",
                        "eureka.client.fetch-registry=false", "eureka.server.use-read-only-response-cache=false")
                .awaitLog("Started Eureka Server");
            formClusterAndReplaceMember(hosts, url, "eureka.client.healthcheck.enabled=true",
                    "eureka.client.filter-only-up-instances=false",
                    // These only shorten the test.
                    "eureka.client.registry-fetch-interval-seconds=2",
                    "eureka.client.instance-info-replication-interval-seconds=2");
        }
    }

    /** No member is healthy alone, so they must find each other before they are. */
    private static List<String> settings(String... registry) {
        return Stream.concat(Stream.of(registry),
                Stream.of("spring.application.name=feeds", "processhub.cluster.bind-address=first-non-loopback",
                        "processhub.cluster.join.mode=discovery-client", "processhub.cluster.join.min-members=2",
                        "processhub.partition-tolerance.strategy=majority-quorum",
                        "processhub.partition-tolerance.majority-quorum.initial-cluster-size=3",
                        "processhub.cluster.ssl.generate-keys=false", "processhub.durability.store=none",
                        "management.endpoint.health.group.readiness.include=readinessState,processHub"))
            .toList();
    }

    private static void formClusterAndReplaceMember(Hosts hosts, String... registry) throws IOException {
        List<String> properties = settings(registry);
        for (int host = 1; host <= 3; host++) {
            hosts.start(host, List.of(), properties);
        }
        hosts.awaitCluster(READY, 1, 2, 3);
        hosts.killFirstVoter();
        hosts.start(4, List.of(), properties);
        hosts.awaitCluster(READY, 2, 3, 4);
        assertThat(TestJvm.warnings(hosts.member(4).log())).noneMatch((line) -> line.contains("metadata"));
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableEurekaServer
    static class EurekaServer {

        public static void main(String[] args) {
            SpringApplication.run(EurekaServer.class, args);
        }

    }

}
