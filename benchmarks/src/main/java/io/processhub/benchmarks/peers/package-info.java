/**
 * Apache Ignite and Apache Pekko members that run equivalent children, for comparison.
 */
@NullMarked
package io.processhub.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
