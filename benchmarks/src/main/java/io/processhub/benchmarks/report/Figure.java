package io.processhub.benchmarks.report;

import java.util.Arrays;
import java.util.List;

/**
 * A measurement with its samples.
 *
 * @param table the table that contains the measurement
 * @param what the row name
 * @param subject the column name
 * @param children the number of children, or 0 if not applicable
 * @param unit the unit of the samples
 * @param samples at least one sample, in the order taken
 */
public record Figure(String table, String what, String subject, int children, String unit, List<Double> samples) {

    public Figure {
        samples = List.copyOf(samples);
        if (samples.isEmpty()) {
            throw new IllegalArgumentException("samples of '" + what + "': none (expected: at least one)");
        }
    }

    public double median() {
        return quantile(0.5);
    }

    public double min() {
        return quantile(0);
    }

    public double max() {
        return quantile(1);
    }

    private double quantile(double share) {
        return quantile(this.samples.stream().mapToDouble(Double::doubleValue).toArray(), share);
    }

    /** Return a quantile, interpolating linearly between adjacent samples. */
    public static double quantile(double[] samples, double share) {
        double[] sorted = samples.clone();
        Arrays.sort(sorted);
        double place = share * (sorted.length - 1);
        int below = (int) place;
        int above = Math.min(below + 1, sorted.length - 1);
        return sorted[below] + (place - below) * (sorted[above] - sorted[below]);
    }

}
