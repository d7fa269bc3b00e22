package io.processhub.internal.execution.transaction;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.internal.storage.state.TransactionFence;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.ThreadContext;
import org.jspecify.annotations.Nullable;

/**
 * The instance of a child whose code a thread runs. The database ends that thread's
 * transactions if the instance's member stops responding, even if the hub writes nothing
 * in them.
 *
 * @param holdsClaim whether the instance may still hold locks; may block
 * @param fence supplies the fence of its commits, or {@code null} if they need none
 */
public record TransactionOwner(TransactionalStore database, BooleanSupplier holdsClaim,
        Supplier<@Nullable TransactionFence> fence) implements ThreadContext.Owner {

    /**
     * Return the fence of the current thread's writing transactions, if they need one.
     */
    static @Nullable TransactionFence currentFence() {
        return (ThreadContext.current().owner() instanceof TransactionOwner owner) ? owner.fence.get() : null;
    }

}
