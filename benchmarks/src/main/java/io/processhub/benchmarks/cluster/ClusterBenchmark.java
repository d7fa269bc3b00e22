package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

/**
 * Measures clusters of three JVMs and a fourth. Runs of different subjects alternate,
 * forwards and backwards, so that whatever else the machine does meets all of them.
 */
public final class ClusterBenchmark {

    /** Options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("children", "10000", "strategies",
            "divergence,majority-quorum,hot-swap,handover,pekko,ignite", "only", String.join(",", Trial.PHASES), "heap",
            "512m", "gc", "Serial", "warmups", "15", "per-call", "1000000");

    private ClusterBenchmark() {
    }

    /** Measures, and writes after each life of a cluster. */
    public static void measure(Options options, Report report) throws IOException {
        List<String> jvm = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        jvm.removeIf((flag) -> flag.startsWith("-Xm") || flag.startsWith("-XX:+Use"));
        jvm.add("-Xmx" + options.text("heap"));
        jvm.add("-XX:+Use" + options.text("gc") + "GC");
        Settings settings = new Settings(options.list("only"), jvm, Path.of(options.text("out"), "logs"),
                options.number("warmups"), options.number("per-call"));
        for (int run = 0; run < options.number("runs"); run++) {
            for (int children : options.numbers("children")) {
                List<String> names = options.list("strategies");
                for (String name : (run % 2 == 0) ? names : names.reversed()) {
                    System.out.printf("run %d of %d: %d children, %s%n", run + 1, options.number("runs"), children,
                            name);
                    report.noteLoad();
                    if (!play(new Trial(report, settings, Subject.named(name), children), run)) {
                        report.add(Report.FAILED, name, children, "", 1);
                    }
                    report.write();
                }
            }
        }
    }

    /** What fails ends one life, whose figures up to then stay, and not the others. */
    private static boolean play(Trial trial, int run) throws IOException {
        try {
            trial.play(run);
            return true;
        }
        catch (RuntimeException ex) {
            System.out.println("FAILED: " + ex);
            return false;
        }
    }

}
