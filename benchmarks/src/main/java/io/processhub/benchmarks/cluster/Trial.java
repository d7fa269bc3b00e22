package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.benchmarks.report.Report;

/** One run of a subject, which measures each selected phase. */
final class Trial {

    /** The phases for stateless children, in execution order. */
    static final List<String> USUAL = List.of("memory", "start", "single", "ask", "idle", "kill", "join", "crash",
            "freeze");

    /** All phases. */
    static final List<String> PHASES = Stream.concat(USUAL.stream(), Stream.of("sigterm", "writes")).toList();

    /** The phases that need a dedicated cluster. */
    private static final List<String> APART = List.of("memory", "sigterm", "writes");

    private final Settings settings;

    private final Subject subject;

    private final Samples samples;

    private final Turns turns;

    Trial(Report report, Settings settings, Subject subject, int children, Turns turns) {
        this.turns = turns;
        this.settings = settings;
        this.subject = subject;
        this.samples = new Samples(report, subject.name(), children);
    }

    /**
     * Run the selected phases.
     * @param run the number of the run, which determines the member to kill
     */
    void execute(int run) throws IOException {
        List<String> phases = new ArrayList<>(this.subject.phases());
        phases.retainAll(this.settings.only());
        if (phases.contains("memory")) {
            this.turns.take(this::memory);
        }
        if (phases.contains("sigterm")) {
            this.turns.take(() -> {
                try (BenchCluster cluster = cluster()) {
                    new Termination(this.samples).measure(cluster);
                }
            });
        }
        if (phases.contains("writes")) {
            this.turns.take(() -> {
                try (Postgres database = new Postgres(); BenchCluster cluster = cluster()) {
                    new Writes(cluster, this.samples).measure(database);
                }
            });
        }
        phases.removeAll(APART);
        if (!phases.isEmpty()) {
            execute(phases, run);
        }
    }

    private BenchCluster cluster() {
        return new BenchCluster(this.settings, this.subject, this.turns);
    }

    private void memory() throws IOException {
        try (BenchCluster cluster = cluster()) {
            cluster.add(3);
            new Starts(cluster, this.samples).memory();
        }
    }

    private void execute(List<String> phases, int run) throws IOException {
        try (BenchCluster cluster = cluster()) {
            cluster.inTurn(() -> this.samples.millis("three members ready", Collections.max(cluster.add(3))));
            Starts starts = new Starts(cluster, this.samples);
            if (phases.contains("start")) {
                starts.measure();
            }
            else {
                starts.start("for what follows");
            }
            for (String phase : phases) {
                execute(phase, cluster, run);
            }
        }
    }

    private void execute(String phase, BenchCluster cluster, int run) throws IOException {
        switch (phase) {
            case "single" -> cluster.inTurn(new Starts(cluster, this.samples)::single);
            case "ask" -> new Calls(cluster, this.samples).measure();
            case "idle" -> cluster.inTurn(new Calls(cluster, this.samples)::measureIdle);
            case "kill" -> new Changes(cluster, this.samples).kills(run % 3);
            case "join" -> new Changes(cluster, this.samples).joinAndLeave();
            case "crash" -> cluster.inTurn(() -> new Changes(cluster, this.samples).kill(run % 3, "last"));
            case "freeze" -> cluster.inTurn(new Freeze(cluster, this.samples)::measure);
            default -> {
            }
        }
    }

}
