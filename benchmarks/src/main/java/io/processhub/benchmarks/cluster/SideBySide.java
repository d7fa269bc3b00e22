package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.peers.PekkoDurableMember;
import io.processhub.benchmarks.report.Figure;
import io.processhub.benchmarks.report.Report;

/**
 * Compares ProcessHub with plain SQL, Pekko and Ignite in one run. The systems of a row
 * each get a {@link WarmUp} and then alternate in {@link Slices}. Only a kill needs new
 * clusters for each repetition.
 */
public final class SideBySide {

    private static final List<String> ROWS = Stream
        .concat(SqlBenchmark.ROWS.stream(), Stream.of("passivated", "remote", "kill", "trips", "messages"))
        .toList();

    /**
     * The options and their defaults. With {@code library=@<commit>}, the deposits use
     * that commit.
     */
    public static final Map<String, String> DEFAULTS = Map.ofEntries(Map.entry("runs", "3"),
            Map.entry("only", String.join(",", ROWS).replace(",messages", "")),
            Map.entry("warm-up-millis", WarmUp.DEFAULT_LIMIT), Map.entry("millis", "2000"),
            Map.entry("callees", "threadless,pekko,ignite"), Map.entry("before", ""), Map.entry("library", ""),
            Map.entry("idle-timeout", "0"), Map.entry("pipelined", "false"), Map.entry("heap", "512m"),
            Map.entry("gc", "Serial"), Map.entry("aot", "false"));

    private static final List<String> KILLED = List.of("threadless", "ignite");

    private static final int CHILDREN = 1000;

    private static final int SLICES = 10;

    /** The number of passivated entities that one slice calls. */
    private static final int FIRST_CALLS = 30;

    private final Options options;

    private final Report report;

    private final Settings settings;

    private final List<BenchCluster> clusters = new ArrayList<>();

    private SideBySide(Options options, Report report) {
        this.options = options;
        this.report = report;
        this.settings = new Settings(List.of(), ClusterBenchmark.memberFlags(options),
                Path.of(options.text("out"), "logs"), 0, 1, CHILDREN, options.number("warm-up-millis"));
    }

    /** Measure the selected rows, updating the report after each part. */
    public static void measure(Options options, Report report) throws IOException {
        if (!ROWS.containsAll(options.list("only"))) {
            throw new IllegalArgumentException("only: " + options.text("only") + " (expected: " + ROWS + ")");
        }
        new SideBySide(options, report).measureRows(options.list("only"));
    }

    private void measureRows(List<String> only) throws IOException {
        List<String> killed = AotCaches.areRequested(this.options) ? Subject.withCachedVariants(KILLED) : KILLED;
        if (only.contains("messages") || !Collections.disjoint(only, SqlBenchmark.ROWS)) {
            part("sql", () -> SqlBenchmark.measure(this.settings, this.options, this.report));
        }
        if (only.contains("passivated")) {
            part("passivated", this::passivated);
        }
        if (only.contains("remote")) {
            part("remote", this::remote);
        }
        for (int run = 0; only.contains("kill") && run < this.options.number("runs"); run++) {
            int age = run % 3;
            for (String name : (run % 2 == 0) ? killed : killed.reversed()) {
                part("kill", () -> kill(name, age));
            }
        }
        if (only.contains("trips")) {
            for (String name : new LinkedHashSet<>(
                    List.of("entities" + this.options.text("before"), "entities", "state", "jpa-state"))) {
                part("trips", () -> RoundTrips.measure(this.settings, Subject.named(name), this.report));
            }
        }
        summarize();
    }

    /** Run a part and end its clusters. A failure does not affect the other parts. */
    private void part(String name, Turns.Step step) throws IOException {
        System.out.println(Instant.now() + " " + name);
        this.report.begin(name);
        this.report.noteLoad();
        try {
            step.run();
        }
        catch (IOException | RuntimeException ex) {
            this.report.fail(name, ex);
        }
        finally {
            this.clusters.forEach(BenchCluster::close);
            this.clusters.clear();
        }
        this.report.write();
    }

    private BenchCluster cluster(String name, String... arguments) throws IOException {
        BenchCluster cluster = new BenchCluster(this.settings, Subject.named(name));
        this.clusters.add(cluster);
        cluster.add(3, arguments);
        return cluster;
    }

    private BenchCluster clusterWithChildren(String name) throws IOException {
        BenchCluster cluster = cluster(name);
        new Starts(cluster, samples(cluster)).start("for what follows");
        return cluster;
    }

    private Samples samples(BenchCluster cluster) {
        return new Samples(this.report, cluster.subject().name(), CHILDREN);
    }

    private void passivated() throws IOException {
        try (Postgres database = new Postgres()) {
            database.execute(PekkoDurableMember.SCHEMA);
            cluster("entities", "--benchmark.database=" + database.url());
            cluster("pekko-jdbc", database.url());
            // The warm-up also creates the entities that the slices call.
            int entities = Math.clamp(this.options.number("warm-up-millis") / 15, 2 * SLICES * FIRST_CALLS, 3000);
            for (BenchCluster cluster : this.clusters) {
                cluster.first().ask("deposit-once 0 100 1");
                Summary.awaitRunning(cluster, 0);
                samples(cluster).add("First call to a passivated entity, p50" + WarmUp.COLD, "ms",
                        cluster.first().numbers("deposit-once 0 100 1")[0] / 1e6);
                WarmUp.run(cluster, samples(cluster), "first calls", () -> {
                    Summary.awaitRunning(cluster, 0);
                    cluster.first().ask("deposit-once 0 100 1");
                    cluster.first().ask("deposit-once 100 " + (entities - 100) + " 16");
                });
            }
            for (int run = 0; run < this.options.number("runs"); run++) {
                this.clusters.forEach((cluster) -> Summary.awaitRunning(cluster, 0));
                AtomicInteger next = new AtomicInteger();
                Slices
                    .alternate(this.clusters, SLICES,
                            (cluster) -> cluster.first()
                                .numbers("deposit-once " + next.getAndAdd(FIRST_CALLS) + " " + FIRST_CALLS + " 1")[0])
                    .forEach((cluster, nanos) -> samples(cluster).add("First call to a passivated entity, p50", "ms",
                            Figure.quantile(nanos, 0.5) / 1e6));
            }
        }
    }

    private void remote() throws IOException {
        for (String name : this.options.list("callees")) {
            BenchCluster cluster = clusterWithChildren(name);
            cluster.awaitIdle();
            samples(cluster).add("Remote call, one caller, p50" + WarmUp.COLD, "µs",
                    call(cluster, 1, this.options.number("millis"))[1] / 1000);
            samples(cluster).add("Remote calls, 64 callers" + WarmUp.COLD, "/s",
                    call(cluster, 64, this.options.number("millis"))[0]);
            new Calls(cluster, samples(cluster)).warmUp("remote");
        }
        int millis = this.options.number("millis") / SLICES;
        for (int run = 0; run < this.options.number("runs"); run++) {
            Slices.alternate(this.clusters, SLICES, (cluster) -> call(cluster, 1, millis)[1] / 1000)
                .forEach((cluster, micros) -> {
                    samples(cluster).add("Remote call, one caller, p50", "µs", Figure.quantile(micros, 0.5));
                    System.out.println("    slices: " + Arrays.stream(micros).mapToObj(Math::round).toList());
                });
            Slices.alternate(this.clusters, SLICES, (cluster) -> call(cluster, 64, millis)[0])
                .forEach(
                        (cluster, rates) -> samples(cluster).add("Remote calls, 64 callers", "/s", Slices.mean(rates)));
        }
    }

    /** Return the calls per second and the median latency in nanoseconds. */
    private static double[] call(BenchCluster cluster, int callers, int millis) {
        return cluster.first().numbers("ask remote " + CHILDREN + " " + callers + " " + millis);
    }

    private void kill(String name, int age) throws IOException {
        BenchCluster cluster = clusterWithChildren(name);
        new Changes(cluster, samples(cluster)).kill(cluster.all("age").indexOf(String.valueOf(age)), "first");
    }

    private void summarize() {
        List<String> ours = List.of("state", "entities", "threadless", "threadless" + Subject.CACHED);
        List<String> lines = new ArrayList<>(List
            .of("| Measurement | ProcessHub | Compared with | Its result | Ratio |", "|---|---:|---|---:|---:|"));
        List<Figure> figures = this.report.figures()
            .stream()
            .filter((figure) -> List.of("sql", "passivated", "remote", "kill").contains(figure.table()))
            // Puts each cold row next to its warm one.
            .sorted(Comparator.comparing((Figure figure) -> figure.what().replace(WarmUp.COLD, "")))
            .toList();
        for (Figure one : figures) {
            for (Figure other : figures) {
                if (one.what().equals(other.what()) && ours.contains(one.subject())
                        && !ours.contains(other.subject())) {
                    String cache = Subject.isCached(one.subject()) ? " (ProcessHub with an AOT cache)" : "";
                    lines.add(Comparison.line(one.what() + cache, one.text(), other.subject(), other.text(),
                            Comparison.ratio(one, other, 1)));
                }
            }
        }
        this.report.summarize(lines);
    }

}
