/**
 * Decides which member runs which child. The core is pure: it takes inputs and the time,
 * returns actions, and uses no threads, clock, randomness, Spring or Hazelcast. A test
 * can therefore simulate a whole cluster and replay it from a seed. Start reading at the
 * package {@code coordination}, which assembles the others.
 */
@NullMarked
package io.processhub.internal.core;

import org.jspecify.annotations.NullMarked;
