package io.processhub.internal.execution.transaction;

import java.util.Objects;

import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.context.ThreadContext;

/**
 * Clears a thread's interrupt status while a Spring transaction commits or rolls back,
 * and restores it afterward. The status remains set after a wait such as
 * {@code CompletableFuture.join()}, and would close a virtual thread's socket at the next
 * statement. Used by the transaction's thread.
 */
final class InterruptGuard implements HubSynchronization {

    private final ThreadContext context;

    private boolean ending;

    private boolean interrupted;

    private InterruptGuard(ThreadContext context) {
        this.context = context;
    }

    /** Guard the current transaction, if the hub may interrupt its thread. Idempotent. */
    static void register() {
        ThreadContext context = ThreadContext.current();
        if ((context.identity() != null || context.owner() != null || context.timeout() != null)
                && TransactionParticipant.isTransactionActive()
                && TransactionSynchronizationManager.getSynchronizations()
                    .stream()
                    .noneMatch(InterruptGuard.class::isInstance)) {
            TransactionSynchronizationManager.registerSynchronization(new InterruptGuard(context));
        }
    }

    /** Follows {@link TransactionConnection}, which has to see the interrupt. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        clearInterrupt();
    }

    @Override
    public void beforeCompletion() {
        clearInterrupt();
    }

    private void clearInterrupt() {
        if (!this.ending) {
            this.ending = true;
            Runnable endExtension = Objects.requireNonNullElse(this.context.timeout(), CodeTimeout.FIXED).extend();
            // This is registered last, so that it follows the application's callbacks.
            TransactionSynchronizationManager.registerSynchronization(new HubSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    restoreInterrupt(endExtension);
                }
            });
        }
        if (Thread.interrupted()) {
            this.interrupted = true;
            if (this.context.owner() instanceof TransactionOwner owner && !owner.holdsClaim().getAsBoolean()) {
                // A fenced child must end at once, even if its database does not respond.
                Thread.currentThread().interrupt();
            }
        }
    }

    private void restoreInterrupt(Runnable endExtension) {
        UnitOfWork unit = CurrentWork.unit();
        // After the commit that completes a call, nothing remains to be interrupted.
        if (unit == null || unit.transaction().progress() != CallTransaction.Progress.COMPLETE) {
            endExtension.run();
            if (this.interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

}
