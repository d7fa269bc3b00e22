package io.processhub.benchmarks.cluster;

import io.processhub.benchmarks.report.Figure;
import io.processhub.benchmarks.report.Report;

/** Adds the samples of one cluster run to the report. */
record Samples(Report report, String subject, int children) {

    void add(String what, String unit, double sample) {
        this.report.add(what, this.subject, this.children, unit, sample);
    }

    void millis(String what, long micros) {
        add(what, "ms", micros / 1000.0);
    }

    /** Add the median, the 99th percentile and the maximum. */
    void millis(String what, double[] micros) {
        if (micros.length > 0) {
            add(what + ", p50", "ms", Figure.quantile(micros, 0.5) / 1000);
            add(what + ", p99", "ms", Figure.quantile(micros, 0.99) / 1000);
            add(what + ", max", "ms", Figure.quantile(micros, 1) / 1000);
        }
    }

}
