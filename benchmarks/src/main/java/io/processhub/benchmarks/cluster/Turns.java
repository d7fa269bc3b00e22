package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;

import io.processhub.benchmarks.report.Report;

/**
 * Lets concurrent clusters take turns, each driven through the same steps by its own
 * thread. Machine speed varies from second to second, so each step is measured on one
 * cluster right after another while the other clusters are idle.
 */
final class Turns implements AutoCloseable {

    private final Phaser all;

    private final int clusters;

    /** Rotates after each step, so that no cluster always goes first. */
    private int place;

    private boolean taking;

    /** A step that a cluster runs in its turn. */
    @FunctionalInterface
    interface Step {

        void run() throws IOException;

    }

    /** All steps of one subject. */
    @FunctionalInterface
    interface Run {

        void execute(Subject subject, Turns turns) throws IOException;

    }

    private Turns(Phaser all, int clusters, int place) {
        this.all = all;
        this.clusters = clusters;
        this.place = place;
    }

    /** Create one instance for each cluster. */
    static List<Turns> of(int clusters) {
        Phaser all = new Phaser(clusters);
        return IntStream.range(0, clusters).mapToObj((place) -> new Turns(all, clusters, place)).toList();
    }

    /**
     * Run the subjects side by side. A failure ends only that subject's run and keeps its
     * samples so far.
     */
    static void runSubjects(List<String> names, Report report, Run run) {
        List<Subject> subjects = names.stream().map(Subject::named).toList();
        Iterator<Turns> all = of(names.size()).iterator();
        try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            for (Subject subject : subjects) {
                Turns turns = all.next();
                threads.execute(() -> {
                    try (turns) {
                        run.execute(subject, turns);
                    }
                    catch (IOException | RuntimeException ex) {
                        report.fail(subject.name(), ex);
                    }
                });
            }
        }
    }

    /** Return whether other clusters would have to wait for a turn taken now. */
    boolean areShared() {
        return this.clusters > 1 && !this.taking;
    }

    /**
     * Run a step and return when all clusters have had their turn. A nested step runs
     * within the current turn.
     */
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

    /** Withdraw this cluster, so that the others continue even if it has failed. */
    @Override
    public void close() {
        this.all.arriveAndDeregister();
    }

}
