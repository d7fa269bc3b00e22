package io.processhub.internal.execution.transaction;

import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.processhub.AlarmListener;
import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.RepeatedFailures;
import org.jspecify.annotations.Nullable;

/**
 * How one instance of a child keeps its data, which is chosen once, when it starts. This
 * base class serves a child without stored data, whose calls commit only messages.
 * Thread-safe.
 *
 * @see TransactionalState
 */
public class StateBinding {

    private final Child child;

    private final BooleanSupplier holdsClaim;

    private final BooleanSupplier mayBeFenced;

    /**
     * An instance of a child.
     *
     * @param deleted ends the instance of a deleted entity, without blocking
     */
    public record Child(String hubId, ChildKey key, String type, Checkpoints checkpoints, RepeatedFailures failures,
            Runnable deleted) {
    }

    public StateBinding(Child child) {
        this(child, () -> true, () -> false);
    }

    public StateBinding(Child child, BooleanSupplier holdsClaim, BooleanSupplier mayBeFenced) {
        this.child = child;
        this.holdsClaim = holdsClaim;
        this.mayBeFenced = mayBeFenced;
    }

    /**
     * Return whether this is an entity without stored data that has lost its claim. May
     * block while the lease is renewed.
     */
    final boolean isReplacedEntity() {
        return ChildTraits.of(key()).startsOnDemand() && !this.holdsClaim.getAsBoolean();
    }

    /** Like {@link #isReplacedEntity}, but without waiting for a renewal. */
    final boolean mayBeReplacedEntity() {
        return ChildTraits.of(key()).startsOnDemand() && this.mayBeFenced.getAsBoolean();
    }

    public final Child child() {
        return this.child;
    }

    public final ChildKey key() {
        return this.child.key();
    }

    public @Nullable ChildState state() {
        return null;
    }

    public final @Nullable StateRow row() {
        ChildState stored = state();
        return (stored != null) ? stored.row() : null;
    }

    public final @Nullable TransactionalStore database() {
        return this.child.checkpoints().store().database();
    }

    /** Begin a call of the bean's code on the current thread. */
    public UnitOfWork begin(String method, boolean concurrent, CallTransaction.@Nullable Trigger trigger) {
        UnitOfWork unit = UnitOfWork.begin(this, method);
        Optional.ofNullable(trigger).ifPresent(unit.transaction()::triggeredBy);
        return unit;
    }

    /**
     * Return why the child's changes cannot be part of a database transaction, or null if
     * they can.
     */
    @Nullable String transactionObstacle() {
        return null;
    }

    /**
     * Return why the child's calls cannot send or consume a hub's messages, or null if
     * they can.
     */
    public @Nullable String messageObstacle(MessageOutbox outbox) {
        return (outbox.database() != database()) ? "the message belongs to another hub"
                : (database() != null) ? transactionObstacle() : null;
    }

    /**
     * Wait until the changes of pipelined calls are committed, and return whether they
     * are.
     */
    public boolean awaitEarlierCommits() {
        return true;
    }

    /**
     * Check the value that the current thread has last read outside a call or
     * transaction.
     * @throws ChildStateException if it has been changed in place, and not stored
     */
    public void requireNoChangeInPlace() {
    }

    /** Return whether a unit holds the state. */
    public boolean isLocked() {
        return false;
    }

    public final boolean isAbandoned() {
        ChildState stored = state();
        return stored != null && stored.isAbandoned();
    }

    /** Return the alarm as the current thread sees it. */
    public final @Nullable Instant alarm() {
        UnitOfWork unit = CurrentWork.unit();
        if (unit != null && unit.child() == this && unit.transaction().alarm() != null) {
            return unit.transaction().alarm().value();
        }
        ChildState stored = state();
        return (stored != null) ? stored.read(StateJournal::alarm) : null;
    }

    public final boolean isAlarmDue(Instant now) {
        ChildState stored = state();
        return stored != null && stored.isWritable() && stored.read((journal) -> journal.isAlarmDue(now));
    }

    public void setAlarm(@Nullable Instant time) {
        throw unsupported(AlarmListener.class);
    }

    /**
     * Fail the current call in a way that can be retried if a value does not fit into
     * memory.
     */
    public final void requireRoom(byte @Nullable [] value) {
        ChildState stored = state();
        String rejection = (stored != null && value != null) ? stored.rejectValue(value) : null;
        if (rejection != null) {
            ChildStateException failure = new ChildStateException(key(), "cannot grow. " + rejection, null);
            Optional.ofNullable(CurrentWork.unit()).ifPresent((unit) -> unit.failures().writeFailed(failure));
            throw failure;
        }
    }

    public final ChildStateException unsupported(Class<?> contract) {
        return new ChildStateException(key(),
                "cannot be changed unless this instance is the only active replica and implements "
                        + contract.getName(),
                null);
    }

    /**
     * Write whatever the store lacks, before a passivation or a repair.
     * @throws ChildStateException if it is not written in time
     */
    public void writeUnsaved() {
        ChildState stored = state();
        if (stored != null && !stored.writer().awaitWritten(this.child.checkpoints().entities().saveTimeout())) {
            throw new ChildStateException(key(), "the write did not complete within processhub.save-timeout", null);
        }
    }

    /** Store an error for operators, if this is a durable entity. */
    public final void recordError(String operation, Throwable failure) {
        if (database() != null && this.child.checkpoints().store().isDurable(this.child.type())
                && ChildTraits.of(key()).stateOutlivesRecord()) {
            this.child.checkpoints().recordError(key(), operation + ": " + FailureText.withRoot(failure));
        }
    }

}
