package io.processhub.internal.execution.handover;

import java.time.Instant;
import java.util.function.Consumer;

import io.processhub.internal.execution.transaction.CallTransaction;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.MessageOutbox;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import org.jspecify.annotations.Nullable;

/**
 * Binds a child that has no {@code State} to its stored alarm. Changes go directly to the
 * journal. Thread-safe.
 */
public class AlarmBinding extends StateBinding {

    private final ChildState state;

    public AlarmBinding(Child child, ChildState state) {
        super(child);
        this.state = state;
    }

    @Override
    public final ChildState state() {
        return this.state;
    }

    @Override
    public final UnitOfWork begin(String method, boolean concurrent, CallTransaction.@Nullable Trigger trigger) {
        return new HandoverCall(this, method, concurrent).bind();
    }

    @Override
    public final String messageObstacle(MessageOutbox outbox) {
        return "the fields of a Handover, and the alarm of a child without a State, cannot be committed together with a message. Give the child a State";
    }

    @Override
    public final void setAlarm(@Nullable Instant time) {
        commit((journal) -> journal.setAlarm(time));
    }

    /**
     * Make a change and wait for the store, unless a call confirms it together with its
     * other changes.
     */
    final void commit(Consumer<StateJournal> change) {
        this.state.stage(change);
        if (CurrentWork.child() != this) {
            this.state.confirm();
        }
    }

}
