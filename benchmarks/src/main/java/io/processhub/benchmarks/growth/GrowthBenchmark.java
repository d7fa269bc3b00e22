package io.processhub.benchmarks.growth;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

/**
 * Starts increasing numbers of children on members that share this JVM. Sizes alternate,
 * so that machine load and JIT warm-up affect all of them equally.
 */
public final class GrowthBenchmark {

    /** The options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("children", "1000,10000,30000,100000", "members", "3",
            "warmups", "2");

    private GrowthBenchmark() {
    }

    /** Run the benchmark, updating the report after each cluster size. */
    public static void measure(Options options, Report report) throws IOException {
        // Warm up first, so that the cluster size that runs last has no advantage.
        try (Members cluster = new Members(Collections.max(options.numbers("members")))) {
            options.numbers("children").forEach(cluster::startAndStop);
        }
        for (int members : options.numbers("members")) {
            try (Members cluster = new Members(members)) {
                measure(cluster, options, report, members);
            }
            report.write();
        }
    }

    private static void measure(Members cluster, Options options, Report report, int members) {
        List<Integer> sizes = options.numbers("children");
        int warmups = options.number("warmups");
        for (int run = -warmups; run < options.number("runs"); run++) {
            report.noteLoad();
            for (int children : sizes) {
                Members.Times times = cluster.startAndStop(children);
                System.out.printf("run %d: %d children on %d members: %s%n", run, children, members, times);
                if (run >= 0) {
                    add(report, members + ((members == 1) ? " member" : " members in one JVM"), children, times);
                }
            }
        }
    }

    private static void add(Report report, String subject, int children, Members.Times times) {
        report.add("start in one call", subject, children, "ms", times.registered() / 1e6);
        report.add("start in one call: per child", subject, children, "µs", times.registered() / 1e3 / children);
        report.add("start in one call: CPU time per child", subject, children, "µs", times.startCpu() / 1e3 / children);
        report.add("stop in calls of up to 10,000", subject, children, "ms", times.stopped() / 1e6);
        report.add("stop in calls of up to 10,000: CPU time per child", subject, children, "µs",
                times.stopCpu() / 1e3 / children);
    }

}
