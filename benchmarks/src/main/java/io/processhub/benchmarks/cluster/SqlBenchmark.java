package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;
import io.processhub.benchmarks.sql.SqlMember;

/**
 * Compares entities with the SQL that they replace, and messages with confirmed calls, in
 * alternating slices.
 */
public final class SqlBenchmark {

    public static final Map<String, String> DEFAULTS = Map.of("runs", "3", "only",
            "spread,one,keyed,ledger,messages,new", "warm-up-millis", "8000", "millis", "1500");

    private static final Map<String, String> WORKLOADS = Map.of("spread", "deposits over 1,000 active IDs", "one",
            "deposits to one ID", "keyed", "deposits to one ID, with idempotency keys", "ledger",
            "deposits over 1,000 active IDs, with a ledger row", "new", "deposits, each to a new ID");

    private final BenchCluster cluster;

    private final Options options;

    private final Report report;

    private SqlBenchmark(BenchCluster cluster, Options options, Report report) {
        this.cluster = cluster;
        this.options = options;
        this.report = report;
    }

    public static void measure(Options options, Report report) throws IOException {
        Settings settings = new Settings(List.of(), List.of("-Xmx512m", "-XX:+UseSerialGC"),
                Path.of(options.text("out"), "logs"), 0, 1, 1);
        Subject subject = new Subject("entities", SqlMember.class, List.of(), Subject.named("entities").arguments(),
                "purse", List.of());
        try (Postgres database = new Postgres();
                BenchCluster cluster = new BenchCluster(settings, subject, Turns.of(1).getFirst())) {
            report.noteLoad();
            cluster.add(2, "--benchmark.database=" + database.url());
            cluster.first().ask("prepare");
            SqlBenchmark benchmark = new SqlBenchmark(cluster, options, report);
            for (String workload : options.list("only")) {
                if (workload.equals("messages")) {
                    benchmark.messages("no delayed messages");
                    benchmark.messages(cluster.first().ask("fill") + " delayed messages");
                }
                else {
                    benchmark.deposits(workload);
                }
            }
        }
    }

    private double[] ask(String command) {
        return Arrays.stream(this.cluster.first().ask(command).split(" ", -1))
            .mapToDouble(Double::parseDouble)
            .toArray();
    }

    private void deposits(String workload) {
        String what = Objects.requireNonNull(WORKLOADS.get(workload),
                () -> "only: " + workload + " (expected: a part of " + DEFAULTS.get("only") + ")");
        for (int run = 0; run <= this.options.number("runs"); run++) {
            String slice = workload + " " + this.options.text((run == 0) ? "warm-up-millis" : "millis");
            double entity = ask("rate entity " + slice)[0];
            double sql = ask("rate sql " + slice)[0];
            if (run > 0) {
                add(what, "entity", "/s", entity);
                add(what, "plain SQL", "/s", sql);
                add(what, "ratio", "", entity / sql);
            }
        }
    }

    private void messages(String condition) {
        ask("latency 1000");
        for (int run = 0; run < this.options.number("runs"); run++) {
            double[] micros = ask("latency 200");
            add("confirmed call, p50, " + condition, "entity", "µs", micros[0]);
            add("commit to execution, p50, " + condition, "entity", "µs", micros[1]);
            add("commit to execution, p50, " + condition, "ratio", "", micros[1] / micros[0]);
        }
        add("heap of both members, " + condition, "entity", "MB",
                this.cluster.all("heap").stream().mapToDouble(Double::parseDouble).sum() / 1e6);
    }

    private void add(String what, String subject, String unit, double value) {
        this.report.add(what, subject, 1000, unit, value);
    }

}
