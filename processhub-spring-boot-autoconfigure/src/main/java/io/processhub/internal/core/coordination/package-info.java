/**
 * Decides what a member does next. The coordinator receives inputs, such as messages and
 * requests, and returns <em>effects</em>: actions for the caller to execute. It uses no
 * threads, clock, randomness, Spring or Hazelcast, so a whole cluster can run in one test
 * and be replayed from a seed.
 * <p>
 * The <em>owner</em> of a child is the member that the distribution strategy selects. Its
 * <em>holder</em> is the member that has the claim. To <em>reconcile</em> a child is to
 * compare what should run with what is running, and to correct the difference. Inputs
 * only determine which children are reconciled. Start reading at {@link HubCoordinator},
 * then {@link Reconciler}.
 * <p>
 * This package assembles the decisions of the other packages in {@code core}, and passes
 * each input to them. {@code docs/contributing/protocols.md} explains their rules.
 */
@NullMarked
package io.processhub.internal.core.coordination;

import org.jspecify.annotations.NullMarked;
