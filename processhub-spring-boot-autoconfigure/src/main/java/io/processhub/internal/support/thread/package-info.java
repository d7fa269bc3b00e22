/**
 * The interfaces through which a hub uses the cluster, such as {@code Cluster} and
 * {@code RegistryMap}, and its access to time and threads.
 * <p>
 * ProcessHub always chooses the threads for asynchronous work itself, instead of leaving
 * that to the JDK or Hazelcast. On a machine with one or two CPUs, their default executor
 * would start a platform thread for each response.
 */
@NullMarked
package io.processhub.internal.support.thread;

import org.jspecify.annotations.NullMarked;
