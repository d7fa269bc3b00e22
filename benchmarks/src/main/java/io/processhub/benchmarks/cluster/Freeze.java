package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Measures pausing a member until its children are taken over, and then resuming it. */
final class Freeze {

    private static final Duration AWAKE = Duration.ofSeconds(10);

    private final BenchCluster cluster;

    private final Samples samples;

    Freeze(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    /** Run the measurement. The cluster cannot be used afterwards. */
    void measure() throws IOException {
        boolean isHub = this.cluster.subject().isHub();
        if (isHub) {
            work();
        }
        this.cluster.awaitIdle();
        MemberProcess sleeper = this.cluster.members().removeLast();
        long stopped = sleeper.signal("STOP");
        long lastBegin = Summary.awaitRunning(this.cluster, this.samples.children()).lastBegin();
        this.samples.millis("SIGSTOP of one of three: all run again", lastBegin - stopped);
        long woken = sleeper.signal("CONT");
        LockSupport.parkNanos(AWAKE.toNanos());
        if (isHub) {
            String[] work = sleeper.ask("work " + woken).split(" ");
            this.samples.add("SIGCONT: work done by old instances", "times", Double.parseDouble(work[0]));
            this.samples.millis("SIGCONT: old instances keep working for", Long.parseLong(work[1]) - woken);
        }
        else {
            this.samples.millis("SIGCONT: old instances keep working for", lastEnd(sleeper) - woken);
        }
    }

    /** Replace the idle children with children that do work ten times per second. */
    private void work() {
        int children = this.samples.children();
        this.cluster.first().ask("stop 0 " + children);
        Summary.awaitRunning(this.cluster, 0);
        this.cluster.first().ask("start 0 " + children + " working");
        Summary.awaitRunning(this.cluster, children);
    }

    /**
     * Return when the member's last child stopped, or the current time if some still run.
     * Ignite and Pekko children count as working for as long as they run.
     */
    private static long lastEnd(MemberProcess member) {
        String[] summary = member.ask("summary").split(" ");
        return summary[0].equals("0") ? Long.parseLong(summary[2]) : MemberProcess.now();
    }

}
