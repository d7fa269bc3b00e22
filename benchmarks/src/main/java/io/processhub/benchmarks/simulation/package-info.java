/**
 * Simulates the coordinators of many members, without threads, a network or a real clock.
 */
@NullMarked
package io.processhub.benchmarks.simulation;

import org.jspecify.annotations.NullMarked;
