package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that the Grafana dashboard and the alerts in the docs use only metrics and
 * labels that the sample exports to Prometheus.
 */
@Tag("actuator")
@Tag("project")
@TestPropertySource(properties = { "management.endpoints.web.exposure.include=prometheus",
        "processhub.partition-tolerance.strategy=majority-quorum", "sample.summary-cron=@yearly" })
@Tag("extended")
@Import(GrafanaDashboardTest.WithSource.class)
class GrafanaDashboardTest extends OneMemberTest {

    private static final Pattern METRIC = Pattern.compile("processhub_[a-z_]+");

    private static final Pattern LABEL = Pattern.compile("([a-z_]+)(?:=|!=)\"");

    /** Labels that Prometheus adds when scraping. */
    private static final Set<String> OF_PROMETHEUS = Set.of("instance", "job", "namespace");

    private static final Pattern GROUPED = Pattern.compile("by \\(([a-z_, ]+)\\)");

    private static final Pattern ALERT = Pattern.compile("^ +expr: ([^#]+?)\n +(?:for|labels|- record|- alert):",
            Pattern.MULTILINE);

    private final String alerts = Files.readString(Path.of("..", "docs", "deploy", "alerts.yaml"));

    private final JsonNode dashboard = new JsonMapper()
        .readTree(Files.readString(Path.of("..", "docs", "deploy", "grafana-dashboard.json")));

    GrafanaDashboardTest() throws IOException {
    }

    @Test
    void everyReferencedMetricAndLabelIsExported() {
        assertThat(this.api.postJson(json("measured", "100ms")).status()).isEqualTo(201);
        assertThat(this.api.postJson(json("stopped", "100ms")).status()).isEqualTo(201);
        await().until(() -> this.target.calls().children().contains("stopped"));
        assertThat(this.api.delete("/monitors/stopped").status()).isEqualTo(204);
        await().untilAsserted(() -> {
            // The meters of calls exist only after the first call.
            assertThat(this.api.get("/monitors/measured").status()).isEqualTo(200);
            String scrape = this.api.get("/actuator/prometheus").text();
            assertThat(found(scrape, METRIC)).containsAll(named(METRIC)).hasSizeGreaterThan(12);
            assertThat(Stream.concat(found(scrape, LABEL).stream(), OF_PROMETHEUS.stream())).containsAll(named(LABEL))
                .containsAll(groups());
        });
        assertThat(named(METRIC)).hasSizeGreaterThan(12);
        assertThat(groups()).contains("type", "state");
    }

    /** The sample has no child source, and would otherwise lack its meters. */
    static class WithSource {

        @Bean
        ChildSource source() {
            return Stream::empty;
        }

    }

    private Stream<String> expressions() {
        return Stream.concat(ALERT.matcher(this.alerts).results().map((alert) -> alert.group(1)), shown());
    }

    private Stream<String> shown() {
        return Stream.concat(
                this.dashboard.path("panels")
                    .valueStream()
                    .flatMap((panel) -> panel.path("targets").valueStream())
                    .map((target) -> target.path("expr").asString()),
                this.dashboard.at("/templating/list").valueStream().map((one) -> one.at("/query/query").asString("")));
    }

    private Set<String> named(Pattern pattern) {
        return expressions().flatMap((expression) -> found(expression, pattern).stream())
            .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<String> groups() {
        return expressions().flatMap((expression) -> GROUPED.matcher(expression).results())
            .flatMap((match) -> Stream.of(match.group(1).split(", ")))
            .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> found(String text, Pattern pattern) {
        return pattern.matcher(text)
            .results()
            .map((match) -> match.groupCount() == 0 ? match.group() : match.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    }

}
