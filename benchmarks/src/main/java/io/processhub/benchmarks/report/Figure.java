package io.processhub.benchmarks.report;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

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

    /**
     * Return the ratios of the samples that were taken in the same run, multiplied by a
     * factor, or {@code null} if one figure lacks a run.
     */
    public @Nullable Figure dividedBy(Figure other, double factor) {
        if (this.samples.size() != other.samples.size()) {
            return null;
        }
        return new Figure(this.table, this.what, this.subject, this.children, "",
                IntStream.range(0, this.samples.size())
                    .mapToObj((run) -> factor * this.samples.get(run) / other.samples.get(run))
                    .toList());
    }

    /** Return the median with its unit, and the range if there are several samples. */
    public String text() {
        String median = (Table.number(median()) + (this.unit.startsWith("/") ? "" : " ") + this.unit).strip();
        return (this.samples.size() == 1) ? median
                : median + " (" + Table.number(min()) + "–" + Table.number(max()) + ")";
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
