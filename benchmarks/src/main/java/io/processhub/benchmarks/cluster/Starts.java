package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.processhub.benchmarks.report.Figure;

/** Measures the time to start and stop children, and their memory usage. */
final class Starts {

    private static final int WARM_UP = 3;

    private static final int SINGLE = 300;

    private static final Duration CLEANUP_WAIT = Duration.ofSeconds(5);

    private final BenchCluster cluster;

    private final Samples samples;

    private final int children;

    Starts(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
        this.children = samples.children();
    }

    /** Measure bulk starts and stops, leaving all children running. */
    void measure() {
        long heap = heap().stream().mapToLong(Long::longValue).sum();
        this.cluster.inTurn(() -> start("fresh JVMs"));
        this.cluster.awaitSettled(this.children);
        perChild("heap per child, summed over all members", heap().stream().mapToLong(Long::longValue).sum() - heap);
        this.cluster.all("threads")
            .forEach((threads) -> this.samples.add("platform threads per member", "", Integer.parseInt(threads)));
        if (this.cluster.subject().isHub() && this.cluster.settings().warmups() > 0) {
            this.cluster.inTurn(() -> stop("fresh JVMs"));
            this.cluster.inTurn(() -> {
                for (int i = 1; i < this.cluster.settings().warmups(); i++) {
                    start("warming up");
                    stop("warming up");
                }
                WarmUp.run(this.cluster, this.samples, "bulk starts", () -> {
                    start("warming up");
                    stop("warming up");
                });
            });
            for (int i = 0; i < this.cluster.settings().repeats(); i++) {
                this.cluster.awaitIdle();
                this.cluster.inTurn(() -> start("warm"));
                this.cluster.awaitIdle();
                this.cluster.inTurn(() -> stop("warm"));
            }
            start("for what follows");
        }
    }

    /**
     * Measure the heap per registry record and per child. A fourth member with a tiny
     * weight holds all records but almost no children, which separates the two. The
     * warm-up is needed because stack frames are larger until the code is JIT-compiled.
     */
    void memory() throws IOException {
        this.cluster.add(1, "--processhub.cluster.weight=0.0001");
        for (int i = 0; i < WARM_UP; i++) {
            this.cluster.first()
                .ask("start " + this.children + " " + this.children + " " + this.cluster.subject().child());
            this.cluster.first().ask("stop " + this.children + " " + this.children);
        }
        Summary.awaitRunning(this.cluster, 0);
        List<Long> empty = emptyHeap();
        start("for what follows");
        List<Long> full = heap();
        long row = full.getLast() - empty.getLast();
        long all = full.stream().mapToLong(Long::longValue).sum() - empty.stream().mapToLong(Long::longValue).sum();
        perChild("heap per registry record, on each member", row);
        perChild("heap per child, on its member, excluding the record", all - full.size() * row);
    }

    /**
     * Return the heap usage once it has stopped falling. Some data of stopped children is
     * retained until a timeout expires.
     */
    private List<Long> emptyHeap() {
        List<Long> before = heap();
        LockSupport.parkNanos(CLEANUP_WAIT.toNanos());
        List<Long> now = heap();
        return (now.getFirst() < 0.99 * before.getFirst()) ? emptyHeap() : now;
    }

    private List<Long> heap() {
        return this.cluster.all("heap").stream().map(Long::valueOf).toList();
    }

    private void perChild(String what, long bytes) {
        this.samples.add(what, "B", (double) bytes / this.children);
    }

    /** Start all children and wait until they run and every member's view shows them. */
    void start(String when) {
        long cpu = this.cluster.cpu();
        this.cluster.first()
            .send("start 0 " + this.children + " " + this.cluster.subject().child() + " "
                    + this.cluster.settings().perCall());
        String[] call = this.cluster.first().receive().split(" ");
        long lastBegin = Summary.awaitRunning(this.cluster, this.children).lastBegin();
        long began = Long.parseLong(call[0]);
        if (!when.startsWith("for")) {
            this.samples.millis("start " + calls() + ", " + when, lastBegin - began);
            this.samples.millis("start " + calls() + ", " + when + ": CPU time of all members",
                    (this.cluster.cpu() - cpu) / 1000);
            this.samples.millis("start " + calls() + ", " + when + ": call returned", Long.parseLong(call[1]) - began);
        }
        if (this.cluster.subject().isHub()) {
            this.cluster.all("registered " + this.children + " -");
        }
    }

    private void stop(String when) {
        this.cluster.first().send("stop 0 " + this.children + " " + this.cluster.settings().perCall());
        String[] call = this.cluster.first().receive().split(" ");
        long lastEnd = Summary.awaitRunning(this.cluster, 0).lastEnd();
        this.cluster.all("unregistered " + this.children);
        this.samples.millis("stop " + calls() + ", " + when,
                Math.max(lastEnd, Long.parseLong(call[1])) - Long.parseLong(call[0]));
    }

    private String calls() {
        int perCall = this.cluster.settings().perCall();
        return (perCall < this.children) ? "in calls of " + perCall : "in one call";
    }

    void single() {
        measureSingle(WarmUp.COLD);
        WarmUp.run(this.cluster, this.samples, "single starts", () -> this.cluster.first().ask("single " + SINGLE));
        measureSingle("");
    }

    private void measureSingle(String suffix) {
        double[] micros = Arrays.stream(this.cluster.first().ask("single " + SINGLE).split(" "))
            .mapToDouble((nanos) -> Double.parseDouble(nanos) / 1000)
            .toArray();
        this.samples.add("single awaited start, p50" + suffix, "µs", Figure.quantile(micros, 0.5));
        this.samples.add("single awaited start, p99" + suffix, "µs", Figure.quantile(micros, 0.99));
    }

}
