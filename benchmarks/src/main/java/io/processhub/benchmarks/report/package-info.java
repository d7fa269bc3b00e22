/** Collects measurements and writes the benchmark report. */
@NullMarked
package io.processhub.benchmarks.report;

import org.jspecify.annotations.NullMarked;
