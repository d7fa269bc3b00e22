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

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /** Limits the wait for JIT compilation to subside. */
    private static final int MAX_POLLS = 18;

    private final BenchCluster cluster;

    private final Samples samples;

    Calls(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    void measure() {
        measureColdAndWarm("remote");
        measureColdAndWarm("local");
    }

    /** Warm up with both one and many callers, which take different code paths. */
    void warmUp(String where) {
        WarmUp.run(this.cluster, this.samples, where + " calls", () -> {
            call(where, 64, 1000);
            call(where, 1, 1000);
        });
    }

    private void measureColdAndWarm(String where) {
        // Within one turn, because the compilers would catch up during another's slices.
        this.cluster.inTurn(() -> {
            measureSlices(where, 1, WarmUp.COLD);
            measureSlices(where, 64, WarmUp.COLD);
            warmUp(where);
        });
        for (int i = 0; i < this.cluster.settings().repeats(); i++) {
            measureSlices(where, 1, "");
            measureSlices(where, 64, "");
        }
    }

    private void measureSlices(String where, int callers, String suffix) {
        List<Slice> slices = new ArrayList<>();
        for (int i = 0; i < SLICES; i++) {
            this.cluster.turns().take(() -> slices.add(call(where, callers, SLICE_MILLIS)));
        }
        String what = "ask " + where + ", " + callers + ((callers == 1) ? " caller" : " callers");
        this.samples.add(what + suffix, "/s", slices.stream().mapToDouble(Slice::perSecond).average().orElseThrow());
        this.samples.add(what + ", p50" + suffix, "µs",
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
        IdleCpu.measure(this.cluster, this.samples, "idle: CPU time of all members");
    }

    private double share(Duration time) {
        long cpu = this.cluster.cpu();
        long began = System.nanoTime();
        LockSupport.parkNanos(time.toNanos());
        return (double) (this.cluster.cpu() - cpu) / (System.nanoTime() - began);
    }

}
