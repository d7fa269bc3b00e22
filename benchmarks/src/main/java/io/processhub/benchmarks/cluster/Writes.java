package io.processhub.benchmarks.cluster;

import java.io.IOException;

import io.processhub.benchmarks.peers.PekkoDurableMember;

/**
 * Measures confirmed writes to PostgreSQL, and the first call to a passivated entity.
 * There is one entity for every ten children of the other phases.
 */
final class Writes {

    private static final long MEASURED_MILLIS = 5_000;

    /** The number of passivated entities that one round calls. */
    private static final int FIRST_CALLS = 300;

    private final BenchCluster cluster;

    private final Samples samples;

    Writes(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    void measure(Postgres database) throws IOException {
        if (this.cluster.subject().isHub()) {
            this.cluster.add(3, "--benchmark.database=" + database.url());
        }
        else {
            database.execute(PekkoDurableMember.SCHEMA);
            this.cluster.add(3, database.url());
        }
        int entities = Math.max(1, this.samples.children() / 10);
        this.cluster.first().ask("activate " + entities + " 64");
        this.samples.add("confirmed writes, 64 callers" + WarmUp.COLD, "/s", deposit(entities, MEASURED_MILLIS));
        WarmUp.run(this.cluster, this.samples, "writes", () -> deposit(entities, MEASURED_MILLIS));
        this.samples.add("confirmed writes, 64 callers", "/s", deposit(entities, MEASURED_MILLIS));
        // The first round creates the entities.
        firstCalls(entities);
        this.samples.add("first call to a passivated entity, p50" + WarmUp.COLD, "ms", firstCalls(entities) / 1e6);
        WarmUp.run(this.cluster, this.samples, "first calls", () -> firstCalls(entities));
        this.samples.add("first call to a passivated entity, p50", "ms", firstCalls(entities) / 1e6);
    }

    private double deposit(int entities, long millis) {
        return Double.parseDouble(this.cluster.first().ask("deposit " + entities + " 64 " + millis).split(" ", -1)[0]);
    }

    private long firstCalls(int entities) {
        Summary.awaitRunning(this.cluster, 0);
        return Long.parseLong(this.cluster.first().ask("deposit-once 0 " + Math.min(entities, FIRST_CALLS) + " 1"));
    }

}
