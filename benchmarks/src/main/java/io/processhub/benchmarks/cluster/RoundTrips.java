package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

import io.processhub.benchmarks.member.DatabaseLink;
import io.processhub.benchmarks.report.Report;
import io.processhub.benchmarks.sql.SqlMember;

/**
 * Counts the packets between members and the database round trips of each operation, for
 * one caller on three members. The caller's member has a tiny weight, so the entities run
 * on the other two. The traffic of the idle cluster is subtracted.
 */
record RoundTrips(BenchCluster cluster, Samples samples) {

    private static final List<Map.Entry<String, String>> OPERATIONS = List.of(
            Map.entry("write", "Write to an active entity"), Map.entry("keyed", "Write with an idempotency key"),
            Map.entry("ledger", "`@Transactional` write with one statement"),
            Map.entry("read", "Remote call that writes nothing"), Map.entry("first", "First call that saves"));

    private static final int CALLS = 300;

    private static final Duration IDLE = Duration.ofSeconds(3);

    /** Includes the work that an operation defers until after its reply. */
    private static final Duration DEFERRED = Duration.ofSeconds(1);

    private record Count(double packets, double trips, double nanos) {

        Count minus(Count other, double factor) {
            return new Count(this.packets - factor * other.packets, this.trips - factor * other.trips,
                    this.nanos - factor * other.nanos);
        }

    }

    static void measure(Settings settings, Subject subject, Report report) throws IOException {
        try (Postgres database = new Postgres(); BenchCluster cluster = new BenchCluster(settings, subject)) {
            String url = "--benchmark.database=" + database.url() + DatabaseLink.PARAMETER;
            MemberProcess caller = cluster.launch(url, "--processhub.cluster.weight=0.0001");
            cluster.add(List.of(caller, cluster.launch(url), cluster.launch(url)));
            boolean hasState = subject.main() == SqlMember.class;
            if (hasState) {
                caller.ask("prepare");
            }
            new RoundTrips(cluster, new Samples(report, subject.name(), 0)).countOperations(OPERATIONS.stream()
                // An idempotency key and a shared transaction need a State.
                .filter((operation) -> hasState || !Set.of("keyed", "ledger").contains(operation.getKey()))
                .toList());
        }
    }

    private void countOperations(List<Map.Entry<String, String>> operations) {
        operations.forEach((operation) -> this.cluster.first().ask("repeat " + operation.getKey() + " 40"));
        LockSupport.parkNanos(DEFERRED.toNanos());
        Count idle = during("repeat read 0", IDLE);
        for (Map.Entry<String, String> operation : operations) {
            Count all = during("repeat " + operation.getKey() + " " + CALLS, DEFERRED);
            Count own = all.minus(idle, all.nanos() / idle.nanos());
            this.samples.add(operation.getValue(), "packets", own.packets() / CALLS);
            this.samples.add(operation.getValue(), "database round trips", own.trips() / CALLS);
        }
    }

    private Count during(String command, Duration wait) {
        Count before = count();
        this.cluster.first().ask(command);
        LockSupport.parkNanos(wait.toNanos());
        return count().minus(before, 1);
    }

    private Count count() {
        List<double[]> members = this.cluster.members().stream().map((member) -> member.numbers("traffic")).toList();
        return new Count(members.stream().mapToDouble((counts) -> counts[0]).sum(),
                members.stream().mapToDouble((counts) -> counts[1]).sum(), (double) System.nanoTime());
    }

}
