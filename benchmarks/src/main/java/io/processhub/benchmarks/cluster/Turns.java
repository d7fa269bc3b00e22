package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;

/**
 * The turns of one of some clusters that live at the same time, each driven by a thread
 * of its own through the same steps. The speed of a machine changes by the second, so
 * what is compared is measured one right after the other, while the others do nothing.
 */
final class Turns implements AutoCloseable {

    private final Phaser all;

    private final int clusters;

    /** Goes round, so that none is always the first. */
    private int place;

    private boolean taking;

    /** What a cluster does in its turn. */
    @FunctionalInterface
    interface Step {

        void run() throws IOException;

    }

    private Turns(Phaser all, int clusters, int place) {
        this.all = all;
        this.clusters = clusters;
        this.place = place;
    }

    /** For each of so many clusters. */
    static List<Turns> of(int clusters) {
        Phaser all = new Phaser(clusters);
        return IntStream.range(0, clusters).mapToObj((place) -> new Turns(all, clusters, place)).toList();
    }

    /** Whether others would have to wait for a turn that is taken now. */
    boolean areShared() {
        return this.clusters > 1 && !this.taking;
    }

    /** Returns when all have had theirs. A step within a step is part of its turn. */
    void take(Step step) {
        if (this.taking) {
            run(step);
            return;
        }
        this.all.arriveAndAwaitAdvance();
        for (int turn = 0; turn < this.clusters; turn++) {
            if (turn == this.place) {
                this.taking = true;
                run(step);
                this.taking = false;
            }
            this.all.arriveAndAwaitAdvance();
        }
        this.place = (this.place + 1) % this.clusters;
    }

    private static void run(Step step) {
        try {
            step.run();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** The others go on without this one, which may have failed. */
    @Override
    public void close() {
        this.all.arriveAndDeregister();
    }

}
