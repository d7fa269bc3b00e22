package io.processhub.platforms;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Prometheus server with the shipped configuration and rules. It scrapes every 2 s, and
 * a pending alert fires after 5 s. {@code alerts-test.yaml} tests the real delays.
 */
record Prometheus(Hosts hosts) {

    /** Start a server with one of the shipped jobs, and the test's own targets. */
    static Prometheus start(Hosts hosts, Path directory, String jobName, Consumer<ObjectNode> targets)
            throws IOException {
        ObjectNode config = JsonMapper.shared()
            .valueToTree(new Yaml().load(Files.readString(Hosts.DEPLOY.resolve("prometheus.yaml"))));
        config.putObject("global").put("scrape_interval", "2s").put("evaluation_interval", "1s");
        config.withArray("scrape_configs").removeIf((job) -> !job.path("job_name").asString().equals(jobName));
        targets.accept((ObjectNode) config.at("/scrape_configs/0"));
        Files.writeString(directory.resolve("prometheus.yaml"), config.toString());
        Files.writeString(directory.resolve("alerts.yaml"),
                Files.readString(Hosts.DEPLOY.resolve("alerts.yaml")).replaceAll(" for: \\w+", " for: 5s"));
        hosts.serve("prometheus --config.file=%1$s/prometheus.yaml --storage.tsdb.path=%1$s/tsdb".formatted(directory));
        return new Prometheus(hosts);
    }

    JsonNode query(String query) {
        return this.hosts
            .get(this.hosts.server() + ":9090/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
            .at("/data/result");
    }

    /** Return the values of some labels for each series, separated by spaces. */
    List<String> labels(String query, String... names) {
        return query(query).valueStream()
            .map((series) -> Stream.of(names)
                .map((name) -> series.path("metric").path(name).asString(""))
                .collect(Collectors.joining(" ")))
            .toList();
    }

}
