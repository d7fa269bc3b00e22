package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

/**
 * Measures clusters of three JVMs, plus a fourth for joins. Subjects run alternately in
 * forward and reverse order, so that other load on the machine affects all of them
 * equally. A subject and its variants from other commits run at the same time and take
 * {@link Turns}, and so do {@code divergence} and {@code tls}.
 */
public final class ClusterBenchmark {

    /** The options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("children", "10000", "strategies",
            "divergence,majority-quorum,hot-swap,handover,entities,pekko,pekko-jdbc,ignite", "only",
            String.join(",", Trial.PHASES).replace(",crash", ""), "heap", "512m", "gc", "Serial", "warmups", "15",
            "repeats", "1", "per-call", "1000000", "warm-up-millis", WarmUp.DEFAULT_LIMIT, "aot", "false");

    private ClusterBenchmark() {
    }

    /** Run the benchmark, updating the report after each cluster. */
    public static void measure(Options options, Report report) throws IOException {
        if (!Trial.PHASES.containsAll(options.list("only"))) {
            throw new IllegalArgumentException("only: " + options.text("only") + " (expected: " + Trial.PHASES + ")");
        }
        Settings settings = new Settings(options.list("only"), memberFlags(options),
                Path.of(options.text("out"), "logs"), options.number("warmups"), options.number("repeats"),
                options.number("per-call"), options.number("warm-up-millis"));
        List<String> strategies = AotCaches.areRequested(options)
                ? Subject.withCachedVariants(options.list("strategies")) : options.list("strategies");
        for (int run = 0; run < options.number("runs"); run++) {
            for (int children : options.numbers("children")) {
                List<List<String>> groups = withTheirCommits(strategies);
                for (List<String> group : (run % 2 == 0) ? groups : groups.reversed()) {
                    List<String> names = new ArrayList<>(group);
                    Collections.rotate(names, run);
                    System.out.printf("run %d of %d: %d children, %s%n", run + 1, options.number("runs"), children,
                            String.join(", ", names));
                    report.noteLoad();
                    int number = run;
                    Turns.runSubjects(names, report,
                            (subject, turns) -> new Trial(report, settings, subject, children, turns).execute(number));
                    report.write();
                }
            }
        }
    }

    /**
     * Return this JVM's flags, with the heap and the collector that the options select.
     */
    static List<String> memberFlags(Options options) {
        List<String> jvm = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
        jvm.removeIf((flag) -> flag.startsWith("-Xm") || flag.startsWith("-XX:+Use"));
        jvm.add("-Xmx" + options.text("heap"));
        jvm.add("-XX:+Use" + options.text("gc") + "GC");
        // Otherwise a full collection leaves some garbage, which would count as used
        // heap.
        jvm.add("-XX:MarkSweepDeadRatio=0");
        return jvm;
    }

    private static List<List<String>> withTheirCommits(List<String> names) {
        return List.copyOf(names.stream()
            .collect(Collectors.groupingBy((name) -> name.split("@", 2)[0].replace("tls", "divergence"),
                    LinkedHashMap::new, Collectors.toList()))
            .values());
    }

}
