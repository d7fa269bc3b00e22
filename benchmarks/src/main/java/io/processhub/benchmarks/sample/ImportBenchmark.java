package io.processhub.benchmarks.sample;

import java.io.IOException;
import java.util.Map;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

/**
 * Imports more and more monitors by one call, each time into a fresh member of the
 * sample. Sizes alternate, so that whatever else the machine does meets all of them.
 */
public final class ImportBenchmark {

    /** Options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("monitors", "1000,10000,100000", "heap", "1g", "interval",
            "5m", "calls", "0");

    private static final String SUBJECT = "one member";

    private ImportBenchmark() {
    }

    /** Measures. */
    public static void measure(Options options, Report report) throws IOException, InterruptedException {
        int calls = options.number("calls");
        for (int run = 0; run < options.number("runs"); run++) {
            report.noteLoad();
            for (int monitors : options.numbers("monitors")) {
                try (Target target = new Target(monitors); SampleMember member = new SampleMember(options)) {
                    double cpu = member.cpuMillis();
                    long began = System.nanoTime();
                    member.importMonitors(target.csv(options.text("interval")));
                    report.add("import: answered after", SUBJECT, monitors, "s", (System.nanoTime() - began) / 1e9);
                    report.add("import: processor time for each monitor", SUBJECT, monitors, "ms",
                            (member.cpuMillis() - cpu) / monitors);
                    report.add("heap in use after the import", SUBJECT, monitors, "MB", member.heapMegabytes());
                    if (calls > 0) {
                        target.awaitCalls(calls, member);
                        report.add("heap in use when each has called " + calls + " times or more", SUBJECT, monitors,
                                "MB", member.heapMegabytes());
                    }
                }
            }
            report.write();
        }
    }

}
