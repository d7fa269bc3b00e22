package io.processhub.internal.execution.transaction;

import java.util.function.Consumer;
import java.util.function.Supplier;

import io.processhub.internal.support.context.ThreadContext;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ThreadContext} that this package changes as units and Spring
 * transactions begin and end. The application's own threads have one during a
 * transaction. Used by one thread at a time.
 */
final class TransactionBindings implements ThreadContext.Transactions {

    private static final TransactionBindings NONE = new TransactionBindings();

    @Nullable UnitOfWork unit;

    /**
     * The child whose {@code run} method or lifecycle callback the thread is executing.
     */
    @Nullable Supplier<StateBinding> mainThreadOf;

    /** The innermost transaction of an observed manager. */
    ThreadTransactions.@Nullable Frame frame;

    /** The scope of the active synchronization, once it has one. */
    @Nullable TransactionScope scope;

    /** The innermost transaction that a unit has joined. */
    @Nullable TransactionParticipant participant;

    /**
     * The transaction that has just exceeded its idle timeout, until that is reported.
     */
    @Nullable TransactionConnection timedOut;

    /** Return the current thread's bindings, which only {@link #change} may modify. */
    static TransactionBindings current() {
        return (ThreadContext.current().transactions() instanceof TransactionBindings bound) ? bound : NONE;
    }

    @Override
    public boolean isConnectingWithIdleLimit() {
        return this.frame != null && this.frame.isConnectingWithIdleLimit()
                && ThreadContext.current().owner() instanceof TransactionOwner;
    }

    static void change(Consumer<TransactionBindings> change) {
        TransactionBindings before = current();
        TransactionBindings bound = (before != NONE) ? before : new TransactionBindings();
        change.accept(bound);
        boolean empty = bound.unit == null && bound.mainThreadOf == null && bound.frame == null && bound.scope == null
                && bound.participant == null && bound.timedOut == null;
        if (empty || before == NONE) {
            ThreadContext.current().withTransactions(empty ? null : bound).bind();
        }
    }

}
