package io.processhub.benchmarks;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.benchmarks.cluster.CallbackBenchmark;
import io.processhub.benchmarks.cluster.ClusterBenchmark;
import io.processhub.benchmarks.cluster.Comparison;
import io.processhub.benchmarks.cluster.EntityBenchmark;
import io.processhub.benchmarks.cluster.OverloadBenchmark;
import io.processhub.benchmarks.cluster.PauseBenchmark;
import io.processhub.benchmarks.cluster.SideBySide;
import io.processhub.benchmarks.cluster.TransactionBenchmark;
import io.processhub.benchmarks.growth.GrowthBenchmark;
import io.processhub.benchmarks.limits.LimitBenchmark;
import io.processhub.benchmarks.micro.MicroBenchmarks;
import io.processhub.benchmarks.report.Report;
import io.processhub.benchmarks.sample.ImportBenchmark;
import io.processhub.benchmarks.simulation.SimulationBenchmark;

/**
 * Runs the benchmark named by the first argument. The other arguments are its options.
 */
public final class Benchmarks {

    private static final List<Kind> KINDS = List.of(new Kind("peers", Comparison.PEERS, Comparison::peers),
            new Kind("scale", Comparison.SCALE, Comparison::scale),
            new Kind("cluster", ClusterBenchmark.DEFAULTS, ClusterBenchmark::measure),
            new Kind("compare", SideBySide.DEFAULTS, SideBySide::measure),
            new Kind("entities", EntityBenchmark.DEFAULTS, EntityBenchmark::measure),
            new Kind("million", EntityBenchmark.MILLION, EntityBenchmark::measure),
            new Kind("overload", OverloadBenchmark.DEFAULTS, OverloadBenchmark::measure),
            new Kind("transactions", TransactionBenchmark.DEFAULTS, TransactionBenchmark::measure),
            new Kind("callbacks", CallbackBenchmark.DEFAULTS, CallbackBenchmark::measure),
            new Kind("pauses", PauseBenchmark.DEFAULTS, PauseBenchmark::measure),
            new Kind("memory", EntityBenchmark.MEMORY, EntityBenchmark::measureMemory),
            new Kind("limits", LimitBenchmark.DEFAULTS, LimitBenchmark::measure),
            new Kind("growth", GrowthBenchmark.DEFAULTS, GrowthBenchmark::measure),
            new Kind("import", ImportBenchmark.DEFAULTS, ImportBenchmark::measure),
            new Kind("simulation", SimulationBenchmark.DEFAULTS, SimulationBenchmark::measure),
            new Kind("micro", MicroBenchmarks.DEFAULTS, MicroBenchmarks::measure));

    /** The benchmarks that {@code all} omits, because they repeat another one. */
    private static final List<String> SELECTIONS = List.of("peers", "scale", "million");

    private Benchmarks() {
    }

    private record Kind(String name, Map<String, String> defaults, Measurement measurement) {
    }

    private interface Measurement {

        void measure(Options options, Report report) throws Exception;

    }

    public static void main(String[] args) throws Exception {
        String chosen = (args.length == 0) ? "help" : args[0];
        List<Kind> kinds = KINDS.stream()
            .filter((kind) -> chosen.equals(kind.name()) || chosen.equals("all") && !SELECTIONS.contains(kind.name()))
            .toList();
        if (kinds.isEmpty()) {
            System.out.println("benchmarks/run [all | " + String.join(" | ", KINDS.stream().map(Kind::name).toList())
                    + "] [option=value …]");
            return;
        }
        String[] given = Arrays.copyOfRange(args, 1, args.length);
        Map<String, String> all = new HashMap<>();
        kinds.forEach((kind) -> all.putAll(kind.defaults()));
        all.keySet().removeAll(Options.COMMON.keySet());
        Options common = Options.of(given, all);
        Report report = Report.in(Path.of(common.text("out")), Boolean.parseBoolean(common.text("add")));
        for (Kind kind : kinds) {
            report.begin(kind.name());
            kind.measurement().measure(Options.of(known(given, kind, all), kind.defaults()), report);
        }
        report.write();
        System.out.println(report.text());
        if (report.figures().stream().anyMatch((figure) -> figure.what().equals(Report.FAILED))) {
            throw new IllegalStateException("The report includes failed runs");
        }
    }

    /** Return the given options, except those that apply only to other benchmarks. */
    private static String[] known(String[] given, Kind kind, Map<String, String> all) {
        return Arrays.stream(given)
            .filter((option) -> kind.defaults().containsKey(option.split("=", 2)[0])
                    || !all.containsKey(option.split("=", 2)[0]))
            .toArray(String[]::new);
    }

}
