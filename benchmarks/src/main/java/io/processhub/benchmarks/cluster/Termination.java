package io.processhub.benchmarks.cluster;

import java.io.IOException;

/**
 * Measures a graceful shutdown as in a deployment, in a dedicated cluster. SIGTERM is
 * sent to one of two members that each run the configured number of stateful children.
 * Other members join and leave beforehand to warm up the JVMs.
 */
final class Termination {

    private static final int WARM_UP_JOINS = 2;

    private static final String WHAT = "SIGTERM of one of two (children per member): ";

    private final Samples samples;

    Termination(Samples samples) {
        this.samples = samples;
    }

    /** Run the measurement on a cluster that has no members yet. */
    void measure(BenchCluster cluster) throws IOException {
        int children = 2 * this.samples.children();
        cluster.add(2);
        new Starts(cluster, new Samples(this.samples.report(), this.samples.subject(), children))
            .start("for what follows");
        for (int i = 0; i < WARM_UP_JOINS; i++) {
            joinAndLeave(cluster, children);
        }
        cluster.awaitIdle();
        terminate(cluster, children);
    }

    private static void joinAndLeave(BenchCluster cluster, int children) throws IOException {
        cluster.add(1);
        cluster.awaitSettled(children);
        MemberProcess guest = cluster.members().removeLast();
        guest.ask("leave");
        guest.end();
        cluster.awaitSettled(children);
    }

    private void terminate(BenchCluster cluster, int children) throws IOException {
        long before = moves(cluster);
        MemberProcess leaver = cluster.members().removeLast();
        long had = Long.parseLong(leaver.ask("summary").split(" ")[0]);
        long signalled = leaver.signal("TERM");
        Summary summary = Summary.awaitRunning(cluster, children);
        leaver.awaitEnd();
        this.samples.millis(WHAT + "process exited", MemberProcess.now() - signalled);
        long moved = moves(cluster) - before;
        if (moved != had) {
            throw new IllegalStateException(moved + " of " + had + " children moved with their states");
        }
        this.samples.add(WHAT + "children moved with their state", "", (double) moved);
        this.samples.millis(WHAT + "all running on the other member", summary.lastBegin() - signalled);
    }

    /** Return the total number of moves, as counted in the children's own state. */
    private static long moves(BenchCluster cluster) {
        return cluster.all("moves").stream().mapToLong(Long::parseLong).sum();
    }

}
