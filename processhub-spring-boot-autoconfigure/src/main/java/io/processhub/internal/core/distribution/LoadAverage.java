package io.processhub.internal.core.distribution;

import java.util.ArrayDeque;
import java.util.Deque;

import io.processhub.LoadSampling;

/**
 * Computes a member's load as an exponentially weighted average of recent samples. This
 * class is not thread-safe.
 */
public final class LoadAverage {

    private final LoadSampling sampling;

    /** The scores of the most recent samples, newest first. */
    private final Deque<Double> samples = new ArrayDeque<>();

    /**
     * Create an average without samples.
     * @param sampling the number of samples to retain and their decay factor
     */
    public LoadAverage(LoadSampling sampling) {
        this.sampling = sampling;
    }

    /**
     * One measurement of a member's load. Each value ranges from 0 to 1.
     *
     * @param cpu the fraction of CPU time that the process uses
     * @param queue the backlog of virtual threads that wait for a carrier thread, 1 if it
     * is large
     * @param children the number of children on this member, relative to the other
     * members
     * @param memory the fraction of the heap in use
     */
    public record Sample(double cpu, double queue, double children, double memory) {

        double score() {
            return 0.4 * part(this.cpu) + 0.3 * part(this.queue) + 0.2 * part(this.children) + 0.1 * part(this.memory);
        }

        /** Limit a measurement to the range 0 to 1. An unavailable one counts as zero. */
        private static double part(double value) {
            return Double.isNaN(value) ? 0 : Math.clamp(value, 0, 1);
        }

    }

    /**
     * Add a sample and return the new average.
     * @param sample the latest measurement
     * @return the average load, from 0 to 1
     */
    public double add(Sample sample) {
        this.samples.addFirst(sample.score());
        if (this.samples.size() > this.sampling.history()) {
            this.samples.removeLast();
        }
        double sum = 0;
        double weights = 0;
        double weight = 1;
        for (double value : this.samples) {
            sum += weight * value;
            weights += weight;
            weight *= this.sampling.decay();
        }
        return sum / weights;
    }

}
