package io.processhub;

import java.time.Duration;

import io.processhub.internal.Values;

/**
 * Settings for measuring the load of members. A member's load is the weighted average of
 * its latest samples, in which each sample has {@code decay} times the weight of the next
 * newer one.
 *
 * @param interval the time between samples, each of which is sent to all members;
 * positive and at most 365 days
 * @param history the number of samples to retain, from 1 to 10,000
 * @param decay the weight factor; greater than 0 and at most 1
 * @see DistributionStrategy#loadSampling()
 */
public record LoadSampling(Duration interval, int history, double decay) {

    /**
     * Create sampling settings.
     * @throws IllegalArgumentException if a value is out of range
     */
    public LoadSampling {
        Values.requirePositive("push-interval", interval);
        Values.check(history >= 1 && history <= 10_000, "max-history-size", history, "1 to 10,000");
        Values.check(decay > 0 && decay <= 1, "weight-decay-factor", decay, "more than 0, at most 1");
    }

}
