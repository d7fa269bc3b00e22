/**
 * Supports the decision of what happens when a child's thread ends. Normally,
 * {@link RestartHistory} chooses between a delayed restart, removal, and parking. It is
 * not consulted if the child was asked to stop, or if it failed to start after a
 * migration and is moved elsewhere. The registry shows a parked child as
 * {@link io.processhub.Claim.State#FAILED}. The {@code start} package executes the
 * decision and writes it to the child's record. One of the {@link Suspicions} holds back
 * a child that may have crashed its members.
 */
@NullMarked
package io.processhub.internal.core.restart;

import org.jspecify.annotations.NullMarked;
