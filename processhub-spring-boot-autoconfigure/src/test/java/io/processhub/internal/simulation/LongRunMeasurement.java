package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.partition.MajorityQuorum;

/**
 * Measures whether a long-running member accumulates memory or work. In a cluster of
 * three, each child is started and stopped once, and the youngest member is replaced
 * periodically. The oldest member is present throughout.
 */
final class LongRunMeasurement {

    private static final int BATCH_SIZE = 100;

    private static final int BETWEEN_DEPARTURES = 5000;

    private static final Duration RETENTION = Duration.ofSeconds(20);

    /**
     * Uses a fixed seed, because the measurements are compared with each other and with
     * fixed bounds.
     */
    private final Simulation simulation = new Simulation(1, null, new MajorityQuorum(1, true));

    private final SimNode oldest;

    private SimNode youngest;

    private int children;

    private int calls;

    private LongRunMeasurement() {
        this.simulation.setup().useTombstoneRetention(RETENTION);
        this.oldest = this.simulation.join();
        this.simulation.join();
        this.youngest = this.simulation.join();
        this.simulation.awaitDiscovery();
    }

    /**
     * Run the cluster until each given number of registry changes is reached.
     * @return for each number, the oldest member's retained entries per field, and its
     * total and largest per-step work for a few more batches of children
     */
    static List<Map<String, Long>> measure(int... changes) {
        LongRunMeasurement run = new LongRunMeasurement();
        return IntStream.of(changes).mapToObj(run::measureAfter).toList();
    }

    private Map<String, Long> measureAfter(int changes) {
        while (2 * this.children < changes) {
            startAndStop();
            if (this.children % BETWEEN_DEPARTURES == 0) {
                this.youngest.drain();
                run(Duration.ofSeconds(5));
                this.youngest = this.simulation.join();
                run(Duration.ofSeconds(20));
            }
        }
        run(RETENTION.multipliedBy(3));
        Map<String, Long> found = new TreeMap<>();
        this.oldest.footprint().forEach((field, entries) -> found.put(field, (long) entries));
        this.oldest.takeSteps();
        IntStream.range(0, 5).forEach((i) -> startAndStop());
        LongSummaryStatistics steps = this.oldest.takeSteps();
        found.put("all steps", steps.getSum());
        found.put("longest step", steps.getMax());
        return found;
    }

    private void startAndStop() {
        List<ChildKey> keys = IntStream.range(0, BATCH_SIZE)
            .mapToObj((i) -> ChildKey.of("c" + this.children++))
            .toList();
        this.simulation.client().start(this.oldest, keys.stream().map(Simulation::spec).toList());
        awaitResult();
        this.simulation.client().stop(this.oldest, keys);
        awaitResult();
    }

    private void awaitResult() {
        this.calls++;
        while (this.simulation.client().completedCalls() < this.calls) {
            run(Duration.ofMillis(50));
        }
    }

    /**
     * Advance time without the invariant checks that other simulations run after each
     * event.
     */
    private void run(Duration duration) {
        this.simulation.scheduler().run(duration, () -> {
        });
    }

}
