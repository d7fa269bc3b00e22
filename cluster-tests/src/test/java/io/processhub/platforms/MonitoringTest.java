package io.processhub.platforms;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.sample.Links;
import io.processhub.sample.Net;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Checks the shipped alerts and Grafana queries on a real Prometheus. The methods share
 * two environments, and run in order because the later ones damage them.
 * <p>
 * In {@code live}, hosts 1 to 3 are workers, and host 4 only calls. In {@code staging},
 * host 5 is a worker. All of these are in the job {@code feeds}. Hosts 6 and 7 are the
 * web tier of {@code staging}, in a job of their own.
 */
@Tag("actuator")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {

    private static final String READY = "/actuator/health/readiness";

    /** Omits the two alerts about speed, which a busy machine triggers correctly. */
    private static final String ALERTS = "ALERTS{alertname!~'ProcessHub(Writes)?Slow'}";

    private static final Pattern VARIABLE = Pattern.compile("label_values\\((.*), (\\w+)\\)");

    private Hosts hosts;

    private PostgresServer postgres;

    private Prometheus prometheus;

    @BeforeAll
    void startEnvironments(@TempDir Path directory) throws IOException {
        this.hosts = new Hosts("monitoring");
        this.postgres = PostgresServer.startOrSkip(this.hosts.net().here().getHostAddress());
        this.postgres.jdbc().execute("create database live");
        this.postgres.jdbc().execute("create database staging");
        start(1, 5);
        start(2, 3, 4, 6, 7);
        this.hosts.awaitCluster(READY, 1, 2, 3);
        List<Map<String, Object>> targets = new ArrayList<>();
        for (int host = 1; host <= 7; host++) {
            this.hosts.get(1, "/start?type=feed&id=feed" + host);
            this.hosts.get(host, "/count?id=counter" + host);
            targets.add(Map.of("targets", List.of(target(host)), "labels",
                    Map.of("namespace", environment(host), "job", (host <= 5) ? "feeds" : "web")));
        }
        this.prometheus = Prometheus.start(this.hosts, directory, "feeds",
                (job) -> job.putPOJO("static_configs", targets));
        awaitScrapes();
    }

    @AfterAll
    void stop() {
        try (Hosts _ = this.hosts; PostgresServer _ = this.postgres) {
            // Closes those that have been started.
        }
    }

    @Test
    @Order(1)
    void noAlertIsPendingWhileHealthy() {
        assertThat(alertsSoFar()).isEmpty();
    }

    @Test
    @Order(2)
    void noAlertIsPendingDuringARollingRestart() throws IOException {
        for (int host = 1; host <= 3; host++) {
            this.hosts.member(host).stop();
            start(host);
            this.hosts.awaitCluster(READY, 1, 2, 3);
            this.hosts.get(4, "/count?id=counter" + host);
        }
        awaitScrapes();
        assertThat(alertsSoFar()).isEmpty();
    }

    @Test
    @Order(3)
    void partitionFiresSplitAndNoQuorum() throws IOException {
        Links links = new Links(this.hosts.net());
        links.isolate(3);
        try {
            await().untilAsserted(() -> assertThat(firing()).containsExactlyInAnyOrder("ProcessHubSplit live",
                    "ProcessHubNoQuorum live"));
            assertThat(this.prometheus.labels("ALERTS{alertname='ProcessHubNoQuorum'}", "instance"))
                .containsExactly(target(3));
        }
        finally {
            links.heal();
        }
        this.hosts.awaitCluster(READY, 1, 2, 3);
        await().untilAsserted(() -> assertThat(firing()).isEmpty());
    }

    @Test
    @Order(4)
    void childThatKeepsFailingFiresAnAlert() {
        this.hosts.get(1, "/start?type=broken&id=broken");
        await().untilAsserted(() -> assertThat(firing()).contains("ProcessHubChildrenFailing live"));
        this.hosts.get(1, "/stop?id=broken");
    }

    @Test
    @Order(5)
    void everyQueryOfTheDashboardReturnsSeries() {
        this.hosts.get(1, "/stop?id=feed1");
        this.hosts.get(4, "/count?id=counter1");
        JsonNode dashboard = JsonMapper.shared().readTree(Hosts.DEPLOY.resolve("grafana-dashboard.json"));
        assertThat(dashboard.findValuesAsString("title")).contains("Messages", "Schedules", "Entities",
                "Arbiter database");
        List<String> queries = dashboard.findValuesAsString("expr");
        await().untilAsserted(() -> assertThat(queries)
            .allSatisfy((query) -> assertThat(this.prometheus.query(select("live", query))).isNotEmpty()));
        assertThat(queries).allSatisfy(
                (query) -> assertThat(this.prometheus.query(select("absent", query.replace(" or vector(0)", ""))))
                    .isEmpty());
        assertThat(dashboard.at("/templating/list")
            .valueStream()
            .flatMap((variable) -> VARIABLE.matcher(variable.at("/query/query").asString("")).results())
            .map((query) -> Set.copyOf(this.prometheus
                .labels(select("staging", "last_over_time(" + query.group(1) + "[1h])"), query.group(2)))))
            .containsExactly(Set.of("live", "staging"), Set.of("feeds", "web"), Set.of("default"));
    }

    @Test
    @Order(6)
    void killingAllMembersFiresNoMembers() {
        TestJvm.kill(Stream.of(1, 2, 3, 4).map(this.hosts::member).toList());
        // The restarts of the failing child remain in their rule's range for minutes.
        await().untilAsserted(
                () -> assertThat(firing()).filteredOn((alert) -> !alert.equals("ProcessHubChildrenFailing live"))
                    .containsExactly("ProcessHubNoMembers live"));
        assertThat(alertsSoFar()).noneMatch((alert) -> alert.contains("staging"));
    }

    private void start(int... members) throws IOException {
        for (int host : members) {
            this.hosts.start(host, List.of(), List.of("processhub.preset=database", "spring.autoconfigure.exclude=",
                    "spring.datasource.url=" + this.postgres.url().replace("/postgres?", "/" + environment(host) + "?"),
                    "spring.datasource.hikari.maximum-pool-size=4", "processhub.durability.initialize-schema=always",
                    "processhub.lease-duration=2500ms", "processhub.cluster.bind-address=" + Net.address(host),
                    "processhub.cluster.call-only=" + (host == 4 || host > 5),
                    "management.endpoints.web.exposure.include=health,prometheus"));
        }
        for (int host : members) {
            this.hosts.awaitReady(host, READY);
        }
    }

    private static String environment(int host) {
        return (host <= 4) ? "live" : "staging";
    }

    private String target(int host) {
        return this.hosts.net().controlAddress(host) + ":8080";
    }

    private static String select(String environment, String query) {
        return query.replace("$namespace", environment)
            .replace("$job", "feeds")
            .replace("$hub", "default")
            .replace("$__rate_interval", "1m");
    }

    /** Wait until the rules have seen several recent scrapes of every member. */
    private void awaitScrapes() {
        await().untilAsserted(
                () -> assertThat(this.prometheus.query("count_over_time(processhub_members[8s]) >= 4")).hasSize(7));
    }

    private List<String> alertsSoFar() {
        return this.prometheus.labels("count_over_time(" + ALERTS + "[1h])", "alertname", "namespace", "job",
                "instance");
    }

    private List<String> firing() {
        return this.prometheus.labels(ALERTS + " and ALERTS{alertstate='firing'}", "alertname", "namespace");
    }

}
