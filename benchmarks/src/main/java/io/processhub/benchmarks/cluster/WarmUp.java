package io.processhub.benchmarks.cluster;

import java.time.Duration;
import java.util.stream.IntStream;

/** Repeats a workload until the members' JIT compilers have little left to do. */
final class WarmUp {

    /** The suffix of a measurement that precedes the warm-up. */
    static final String COLD = ", cold";

    /** The default of the option {@code warm-up-millis}, which limits each warm-up. */
    static final String DEFAULT_LIMIT = "300000";

    /** The JVM counts a compilation only when it ends, which can take seconds. */
    private static final Duration WINDOW = Duration.ofSeconds(10);

    /** The share of a window that a warm member may spend compiling. */
    private static final double SETTLED = 0.05;

    private WarmUp() {
    }

    /**
     * Run at least one round, and report how far compilation has settled. The criterion
     * is elapsed time, because a compiler with a backlog may get little CPU time.
     */
    static void run(BenchCluster cluster, Samples samples, String what, Runnable round) {
        long began = System.nanoTime();
        long limit = Duration.ofMillis(cluster.settings().warmUpMillis()).toNanos();
        double share;
        do {
            share = compilingShare(cluster, Math.min(limit, WINDOW.toNanos()), round);
        }
        while (share > SETTLED && System.nanoTime() - began < limit);
        samples.add("warm-up of " + what, "s", (System.nanoTime() - began) / 1e9);
        samples.add("warm-up of " + what + ": still compiling", "% of the time", 100 * share);
        if (share > SETTLED) {
            samples.report()
                .warn("The warm-up of " + what + " on " + samples.subject()
                        + " ended before compilation had settled. Raise `warm-up-millis`.");
        }
    }

    /** Return the share of one window that the busiest member spent compiling. */
    private static double compilingShare(BenchCluster cluster, long windowNanos, Runnable round) {
        long[] before = compilationMillis(cluster);
        long began = System.nanoTime();
        do {
            round.run();
        }
        while (System.nanoTime() - began < windowNanos);
        long[] after = compilationMillis(cluster);
        long millis = IntStream.range(0, after.length).mapToLong((i) -> after[i] - before[i]).max().orElseThrow();
        return millis * 1e6 / (System.nanoTime() - began);
    }

    private static long[] compilationMillis(BenchCluster cluster) {
        return cluster.all("compilation").stream().mapToLong(Long::parseLong).toArray();
    }

}
