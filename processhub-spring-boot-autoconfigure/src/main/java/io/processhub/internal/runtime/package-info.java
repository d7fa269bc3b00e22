/**
 * The ports through which a hub uses the cluster and its storage, such as
 * {@link Cluster}, {@link RegistryMap} and {@link StateStore}, and small utilities for
 * time, threads and logging that all packages share. The ports are implemented with
 * Hazelcast and JDBC.
 * <p>
 * ProcessHub always chooses the threads for asynchronous work itself, instead of leaving
 * that to the JDK or Hazelcast. On one or two processors, their default would start a
 * platform thread for each response.
 */
@NullMarked
package io.processhub.internal.runtime;

import org.jspecify.annotations.NullMarked;
