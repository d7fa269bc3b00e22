/**
 * Creates threads and runs {@link Job jobs}.
 * <p>
 * ProcessHub always chooses the threads for asynchronous work itself, instead of leaving
 * that to the JDK or Hazelcast. On a machine with one or two CPUs, their default executor
 * would start a platform thread for each response.
 */
@NullMarked
package io.processhub.internal.support.thread;

import org.jspecify.annotations.NullMarked;
