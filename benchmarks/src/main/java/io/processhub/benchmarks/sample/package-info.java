/** Measures the time and memory that the sample needs to import and run monitors. */
@NullMarked
package io.processhub.benchmarks.sample;

import org.jspecify.annotations.NullMarked;
