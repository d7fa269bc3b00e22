/**
 * The interfaces through which a hub uses the cluster, such as {@link Cluster} and
 * {@link RegistryMap}, and its access to time and threads.
 * <p>
 * ProcessHub always chooses the threads for asynchronous work itself, instead of leaving
 * that to the JDK or Hazelcast. On a machine with one or two CPUs, their default executor
 * would start a platform thread for each response.
 */
@NullMarked
package io.processhub.internal.runtime;

import org.jspecify.annotations.NullMarked;
