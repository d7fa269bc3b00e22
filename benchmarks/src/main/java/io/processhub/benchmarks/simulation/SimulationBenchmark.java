package io.processhub.benchmarks.simulation;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;
import io.processhub.internal.core.loop.CoordinatorInput;

/**
 * Measures the messages and decision time in a large simulated cluster while children
 * start, a member joins, and that member crashes.
 */
public final class SimulationBenchmark {

    /** The options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("children", "10000", "members", "10,100,1000");

    /** Long enough for every member to announce itself to the others once. */
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(10);

    private SimulationBenchmark() {
    }

    /** Run the benchmark. */
    public static void measure(Options options, Report report) throws IOException {
        for (int run = 0; run < options.number("runs"); run++) {
            for (int members : options.numbers("members")) {
                simulate(members, options.number("children"), report);
                report.write();
            }
        }
    }

    private static void simulate(int members, int children, Report report) {
        PlainCluster cluster = new PlainCluster();
        List<ChildSpec> specs = IntStream.range(0, children)
            .mapToObj((i) -> ChildSpec.of("c" + i, "idle", Json.NULL))
            .toList();
        Consumer<String> note = (what) -> {
            cluster.run(LONG_ENOUGH);
            add(report, what, members + " members simulated", children, cluster.stats());
        };
        cluster.join(members);
        cluster.run(LONG_ENOUGH);
        cluster.stats();
        note.accept("idle for 10 s");
        cluster.tell(new CoordinatorInput.Start(1, specs, List.of(), true, LONG_ENOUGH, false, false, false));
        note.accept("start of all children");
        cluster.join(1);
        note.accept("join of one member");
        cluster.crash();
        note.accept("crash of one member");
    }

    private static void add(Report report, String what, String subject, int children, PlainMember.Stats deeds) {
        report.add(what + ": messages", subject, children, "", (double) deeds.sent());
        report.add(what + ": children started", subject, children, "", (double) deeds.started());
        report.add(what + ": decision time of all members", subject, children, "ms", deeds.nanos() / 1e6);
        report.add(what + ": longest decision", subject, children, "ms", deeds.longest() / 1e6);
    }

}
