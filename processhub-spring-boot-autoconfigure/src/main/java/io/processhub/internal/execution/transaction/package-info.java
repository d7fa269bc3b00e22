/**
 * Commits the work of a call, alone or within the application's transaction.
 * {@link CallTransaction} is the rule, and {@link UnitOfWork} executes it.
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>The hub joins the transactions that the application begins, and begins none for it.
 * A call without SQL therefore needs none of the application's connections.</li>
 * <li>The state's row is written last, so a member that freezes earlier does not hold its
 * lock, and the next instance can fence that member at once.</li>
 * <li>A failed commit is never taken for a rollback, because JPA reports a lost
 * connection as one. The hub uses up the write's version instead, or restarts the
 * child.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.execution.transaction;

import org.jspecify.annotations.NullMarked;
