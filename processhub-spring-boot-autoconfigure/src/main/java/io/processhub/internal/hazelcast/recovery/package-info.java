/**
 * Corrects how a Hazelcast member that ProcessHub starts reacts to silent and lost
 * members. Start with {@link ClusterRecovery}. Safety never depends on this package, only
 * how soon the cluster recovers.
 */
@NullMarked
package io.processhub.internal.hazelcast.recovery;

import org.jspecify.annotations.NullMarked;
