/**
 * The interfaces through which a hub uses the cluster and its storage, such as
 * {@link Cluster}, {@link RegistryMap} and {@link StateStore}. They are implemented with
 * Hazelcast and JDBC. The package also contains small utilities for time, threads and
 * logging that all packages share.
 * <p>
 * ProcessHub always chooses the threads for asynchronous work itself, instead of leaving
 * that to the JDK or Hazelcast. On a machine with one or two CPUs, their default executor
 * would start a platform thread for each response.
 */
@NullMarked
package io.processhub.internal.runtime;

import org.jspecify.annotations.NullMarked;
