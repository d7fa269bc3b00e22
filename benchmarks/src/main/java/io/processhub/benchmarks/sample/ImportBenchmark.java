package io.processhub.benchmarks.sample;

import java.io.IOException;
import java.util.Map;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

/**
 * Imports increasing numbers of monitors in one request, each time into a freshly started
 * member of the sample. Sizes alternate, so that other load on the machine affects all of
 * them equally.
 */
public final class ImportBenchmark {

    /** The options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("monitors", "1000,10000,100000", "heap", "1g", "interval",
            "5m", "calls", "0");

    private static final String SUBJECT = "one member";

    private ImportBenchmark() {
    }

    /** Run the benchmark. */
    public static void measure(Options options, Report report) throws IOException, InterruptedException {
        int calls = options.number("calls");
        for (int run = 0; run < options.number("runs"); run++) {
            report.noteLoad();
            for (int monitors : options.numbers("monitors")) {
                try (Target target = new Target(monitors); SampleMember member = new SampleMember(options)) {
                    double cpu = member.cpuMillis();
                    long began = System.nanoTime();
                    member.importMonitors(target.csv(options.text("interval")));
                    report.add("import: response time", SUBJECT, monitors, "s", (System.nanoTime() - began) / 1e9);
                    report.add("import: CPU time per monitor", SUBJECT, monitors, "ms",
                            (member.cpuMillis() - cpu) / monitors);
                    report.add("heap in use after the import", SUBJECT, monitors, "MB", member.heapMegabytes());
                    if (calls > 0) {
                        target.awaitCalls(calls, member);
                        report.add("heap in use after at least " + calls + " checks per monitor", SUBJECT, monitors,
                                "MB", member.heapMegabytes());
                    }
                }
            }
            report.write();
        }
    }

}
