package io.processhub.internal.transaction;

import java.util.function.BooleanSupplier;

import io.processhub.internal.runtime.ThreadContext;
import io.processhub.internal.store.TransactionalStore;

/**
 * The instance of a child whose code a thread runs. The database ends that thread's
 * transactions if the instance's member stops responding, even if the hub writes nothing
 * in them.
 *
 * @param holdsClaim whether the instance may still hold locks; may block
 * @param preservesClass whether the code can cast a lazy connection to its original class
 */
public record TransactionOwner(TransactionalStore database, BooleanSupplier holdsClaim,
        boolean preservesClass) implements ThreadContext.Owner {

    public TransactionOwner(TransactionalStore database, BooleanSupplier holdsClaim) {
        this(database, holdsClaim, false);
    }

    /**
     * Preserve the class of lazy connections while the current thread has its owner.
     * Released applications can rely on that class in the callbacks of a handover.
     */
    public static void preserveConnectionClass() {
        ThreadContext context = ThreadContext.current();
        if (context.owner() instanceof TransactionOwner owner) {
            context.withOwner(new TransactionOwner(owner.database(), owner.holdsClaim(), true)).bind();
        }
    }

}
