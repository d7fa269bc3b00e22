/**
 * Parses and validates JSON and CSV request bodies. {@link MonitorBatch} is the entry
 * point: it returns the specs of the children to start, or reports all errors together.
 */
@NullMarked
package io.processhub.sample.input;

import org.jspecify.annotations.NullMarked;
