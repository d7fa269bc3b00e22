package io.processhub.benchmarks.cluster;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Measures several systems in short alternating slices, so that changes in the machine's
 * speed affect all of them equally.
 */
final class Slices {

    private Slices() {
    }

    /**
     * Measure each system once per round, reversing the order after each round.
     * @return each system's samples, by round
     */
    static <S> Map<S, double[]> alternate(List<S> systems, int rounds, ToDoubleFunction<S> slice) {
        Map<S, double[]> samples = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (S system : (round % 2 == 0) ? systems : systems.reversed()) {
                samples.computeIfAbsent(system, (_) -> new double[rounds])[round] = slice.applyAsDouble(system);
            }
        }
        return samples;
    }

    static double mean(double[] samples) {
        return Arrays.stream(samples).average().orElseThrow();
    }

}
