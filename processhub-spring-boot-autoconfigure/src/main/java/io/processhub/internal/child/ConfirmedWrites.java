package io.processhub.internal.child;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.state.CheckpointWriter;
import io.processhub.internal.state.StateJournal;
import org.jspecify.annotations.Nullable;

/**
 * Writes what an incarnation's {@link StateJournal} has staged, and waits for the store
 * to confirm it. Thread-safe: the lock of the checkpoint writer guards the journal, so
 * that writes reach the store in the order of the changes.
 */
final class ConfirmedWrites {

    private final ChildKey key;

    private final StateJournal journal;

    private final CheckpointWriter lane;

    private final ExecutionState execution;

    private final Duration timeout;

    private final Consumer<String> restart;

    /**
     * Create an instance.
     * @param restart replaces the incarnation after a write was not confirmed; receives
     * the reason
     */
    ConfirmedWrites(ChildKey key, StateJournal journal, CheckpointWriter lane, ExecutionState execution,
            Duration timeout, Consumer<String> restart) {
        this.key = key;
        this.journal = journal;
        this.lane = lane;
        this.execution = execution;
        this.timeout = timeout;
        this.restart = restart;
    }

    CheckpointWriter lane() {
        return this.lane;
    }

    <T extends @Nullable Object> T read(Function<StateJournal, T> reader) {
        synchronized (this.lane) {
            return reader.apply(this.journal);
        }
    }

    void change(Consumer<StateJournal> change) {
        synchronized (this.lane) {
            change.accept(this.journal);
        }
    }

    /** Apply a change, and write the bytes that it returns without confirming them. */
    void write(Function<StateJournal, byte @Nullable []> change) {
        synchronized (this.lane) {
            byte[] bytes = change.apply(this.journal);
            if (bytes != null) {
                this.lane.put(bytes);
            }
        }
    }

    /** Return whether {@link #confirm()} would wait. */
    boolean isPending() {
        synchronized (this.lane) {
            return this.journal.hasStaged() || this.lane.hasUnconfirmed();
        }
    }

    /** Start writing what is staged, without waiting. */
    void flush() {
        synchronized (this.lane) {
            byte[] bytes = this.journal.takeStaged();
            if (bytes != null) {
                this.lane.putForConfirmation(bytes);
            }
        }
    }

    /**
     * Wait until every change that has been staged so far is safe.
     * @throws ChildStateException if that is not certain; the incarnation is replaced
     */
    void confirm() {
        if (!isPending()) {
            return;
        }
        flush();
        String problem = this.lane.awaitConfirmation(this.timeout);
        // After its lease has ended, a successor may have started without this write.
        if (problem == null && !this.execution.holdsClaim()) {
            problem = "the member lost its lease";
        }
        if (problem != null) {
            this.restart.accept(problem);
            throw new ChildStateException(this.key,
                    "the write was not confirmed, so it may or may not be stored: " + problem, null);
        }
    }

}
