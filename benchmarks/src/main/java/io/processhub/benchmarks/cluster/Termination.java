package io.processhub.benchmarks.cluster;

import java.io.IOException;

/**
 * The end of a member as a deployment ends it, in a cluster of its own: SIGTERM to one of
 * two members, each of which has as many children as are measured, with their states. The
 * members have lived a little: others have come and gone.
 */
final class Termination {

    private static final int GUESTS = 2;

    private static final String WHAT = "SIGTERM of one of two that have as many each: ";

    private final Samples samples;

    Termination(Samples samples) {
        this.samples = samples;
    }

    /** With a cluster that has no members yet. */
    void measure(BenchCluster cluster) throws IOException {
        int children = 2 * this.samples.children();
        cluster.add(2);
        new Starts(cluster, new Samples(this.samples.report(), this.samples.subject(), children))
            .start("for what follows");
        for (int i = 0; i < GUESTS; i++) {
            entertain(cluster, children);
        }
        cluster.awaitIdle();
        terminate(cluster, children);
    }

    private static void entertain(BenchCluster cluster, int children) throws IOException {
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
        long moved = moves(cluster) - before;
        if (moved != had) {
            throw new IllegalStateException(moved + " of " + had + " children moved with their states");
        }
        this.samples.add(WHAT + "children that moved, all with their states", "", (double) moved);
        this.samples.millis(WHAT + "all run on the other", summary.lastBegin() - signalled);
        leaver.awaitEnd();
        this.samples.millis(WHAT + "its process has ended", MemberProcess.now() - signalled);
    }

    /** How often the children have moved, each by what its own state says. */
    private static long moves(BenchCluster cluster) {
        return cluster.all("moves").stream().mapToLong(Long::parseLong).sum();
    }

}
