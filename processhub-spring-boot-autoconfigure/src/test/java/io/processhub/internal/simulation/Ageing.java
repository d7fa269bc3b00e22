package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.partition.MajorityQuorum;

/**
 * Three members, of which the eldest sees everything: children are started and stopped,
 * each but once, and now and then another member leaves and one comes.
 */
final class Ageing {

    private static final int AT_ONCE = 100;

    private static final int BETWEEN_DEPARTURES = 5000;

    private static final Duration RETENTION = Duration.ofSeconds(20);

    /**
     * Always the same life, as its measures are compared with each other and with bounds.
     */
    private final Simulation simulation = new Simulation(1, null, new MajorityQuorum(1, true));

    private final SimNode eldest;

    private SimNode youngest;

    private int children;

    private int calls;

    private Ageing() {
        this.simulation.setup().forgetAfter(RETENTION);
        this.eldest = this.simulation.join();
        this.simulation.join();
        this.youngest = this.simulation.join();
        this.simulation.meet();
    }

    /**
     * Lets so many changes happen.
     * @return after each of these numbers what the eldest member remembers, how much it
     * does for another few children, and in the longest step of these
     */
    static List<Map<String, Long>> live(int... changes) {
        Ageing life = new Ageing();
        return IntStream.of(changes).mapToObj(life::liveUntil).toList();
    }

    private Map<String, Long> liveUntil(int changes) {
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
        this.eldest.remembered().forEach((field, entries) -> found.put(field, (long) entries));
        this.eldest.takeSteps();
        IntStream.range(0, 5).forEach((i) -> startAndStop());
        LongSummaryStatistics steps = this.eldest.takeSteps();
        found.put("all steps", steps.getSum());
        found.put("longest step", steps.getMax());
        return found;
    }

    private void startAndStop() {
        List<ChildKey> keys = IntStream.range(0, AT_ONCE).mapToObj((i) -> ChildKey.of("c" + this.children++)).toList();
        this.simulation.client().start(this.eldest, keys.stream().map(Simulation::spec).toList());
        awaitAnswer();
        this.simulation.client().stop(this.eldest, keys);
        awaitAnswer();
    }

    private void awaitAnswer() {
        this.calls++;
        while (this.simulation.client().answers() < this.calls) {
            run(Duration.ofMillis(50));
        }
    }

    /** Other lives look after each event whether all is right. */
    private void run(Duration duration) {
        this.simulation.scheduler().run(duration, () -> {
        });
    }

}
