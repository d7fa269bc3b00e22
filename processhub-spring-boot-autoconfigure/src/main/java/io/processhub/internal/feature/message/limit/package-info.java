/**
 * Decides when the messages under a cluster-wide limit begin. Start with
 * {@link MessageLimits}. The package reads messages through {@link Lanes}, and executes
 * them through a {@link TurnExecutor}.
 * <p>
 * One member decides the order ({@link FairQueue}), but the receiver's member takes the
 * permit ({@link Permits}). Fairness needs one view of all groups, and the limit must
 * hold when that member is lost.
 */
@NullMarked
package io.processhub.internal.feature.message.limit;

import org.jspecify.annotations.NullMarked;
