package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.member.DatabaseLink;
import io.processhub.benchmarks.report.Report;

/**
 * Compares entities with the SQL that they replace, and messages with confirmed calls, in
 * alternating slices on one cluster.
 */
record SqlBenchmark(BenchCluster cluster, Postgres database, Options options, Report report) {

    private static final String DELAYED = "-delayed";

    private static final List<String> WORKLOADS = List.of("spread", "one", "keyed", "ledger", "new");

    /** The names of the deposit rows. */
    static final List<String> ROWS = WORKLOADS.stream().flatMap((name) -> Stream.of(name, name + DELAYED)).toList();

    private static final Map<String, String> TITLES = Map.of("spread", "Deposits over 1,000 active IDs", "one",
            "Deposits to one ID", "keyed", "Deposits to one ID, with idempotency keys", "ledger",
            "`@Transactional` deposits over 1,000 IDs, with a ledger row", "new", "Deposits, each to a new ID");

    private static final List<String> SYSTEMS = List.of("state", "sql");

    private static final int SLICES = 4;

    /** Lets work that a slice has deferred end before the other system's slice. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    static void measure(Settings settings, Options options, Report report) throws IOException {
        try (Postgres database = new Postgres("-c idle_in_transaction_session_timeout=" + options.text("idle-timeout"));
                BenchCluster cluster = new BenchCluster(settings, Subject.named("state" + options.text("library")))) {
            cluster.add(2, "--benchmark.database=" + database.url() + DatabaseLink.PARAMETER,
                    "--benchmark.pipelined=" + options.text("pipelined"));
            cluster.first().ask("prepare");
            SqlBenchmark benchmark = new SqlBenchmark(cluster, database, options, report);
            benchmark.deposits(WORKLOADS.subList(0, WORKLOADS.size() - 1));
            if (options.list("only").contains("messages")) {
                benchmark.messages("no delayed messages");
                benchmark.messages(cluster.first().ask("fill") + " delayed messages");
            }
            // New IDs come last, because they displace the active entities.
            benchmark.deposits(List.of(WORKLOADS.getLast()));
        }
    }

    /**
     * Warm up all the workloads together, because a new one invalidates the compiled code
     * that they share.
     */
    private void deposits(List<String> workloads) {
        List<String> rows = ROWS.stream()
            .filter((row) -> this.options.list("only").contains(row) && workloads.contains(workload(row)))
            .toList();
        List<String> selected = rows.stream().map(SqlBenchmark::workload).distinct().toList();
        if (selected.isEmpty()) {
            return;
        }
        rows.forEach((row) -> measureRow(row, WarmUp.COLD));
        WarmUp.run(this.cluster, new Samples(this.report, "state", 1000), "deposits " + selected,
                () -> selected.forEach((row) -> slices(row, 1, this.options.number("millis"))));
        for (int run = 0; run < this.options.number("runs"); run++) {
            rows.forEach((row) -> measureRow(row, ""));
        }
    }

    private void measureRow(String row, String suffix) {
        String what = TITLES.get(workload(row)) + (row.endsWith(DELAYED) ? ", 1 ms to the database" : "");
        slices(row, SLICES, this.options.number("millis") / SLICES).forEach((system, result) -> {
            add(what + suffix, system, "/s", result.rate());
            if (!row.endsWith(DELAYED)) {
                add(what + ": the database's CPU time per call" + suffix, system, "µs", result.cpuPerCall());
            }
        });
    }

    private static String workload(String row) {
        return row.replace(DELAYED, "");
    }

    private record Result(double rate, double cpuPerCall) {
    }

    /** Return each system's result, or none if a deposit has failed. */
    private Map<String, Result> slices(String row, int rounds, int millis) {
        this.cluster.all("delay " + (row.endsWith(DELAYED) ? 1 : 0));
        try {
            Map<String, Double> cpu = new HashMap<>();
            Map<String, Double> calls = new HashMap<>();
            Map<String, Result> results = new LinkedHashMap<>();
            Slices.alternate(SYSTEMS, rounds, (system) -> {
                Map<Long, Duration> before = this.database.cpuTimes();
                double[] slice = this.cluster.first().numbers("rate " + system + " " + workload(row) + " " + millis);
                LockSupport.parkNanos(PAUSE.toNanos());
                cpu.merge(system, this.database.cpuSince(before), Double::sum);
                calls.merge(system, slice[2], Double::sum);
                return slice[0];
            })
                .forEach((system, rates) -> results.put(system, new Result(Slices.mean(rates),
                        cpu.getOrDefault(system, 0.0) / calls.getOrDefault(system, 0.0))));
            return Collections.unmodifiableMap(results);
        }
        catch (IllegalStateException ex) {
            this.report.fail(row, ex);
            return Map.of();
        }
        finally {
            this.cluster.all("delay 0");
        }
    }

    private void messages(String condition) {
        this.cluster.first().ask("latency 1000");
        for (int run = 0; run < this.options.number("runs"); run++) {
            double[] micros = this.cluster.first().numbers("latency 200");
            add("From commit to execution, p50, " + condition, "state", "µs", micros[1]);
            add("From commit to execution, p50, " + condition, "confirmed call", "µs", micros[0]);
        }
        add("Heap of both members, " + condition, "state", "MB",
                this.cluster.all("heap").stream().mapToDouble(Double::parseDouble).sum() / 1e6);
    }

    private void add(String what, String subject, String unit, double value) {
        this.report.add(what, subject, 1000, unit, value);
    }

}
