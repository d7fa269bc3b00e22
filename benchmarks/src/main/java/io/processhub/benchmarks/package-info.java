/** The ProcessHub benchmarks. {@link Benchmarks} is the entry point. */
@NullMarked
package io.processhub.benchmarks;

import org.jspecify.annotations.NullMarked;
