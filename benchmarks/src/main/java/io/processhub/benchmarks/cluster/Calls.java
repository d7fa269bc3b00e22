package io.processhub.benchmarks.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.processhub.benchmarks.report.Figure;

/** Measures calls to children, and the CPU usage of an idle cluster. */
final class Calls {

    /**
     * Each measurement is sliced, so that alternating clusters see the same conditions.
     */
    private static final int SLICES = 10;

    private static final long SLICE_MILLIS = 200;

    /**
     * Three JVMs on two processors need up to 35 seconds to JIT-compile the code for
     * remote calls.
     */
    private static final long REMOTE_WARM_UP_MILLIS = 40_000;

    private static final long LOCAL_WARM_UP_MILLIS = 7_000;

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /** Long enough to include all periodic work of the members. */
    private static final Duration IDLE = Duration.ofSeconds(15);

    /** Limits the wait for JIT compilation to subside. */
    private static final int MAX_POLLS = 18;

    private final BenchCluster cluster;

    private final Samples samples;

    Calls(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    void measure() {
        measureWarm("remote", REMOTE_WARM_UP_MILLIS);
        measureWarm("local", LOCAL_WARM_UP_MILLIS);
    }

    /**
     * Warm up with both one and many callers, which take different code paths, and
     * measure.
     */
    private void measureWarm(String where, long millis) {
        this.cluster.inTurn(() -> {
            call(where, 1, millis / 20);
            call(where, 64, millis);
            call(where, 1, millis / 20);
        });
        for (int i = 0; i < this.cluster.settings().repeats(); i++) {
            measure(where, 1);
            measure(where, 64);
        }
    }

    private void measure(String where, int callers) {
        List<Slice> slices = new ArrayList<>();
        for (int i = 0; i < SLICES; i++) {
            this.cluster.turns().take(() -> slices.add(call(where, callers, SLICE_MILLIS)));
        }
        String what = "ask " + where + ", " + callers + ((callers == 1) ? " caller" : " callers");
        this.samples.add(what, "/s", slices.stream().mapToDouble(Slice::perSecond).average().orElseThrow());
        this.samples.add(what + ", p50", "µs",
                Figure.quantile(slices.stream().mapToDouble(Slice::medianNanos).toArray(), 0.5) / 1000);
    }

    private record Slice(double perSecond, double medianNanos) {
    }

    private Slice call(String where, int callers, long millis) {
        String[] answer = this.cluster.first()
            .ask("ask " + where + " " + this.samples.children() + " " + callers + " " + millis)
            .split(" ");
        return new Slice(Double.parseDouble(answer[0]), Double.parseDouble(answer[1]));
    }

    /**
     * Measure the CPU usage of the idle cluster, in percent of one core, once it has
     * stopped falling.
     */
    void measureIdle() {
        this.cluster.awaitIdle();
        double before = Double.MAX_VALUE;
        double share = share(POLL_INTERVAL);
        for (int i = 0; i < MAX_POLLS && share < 0.9 * before; i++) {
            before = share;
            share = share(POLL_INTERVAL);
        }
        this.samples.add("idle: CPU time of all members", "% of a core", 100 * share(IDLE));
    }

    private double share(Duration time) {
        long cpu = this.cluster.cpu();
        long began = System.nanoTime();
        LockSupport.parkNanos(time.toNanos());
        return (double) (this.cluster.cpu() - cpu) / (System.nanoTime() - began);
    }

}
