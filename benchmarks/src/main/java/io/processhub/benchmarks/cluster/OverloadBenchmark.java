package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.member.DatabaseLink;
import io.processhub.benchmarks.report.Report;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Measures two members on PostgreSQL with more work than they can do at once. The
 * scenarios of the option {@code only} are:
 * <ul>
 * <li>{@code distinct}: {@code messages} fall due, each for a new entity, beside calls
 * and fresh messages.</li>
 * <li>{@code starved}: a fifth as many, while both members share one core with a busy
 * process. It needs {@code taskset}.</li>
 * <li>{@code slow}: a twentieth as many with 0.1 s of SQL each, beside transactional
 * calls.</li>
 * <li>{@code one}: a fiftieth as many for one entity.</li>
 * <li>{@code transfer}: single calls that each send a message.</li>
 * <li>{@code scheduler}: {@code messages} deposits for each number of {@code balances},
 * as messages and as tasks of db-scheduler.</li>
 * <li>{@code calls}: five times the capacity of each of the {@code workloads}, for some
 * {@code seconds}.</li>
 * </ul>
 */
public record OverloadBenchmark(BenchCluster cluster, JdbcTemplate jdbc, Options options, Report report) {

    private static final List<String> SCENARIOS = List.of("transfer", "one", "slow", "distinct", "scheduler", "calls",
            "starved");

    /**
     * The options and their defaults. With {@code library=@<commit>}, the members use
     * that commit. With {@code before=@<commit>}, a second cluster uses it, and both take
     * {@link Turns}.
     */
    public static final Map<String, String> DEFAULTS = Map.ofEntries(Map.entry("runs", "1"),
            Map.entry("only", String.join(",", SCENARIOS)), Map.entry("messages", "100000"),
            Map.entry("balances", "1000,100000"), Map.entry("workloads", "ledger,spread"), Map.entry("seconds", "60"),
            Map.entry("warm-up-millis", WarmUp.DEFAULT_LIMIT), Map.entry("repeats", "1"), Map.entry("library", ""),
            Map.entry("before", ""), Map.entry("heap", "512m"), Map.entry("gc", "Serial"));

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final int SAMPLE_SECONDS = 3;

    public static void measure(Options options, Report report) {
        if (!SCENARIOS.containsAll(options.list("only"))) {
            throw new IllegalArgumentException("only: " + options.text("only") + " (expected: " + SCENARIOS + ")");
        }
        Settings settings = new Settings(List.of(), ClusterBenchmark.memberFlags(options),
                Path.of(options.text("out"), "logs"), 0, 1, 1, options.number("warm-up-millis"));
        List<String> names = new ArrayList<>(List.of("state" + options.text("library")));
        if (!options.text("before").isEmpty()) {
            names.add("state" + options.text("before"));
        }
        for (int run = 0; run < options.number("runs"); run++) {
            report.noteLoad();
            Turns.runSubjects(names, report, (subject, turns) -> {
                try (Postgres database = new Postgres("-c", "shared_preload_libraries=pg_stat_statements");
                        SingleConnectionDataSource observer = new SingleConnectionDataSource(database.url(), true);
                        BenchCluster cluster = new BenchCluster(settings, subject, turns)) {
                    database.execute("overload.sql");
                    turns.take(() -> cluster.add(2, "--benchmark.database=" + database.url() + DatabaseLink.PARAMETER));
                    cluster.first().ask("prepare");
                    new OverloadBenchmark(cluster, new JdbcTemplate(observer), options, report).run();
                }
            });
            Collections.reverse(names);
        }
    }

    private void run() {
        int messages = this.options.number("messages");
        for (String scenario : SCENARIOS.stream().filter(this.options.list("only")::contains).toList()) {
            switch (scenario) {
                case "transfer" -> this.cluster.inTurn(this::transfer);
                case "one" -> this.cluster.inTurn(() -> deliver(scenario, "spread", messages / 50, 1));
                case "slow" -> this.cluster.inTurn(() -> besideCalls(scenario, "ledger", messages / 20));
                case "distinct" -> this.cluster.inTurn(() -> besideCalls(scenario, "spread", messages));
                case "scheduler" -> besideScheduler(messages);
                case "calls" -> this.cluster.inTurn(() -> this.options.list("workloads").forEach(this::tooManyCalls));
                default -> this.cluster.inTurn(() -> starved(messages / 5));
            }
            add(scenario, "quorum losses so far", "",
                    this.cluster.all("quorum-losses").stream().mapToDouble(Double::parseDouble).sum());
        }
    }

    private void transfer() {
        double start = roundTrips();
        pause(SAMPLE_SECONDS * 1000);
        double before = roundTrips();
        double transfers = callers("transfer 1 20", SAMPLE_SECONDS * 1000)[0];
        add("transfer", "round trips each", "", (roundTrips() - before - (before - start)) / transfers);
    }

    private double[] callers(String arguments, long millis) {
        this.cluster.first().ask("callers " + arguments);
        pause(millis);
        return this.cluster.first().numbers("results");
    }

    /** Return the rate of 64 callers. */
    private double fullLoad(String name, String workload) {
        WarmUp.run(this.cluster, new Samples(this.report, this.cluster.subject().name(), 0), name,
                () -> callers(workload + " 64 0", SAMPLE_SECONDS * 1000));
        double[] full = callers(workload + " 64 0", SAMPLE_SECONDS * 1000);
        add(name, "calls under ordinary full load", "/s", full[0] / SAMPLE_SECONDS);
        add(name, "p99 under ordinary full load", "ms", full[2]);
        return full[0] / SAMPLE_SECONDS;
    }

    private void besideCalls(String name, String workload, int count) {
        fullLoad(name, workload);
        this.cluster.first().ask("callers " + workload + " 4 50");
        this.cluster.first().ask("fresh-messages");
        deliver(name, workload, count, count);
        double[] results = this.cluster.first().numbers("results");
        add(name, "completed calls", "", results[0]);
        add(name, "failed calls", "", results[1]);
        add(name, "p99 of calls", "ms", results[2]);
        add(name, "slowest fresh message", "ms", results[3]);
    }

    /** Runs last, because the members stay on their core. */
    private void starved(int count) throws IOException {
        String core = Files.readString(Path.of("/proc/self/status"))
            .replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
        for (MemberProcess member : this.cluster.members()) {
            new ProcessBuilder("taskset", "-apc", core, Long.toString(member.pid()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join();
        }
        Process busy = new ProcessBuilder("taskset", "-c", core, "sh", "-c", "while kill -0 $PPID; do :; done").start();
        try {
            besideCalls("starved", "spread", count);
        }
        finally {
            busy.destroy();
        }
    }

    private void besideScheduler(int count) {
        this.cluster.inTurn(() -> deliver("messages" + WarmUp.COLD, "spread", count / 2, count / 10));
        this.cluster.inTurn(() -> {
            schedule("db-scheduler" + WarmUp.COLD, count / 2, count / 10);
            WarmUp.run(this.cluster, new Samples(this.report, this.cluster.subject().name(), 0), "deposits", () -> {
                deliver("messages, warming up", "spread", count / 5, count / 50);
                schedule("db-scheduler, warming up", count / 5, count / 50);
            });
        });
        for (int balances : this.options.numbers("balances")) {
            for (int i = 0; i < this.options.number("repeats"); i++) {
                double[] rates = new double[2];
                this.cluster.turns()
                    .take(() -> rates[0] = deliver("messages, " + balances + " balances", "spread", count, balances));
                this.cluster.turns()
                    .take(() -> rates[1] = schedule("db-scheduler, " + balances + " balances", count, balances));
                add(balances + " balances", "ratio to db-scheduler", "", rates[0] / rates[1]);
                // An odd number of turns lets the other cluster go first next time.
                this.cluster.turns().take(() -> this.jdbc.execute("vacuum"));
            }
        }
    }

    private double deliver(String name, String workload, int count, int receivers) {
        String prefix = UUID.randomUUID() + "-";
        this.cluster.first().ask("backlog " + workload + " " + prefix + " " + count + " " + receivers);
        return drain(name, count, "PROCESSHUB_MESSAGE where due_at > 0",
                "select sum((convert_from(content, 'UTF8')::json ->> 'cents')::int) from PROCESSHUB_ENTITY where child_key like '%"
                        + prefix + "%'");
    }

    private double schedule(String name, int count, int balances) {
        String prefix = UUID.randomUUID() + "-";
        this.cluster.all("start-scheduler");
        this.jdbc.update(
                "insert into scheduled_tasks (task_name, task_instance, execution_time, picked, version) select 'deposit', concat(?, n % ?, ' ', n), now(), false, 1 from generate_series(1, ?) n; analyze scheduled_tasks",
                prefix, balances, count);
        double rate = drain(name, count, "scheduled_tasks",
                "select sum(cents) from purse where id like '" + prefix + "%'");
        this.cluster.all("stop-scheduler");
        return rate;
    }

    /**
     * Wait until some rows are gone, check the sum of the deposits, and return their
     * rate. The count of statements leaves out settings and transaction control.
     */
    private double drain(String name, int count, String rows, String sum) {
        this.jdbc.execute("select pg_stat_statements_reset()");
        double trips = roundTrips();
        long cpu = this.cluster.cpu();
        double commits = number("select txid_current()");
        long begin = System.nanoTime();
        while (!this.jdbc.queryForList("select 1 from " + rows + " limit 1").isEmpty()
                && System.nanoTime() - begin < TIMEOUT.toNanos()) {
            pause(250);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        add(name, "rate", "/s", count / seconds);
        add(name, "cores used by the members", "", (this.cluster.cpu() - cpu) / 1e9 / seconds);
        add(name, "round trips each", "", (roundTrips() - trips) / count);
        add(name, "commits each", "", (number("select txid_current()") - commits) / count);
        add(name, "queries and writes each", "",
                number("select sum(calls) from pg_stat_statements where query !~* '^(set|show|begin|commit)'") / count);
        if (number(sum) != count) {
            this.report.fail(name,
                    new IllegalStateException("deposits: " + number(sum) + " (expected: " + count + ")"));
        }
        return count / seconds;
    }

    private void tooManyCalls(String workload) {
        String name = "calls (" + workload + ")";
        int seconds = this.options.number("seconds");
        double peak = fullLoad(name, workload);
        double offered = this.cluster.first()
            .numbers("arrivals " + workload + " " + Math.round(5 * peak) + " " + seconds)[0];
        double completed = this.cluster.first().numbers("results")[0];
        pause(5000);
        this.cluster.first().ask("results");
        double[] after = callers(workload + " 64 0", SAMPLE_SECONDS * 1000);
        peak = Math.max(peak, after[0] / SAMPLE_SECONDS);
        add(name, "offered, over the peak", "", offered / seconds / peak);
        add(name, "completed, over the peak", "", completed / seconds / peak);
        add(name, "p99 from 5 s afterwards", "ms", after[2]);
        add(name, "failed calls from 5 s afterwards", "", after[1]);
    }

    private double number(String query) {
        return Objects.requireNonNullElse(this.jdbc.queryForObject(query, Double.class), 0.0);
    }

    private double roundTrips() {
        return this.cluster.members().stream().mapToDouble((member) -> member.numbers("traffic")[1]).sum();
    }

    private static void pause(long millis) {
        long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }

    private void add(String scenario, String what, String unit, double value) {
        this.report.add(scenario + ": " + what, this.cluster.subject().name(), 0, unit, value);
    }

}
