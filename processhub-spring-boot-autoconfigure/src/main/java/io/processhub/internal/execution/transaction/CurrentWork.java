package io.processhub.internal.execution.transaction;

import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.State;
import io.processhub.internal.execution.type.Coroutines;
import io.processhub.internal.storage.store.MessageChange;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link UnitOfWork} and the child whose work the current thread is doing. Code
 * that the application calls, such as a {@link State} or a message proxy, reaches the
 * unit through this class.
 */
public final class CurrentWork {

    private CurrentWork() {
    }

    /** Return the unit that is bound to the current thread, if any. */
    public static @Nullable UnitOfWork unit() {
        return TransactionBindings.current().unit;
    }

    /**
     * Make the current thread's transactions part of a child's work, or end that if the
     * child is null.
     */
    public static void setMainThreadOf(@Nullable Supplier<StateBinding> child) {
        TransactionBindings.change((bound) -> bound.mainThreadOf = child);
    }

    static boolean isMainThreadOf(StateBinding child) {
        Supplier<StateBinding> main = TransactionBindings.current().mainThreadOf;
        return main != null && main.get() == child;
    }

    /**
     * Return the child whose work the current thread is doing, if the hub takes part in
     * its transactions.
     */
    public static @Nullable StateBinding child() {
        UnitOfWork unit = unit();
        Supplier<StateBinding> main = (unit == null) ? TransactionBindings.current().mainThreadOf : null;
        return (unit != null) ? unit.child()
                : (main != null && main.get() instanceof TransactionalState state) ? state : null;
    }

    /** Run an action in the current unit of a child, or in a new one. */
    public static <T extends @Nullable Object> T within(StateBinding child, Function<UnitOfWork, T> action) {
        Coroutines.requireCallThread();
        UnitOfWork current = unit();
        UnitOfWork unit = (current != null && current.child() == child) ? current : new UnitOfWork(child, null);
        boolean inTransaction = SpringTransactions.isActive();
        if (inTransaction) {
            if (current != null && unit != current) {
                throw new ChildStateException(child.key(), "cannot be used within a transaction of another child",
                        null);
            }
            TransactionParticipant.enlist(unit.bind(), null, current == null);
        }
        if (unit == current || unit.transaction().isInScope()) {
            return action.apply(unit);
        }
        try {
            T result = action.apply(unit.bind());
            if (inTransaction && unit.transaction().hasChanges()) {
                // The manager has no synchronization, so the change would commit at once.
                unit.transaction().reject(TransactionParticipant.OTHER_DATABASE);
            }
            unit.finish(null);
            return result;
        }
        catch (RuntimeException | Error ex) {
            unit.markUndone();
            throw ex;
        }
        finally {
            unit.end();
            TransactionBindings.change((bound) -> bound.unit = current);
        }
    }

    /**
     * Send or cancel a message with the current thread's work for a child, and return
     * whether there is such work.
     */
    public static boolean addMessage(MessageChange change, MessageOutbox target) {
        Coroutines.requireCallThread();
        StateBinding child = child();
        // The callbacks of an ended transaction report its outcome, whatever becomes of
        // the call.
        return child != null && !ThreadTransactions.hasEnded() && within(child, (unit) -> {
            unit.add(change, target);
            return true;
        });
    }

    /**
     * Delete an entity with the current thread's call, and return whether that is a call
     * of this entity.
     */
    public static boolean deleteEntity(String hubId, ChildKey key) {
        UnitOfWork unit = unit();
        if (unit == null || !unit.isCall() || !unit.child().key().equals(key)
                || !unit.child().child().hubId().equals(hubId)) {
            return false;
        }
        unit.transaction().delete();
        return true;
    }

    /**
     * Wait until the state that the current thread may have read is committed.
     * @throws ChildStateException if it is not
     */
    public static void requireCommitted() {
        UnitOfWork unit = unit();
        if (unit != null && !unit.child().awaitEarlierCommits()) {
            throw new ChildStateException(unit.child().key(), "the commit of an earlier call was not confirmed", null);
        }
    }

}
