/** Measures the lower bounds that the machine imposes on any hub. */
@NullMarked
package io.processhub.benchmarks.limits;

import org.jspecify.annotations.NullMarked;
