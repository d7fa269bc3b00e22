/** Benchmarks that run clusters of separate JVMs. */
@NullMarked
package io.processhub.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
