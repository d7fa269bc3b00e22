package io.processhub.benchmarks.cluster;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A summary of the children in a cluster.
 *
 * @param running the number of running children
 * @param lastBegin when a child last started
 * @param lastEnd when a child last stopped
 */
record Summary(long running, long lastBegin, long lastEnd) {

    private static final long TIMEOUT_SECONDS = 300;

    /**
     * Children record their own timestamps, so faster polling would only cost CPU time.
     */
    private static final long POLL_NANOS = 10_000_000;

    /** Wait until the given number of children is running and return the summary. */
    static Summary awaitRunning(BenchCluster cluster, int children) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Summary summary = of(cluster);
        while (summary.running() != children) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException(summary + " (expected: " + children + " running)");
            }
            LockSupport.parkNanos(POLL_NANOS);
            summary = of(cluster);
        }
        return summary;
    }

    static Summary of(BenchCluster cluster) {
        long running = 0;
        long lastBegin = 0;
        long lastEnd = 0;
        for (String answer : cluster.all("summary")) {
            String[] words = answer.split(" ");
            running += Long.parseLong(words[0]);
            lastBegin = Math.max(lastBegin, Long.parseLong(words[1]));
            lastEnd = Math.max(lastEnd, Long.parseLong(words[2]));
        }
        return new Summary(running, lastBegin, lastEnd);
    }

}
