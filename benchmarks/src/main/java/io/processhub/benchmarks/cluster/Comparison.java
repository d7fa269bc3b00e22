package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Figure;
import io.processhub.benchmarks.report.Report;
import org.jspecify.annotations.Nullable;

/**
 * Produces two summary tables from runs of the {@link ClusterBenchmark}: the comparison
 * with Pekko and Ignite, and the comparison of two cluster sizes.
 */
public final class Comparison {

    /** The options of {@link #peers} and their defaults. */
    public static final Map<String, String> PEERS = defaults("runs", "3", "strategies",
            "threadless,pekko,ignite,entities,pekko-jdbc");

    /** The options of {@link #scale} and their defaults. */
    public static final Map<String, String> SCALE = defaults("runs", "1", "strategies", "threadless,entities",
            "children", "10000,100000", "heap", "2g");

    private static final List<String> OURS = List.of("threadless", "entities");

    private static final List<String> PEKKO = List.of("pekko", "pekko-jdbc");

    private static final List<String> IGNITE = List.of("ignite");

    private static final List<Row> ROWS = List.of(
            new Row("Start all children in one call, on fresh JVMs", "start in one call, fresh JVMs", true),
            new Row("`kill -9`, until all children run again", "kill -9 of one of three, last: all run again", true),
            new Row("Join, until the last child has moved", "join of a fourth: last child moved", true),
            new Row("Join, p50 downtime of a moved child", "join of a fourth: " + Changes.DOWNTIME + ", p50", false),
            new Row("Join, p99 downtime of a moved child", "join of a fourth: " + Changes.DOWNTIME + ", p99", false),
            new Row("Graceful leave, until the last child has moved", "graceful leave of the fourth: last child moved",
                    true),
            new Row("Graceful leave, p50 downtime of a moved child",
                    "graceful leave of the fourth: " + Changes.DOWNTIME + ", p50", false),
            new Row("Graceful leave, p99 downtime of a moved child",
                    "graceful leave of the fourth: " + Changes.DOWNTIME + ", p99", false),
            new Row("Remote call, one caller, p50", "ask remote, 1 caller, p50", false),
            new Row("Remote calls, 64 callers", "ask remote, 64 callers", false),
            new Row("Local calls, 64 callers", "ask local, 64 callers", false),
            new Row("Heap per child, summed over all members", "heap per child, summed over all members", false),
            new Row("Idle CPU time", "idle: CPU time of all members", false),
            new Row("Idle CPU time without the compiler", "idle: CPU time of all members" + IdleCpu.WITHOUT_COMPILER,
                    false),
            new Row("Three members ready", "three members ready", false),
            new Row("Confirmed writes on PostgreSQL, 64 callers", "confirmed writes, 64 callers", false),
            new Row("First call to a passivated entity, p50", "first call to a passivated entity, p50", false));

    /**
     * A row of both tables.
     *
     * @param what the name of the measurement in the report
     * @param total whether the measurement covers all children, so that it is expected to
     * grow with their number
     */
    private record Row(String title, String what, boolean total) {

        @Nullable Figure of(Report report, List<String> subjects, int children) {
            return report.figures()
                .stream()
                .filter((figure) -> figure.what().equals(this.what) && subjects.contains(figure.subject())
                        && figure.children() == children)
                .findFirst()
                .orElse(null);
        }

    }

    private Comparison() {
    }

    private static Map<String, String> defaults(String... pairs) {
        Map<String, String> defaults = new HashMap<>(ClusterBenchmark.DEFAULTS);
        defaults.put("only", "start,ask,idle,join,crash,writes");
        defaults.put("warmups", "0");
        for (int i = 0; i < pairs.length; i += 2) {
            defaults.put(pairs[i], pairs[i + 1]);
        }
        return Map.copyOf(defaults);
    }

    /** Compare ProcessHub with Pekko and Ignite. */
    public static void peers(Options options, Report report) throws IOException {
        ClusterBenchmark.measure(options, report);
        for (int children : options.numbers("children")) {
            summarizePeers(report, children, "", "");
            if (report.figures().stream().anyMatch((figure) -> Subject.isCached(figure.subject()))) {
                summarizePeers(report, children, Subject.CACHED, "");
                summarizePeers(report, children, Subject.CACHED, Subject.CACHED);
            }
        }
    }

    private static void summarizePeers(Report report, int children, String ourSuffix, String peerSuffix) {
        List<String> lines = new ArrayList<>();
        lines.add(line("Measurement", "ProcessHub" + ourSuffix, "Pekko" + peerSuffix, "Ignite" + peerSuffix,
                "Ratio to Pekko", "Ratio to Ignite"));
        lines.add("|---|---:|---:|---:|---:|---:|");
        for (Row row : rows(report)) {
            Figure ours = row.of(report, suffixed(OURS, ourSuffix), children);
            Figure pekko = row.of(report, suffixed(PEKKO, peerSuffix), children);
            // Ignite skips the join and the leave, which warm up the others for the kill.
            Figure ignite = row.what().startsWith("kill") ? null
                    : row.of(report, suffixed(IGNITE, peerSuffix), children);
            lines.add(line(row.title(), cell(ours), cell(pekko), cell(ignite), ratio(ours, pekko, 1),
                    ratio(ours, ignite, 1)));
        }
        report.summarize(lines);
    }

    private static List<String> suffixed(List<String> names, String suffix) {
        return names.stream().map((name) -> name + suffix).toList();
    }

    /** Compare the first and the last of the given numbers of children. */
    public static void scale(Options options, Report report) throws IOException {
        ClusterBenchmark.measure(options, report);
        int few = options.numbers("children").getFirst();
        int many = options.numbers("children").getLast();
        List<String> lines = new ArrayList<>(
                List.of(String.format(Locale.ROOT, "| Measurement | %,d children | %,d children | Ratio |", few, many),
                        "|---|---:|---:|---:|"));
        for (Row row : rows(report)) {
            Figure small = row.of(report, OURS, few);
            Figure large = row.of(report, OURS, many);
            lines.add(line(row.title(), cell(small), cell(large), (row.total() && small != null && large != null)
                    ? ratio(large, small, (double) few / many) + " per child" : ratio(large, small, 1)));
        }
        report.summarize(lines);
    }

    /** Return the rows, each preceded by its cold variant if that was measured. */
    private static List<Row> rows(Report report) {
        List<Row> rows = new ArrayList<>();
        for (Row row : ROWS) {
            Row cold = new Row(row.title() + WarmUp.COLD, row.what() + WarmUp.COLD, row.total());
            if (report.figures().stream().anyMatch((figure) -> figure.what().equals(cold.what()))) {
                rows.add(cold);
            }
            rows.add(row);
        }
        return rows;
    }

    static String line(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }

    private static String cell(@Nullable Figure figure) {
        return (figure != null) ? figure.text() : "–";
    }

    static String ratio(@Nullable Figure one, @Nullable Figure other, double factor) {
        Figure ratio = (one != null && other != null) ? one.dividedBy(other, factor) : null;
        return cell(ratio);
    }

}
