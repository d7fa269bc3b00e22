package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.processhub.StateLostEvent;
import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Writes a child's state under one claim, even across restarts of the child, and retries
 * the writes that fail. Its {@link CheckpointQueue} decides what is written, and a
 * background thread runs until that queue is empty. A synchronous write needs no
 * background thread unless it has to be retried.
 * <p>
 * This class is thread-safe, by these rules:
 * <ul>
 * <li>Its lock guards its own fields, the queue and the {@link ChildState}'s journal, so
 * states are queued in the order of their changes. Volatile fields may be read without
 * it.</li>
 * <li>There is at most one sender. The thread that sets {@code writing} sends, or passes
 * that role to a background thread, so only one write is in flight.</li>
 * <li>The lock is not held while the writer sends a write, waits, checks whether the
 * child may write, or reports a newer claim, because each of these can block.</li>
 * <li>A waiting thread tests its condition and obtains {@code progress} in one locked
 * step, so it cannot miss a response.</li>
 * </ul>
 */
public final class CheckpointWriter {

    private final StateClaim claim;

    private final StateStore store;

    private final Checkpoints checkpoints;

    private final WritePermit permit;

    private final CheckpointQueue queue;

    private volatile Lineage lineage = Lineage.UNKNOWN;

    private StateCopy.Write loaded = StateCopy.Write.NONE;

    private volatile BooleanSupplier allowed = () -> false;

    private volatile LongConsumer onSuperseded = (epoch) -> {
    };

    /** Whether a write is in flight or will be retried, in any status. */
    private boolean writing;

    /**
     * The number of consecutive failed writes. The store may still apply them.
     */
    private volatile int failures;

    private Status status = Status.OPEN;

    /**
     * Completed after the next response or when the writer stops, if a thread waits for a
     * confirmation.
     */
    private @Nullable CompletableFuture<Void> progress;

    private volatile @Nullable Throwable lastFailure;

    /** Whether the writer may begin a write. */
    private enum Status {

        OPEN,

        /** The child has ended. A restart under the same claim opens the writer again. */
        CLOSED,

        /** The store has rejected a write. This status is final. */
        REJECTED

    }

    CheckpointWriter(StateClaim claim, StateStore store, Checkpoints checkpoints) {
        this.claim = claim;
        this.store = store;
        this.checkpoints = checkpoints;
        this.permit = new WritePermit(checkpoints.permits());
        // The row of a State is never written again from memory, so it needs no second
        // copy.
        this.queue = new CheckpointQueue(!(store instanceof StateRow row && row.plain()));
    }

    /**
     * The first retry is immediate, because the failure may have been caused by another
     * child in the batch.
     */
    static Duration retryDelay(int failures) {
        return Duration.ofMillis((failures > 1) ? 200 : 0);
    }

    /** Return the last version that the store has confirmed. */
    long writtenVersion() {
        return this.queue.writtenVersion();
    }

    StateClaim claim() {
        return this.claim;
    }

    /**
     * Start writing for a child that has just started or restarted.
     * @param version the version of the state that the child loaded from the store
     * @param allowed whether the child may write; may block briefly
     * @param whenRefused called once with the newer epoch if another claim owns the child
     * @return a checkpoint from before the restart that is newer than the loaded state,
     * or {@code null} if there is none; it may have been written since the state was
     * loaded
     */
    synchronized byte @Nullable [] begin(long version, BooleanSupplier allowed, LongConsumer whenRefused) {
        this.allowed = allowed;
        this.onSuperseded = whenRefused;
        this.queue.continueAfter(version);
        changeStatus(Status.OPEN);
        startWriterIfNeeded();
        return this.queue.isAheadOf(version) ? this.queue.latest() : null;
    }

    private void changeStatus(Status next) {
        if (this.status != Status.REJECTED) {
            this.status = next;
        }
    }

    /**
     * Adopt the entry that a child has loaded, before {@link #begin}. A writer that
     * remains from before a restart keeps its lineage if the child continues from its
     * checkpoint.
     */
    synchronized void opened(StateCopy entry) {
        if (!this.queue.isAheadOf(entry.version())) {
            this.lineage = entry.lineage();
            this.loaded = entry.last();
            this.queue.stored(entry.version(), entry.bytes());
        }
    }

    public Lineage lineage() {
        return this.lineage;
    }

    /** Return whether the state map has recorded a deletion, and no call since. */
    public boolean followsDeletion() {
        return this.lineage.isDeleted();
    }

    /** Mark all further writes as the deletion of the entity. */
    synchronized void deleting() {
        this.lineage = this.lineage.deleted(this.store.newLineage(false).origin());
    }

    /**
     * Compare the store with what this writer last read or wrote. Fence the child if its
     * state has been replaced, and write the state again if the map has lost it.
     */
    CompletionStage<?> verify() {
        WrittenState known = writtenState();
        return this.store.check(this.claim).thenCompose((entry) -> {
            if (entry != null && entry.discarded()) {
                this.checkpoints.lost(this.claim.key(), StateLostEvent.Cause.CONFLICT);
            }
            WrittenState.Finding finding = known.compareWith(entry, this.store instanceof StateRow);
            if (finding == WrittenState.Finding.REPLACED) {
                supersede(Math.max(this.claim.epoch(), Objects.requireNonNull(entry).epoch()));
            }
            return (finding == WrittenState.Finding.LOST) ? restore(known) : CompletableFuture.allOf();
        });
    }

    private synchronized WrittenState writtenState() {
        return new WrittenState(this.claim.continuing(this.lineage, this.loaded), this.queue.writtenVersion(),
                this.queue.written());
    }

    private CompletionStage<Void> restore(WrittenState lost) {
        byte[] bytes = lost.bytes();
        if (bytes == null || !isOpen()) {
            return CompletableFuture.allOf();
        }
        return this.store.save(lost.claim(), lost.version(), bytes).thenAccept((stamp) -> {
            if (stamp.epoch() != this.claim.epoch()) {
                supersede(stamp.epoch());
            }
        });
    }

    /** Run {@link #verify()}, and return whether it completed in time. */
    public boolean awaitVerified(Duration timeout) throws InterruptedException {
        CompletableFuture<?> verified = verify().toCompletableFuture();
        WriteWaits.awaitResponse(verified, timeout);
        return verified.isDone() && !verified.isCompletedExceptionally();
    }

    private synchronized boolean isOpen() {
        return this.status == Status.OPEN;
    }

    private void supersede(long epoch) {
        if (isOpen()) {
            this.onSuperseded.accept(epoch);
        }
    }

    /** Commit other rows with the state that is queued next, under the same lock. */
    synchronized void attach(Attachments attachments) {
        this.queue.attach(attachments);
    }

    /**
     * Return the version for a write in the application's transaction. No other write may
     * be queued until that ends.
     */
    synchronized long reserveVersion() {
        return this.queue.reserveVersion();
    }

    /** Record that the application's transaction has committed a write. */
    synchronized void committed(long reserved, byte[] state) {
        this.queue.stored(reserved, state);
        this.checkpoints.taken();
        this.checkpoints.written(this.claim.key());
    }

    /** Queue a checkpoint, replacing any that has not been written yet. */
    synchronized void put(byte[] state) {
        this.queue.put(state);
        this.checkpoints.taken();
        startWriterIfNeeded();
    }

    /**
     * Queue a state that the store must confirm. If another state replaces it in the
     * queue, the confirmation of that state counts for both.
     * @param inline whether the caller can send the write, which saves a thread
     * @return whether the caller has to call {@link #sendInline()}
     */
    synchronized boolean putForConfirmation(byte[] state, boolean inline) {
        this.queue.requireConfirmation();
        if (inline && putIfIdle(state)) {
            return true;
        }
        put(state);
        return false;
    }

    /**
     * Send the queued state without waiting for the response. The caller must not hold
     * this object's lock.
     */
    void sendInline() {
        if (shouldContinue()) {
            send().whenComplete((_, _) -> sent());
        }
    }

    /** Return the sequence number of the latest state that must be confirmed. */
    synchronized long required() {
        return this.queue.required();
    }

    /** Return whether a write is in flight or will be retried. */
    synchronized boolean isWriting() {
        return this.writing;
    }

    /** Return whether the latest write has failed. */
    boolean isFailing() {
        return this.failures > 0;
    }

    synchronized boolean hasUnconfirmed() {
        return this.queue.hasUnconfirmed();
    }

    /**
     * Wait until the states up to a sequence number are confirmed. An interrupt does not
     * end the wait, because that would turn an orderly stop into a failed write.
     * @param grace how much longer to wait if another member has not responded
     * @return why they are not confirmed, or null if they are
     */
    @Nullable String awaitConfirmation(long awaited, Duration timeout, Duration grace) {
        WriteWaits.await(this.permit, () -> progressUntilConfirmed(awaited), timeout, false);
        Throwable failure = this.lastFailure;
        if (!this.queue.isConfirmed(awaited) && (failure == null || isTimeout(failure))) {
            WriteWaits.await(this.permit, () -> progressUntilConfirmed(awaited), grace, false);
        }
        return this.queue.isConfirmed(awaited) ? null : whyUnconfirmed(awaited, timeout);
    }

    private static boolean isTimeout(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof TimeoutException || cause != null && isTimeout(cause);
    }

    private synchronized @Nullable CompletableFuture<?> progressUntilConfirmed(long awaited) {
        return this.queue.isConfirmed(awaited) ? null : progressUntilIdle();
    }

    private synchronized @Nullable CompletableFuture<?> progressUntilWritten(byte[] state) {
        return (this.queue.written() == state) ? null : progressUntilIdle();
    }

    /** Return a future for the writer's next step, or {@code null} if it is idle. */
    private synchronized @Nullable CompletableFuture<?> progressUntilIdle() {
        if (!this.writing) {
            return null;
        }
        this.progress = (this.progress == null || this.progress.isDone()) ? new CompletableFuture<>() : this.progress;
        return this.progress;
    }

    private void signalProgress() {
        if (this.progress != null) {
            this.progress.complete(null);
            this.progress = null;
        }
    }

    private synchronized @Nullable String whyUnconfirmed(long awaited, Duration timeout) {
        Throwable failure = this.lastFailure;
        if (this.queue.isConfirmed(awaited)) {
            return null;
        }
        if (this.status == Status.REJECTED) {
            return "a newer claim owns the state, or the store has lost an earlier write";
        }
        String cause = (failure != null) ? FailureText.withRoot(failure) : null;
        if (this.writing) {
            return "the store did not confirm it within " + timeout.toMillis() + " ms (processhub.save-timeout)"
                    + ((cause != null) ? ": " + cause : "");
        }
        return (cause != null) ? cause : "the child was stopped or replaced before the store responded";
    }

    /** Wait until every queued state is written; return whether it is. */
    public boolean awaitWritten(Duration timeout) {
        WriteWaits.await(this.permit, this::progressUntilIdle, timeout, false);
        synchronized (this) {
            return this.queue.isEmpty() && this.status != Status.REJECTED;
        }
    }

    private void startWriterIfNeeded() {
        if (!this.queue.isEmpty() && !this.writing && this.status == Status.OPEN) {
            this.writing = true;
            startWriter();
        }
    }

    private void startWriter() {
        Threads.virtual("processhub-checkpoint-" + LogText.inLine(this.claim.key())).start(this::work);
    }

    private void work() {
        boolean done = false;
        try {
            Thread.sleep(retryDelay(this.failures));
            while (shouldContinue()) {
                this.permit.run(() -> send().toCompletableFuture().join());
                Thread.sleep(retryDelay(this.failures));
            }
            done = true;
        }
        catch (InterruptedException ex) {
            // Not expected. Threads that wait for the write have a timeout.
            Thread.currentThread().interrupt();
        }
        finally {
            if (!done) {
                stopWriting();
            }
        }
    }

    /** Mark the writer as idle, so that the next checkpoint starts a new thread. */
    private synchronized void stopWriting() {
        this.writing = false;
        signalProgress();
    }

    private boolean shouldContinue() {
        BooleanSupplier asked;
        Boolean continues;
        do {
            asked = this.allowed;
            continues = shouldContinue(asked, asked.getAsBoolean());
        }
        while (continues == null);
        return continues;
    }

    /**
     * Return whether to continue writing. Returns {@code null} if the child has restarted
     * since its permission to write was checked, in which case the caller must check
     * again.
     */
    private synchronized @Nullable Boolean shouldContinue(BooleanSupplier asked, boolean may) {
        if (!may && asked != this.allowed) {
            return null;
        }
        boolean due = may && !this.queue.isEmpty() && this.status == Status.OPEN;
        if (!due) {
            stopWriting();
        }
        return due;
    }

    private CompletionStage<?> send() {
        CheckpointQueue.Attempt attempt;
        StateClaim writer;
        synchronized (this) {
            writer = this.claim.continuing(this.lineage, this.loaded);
            attempt = this.queue.nextAttempt();
        }
        return submit(writer, attempt).handle((stamp, failure) -> {
            this.lastFailure = failure;
            if (failure != null) {
                this.checkpoints.failed(this.claim, failure);
            }
            if (settle(attempt, stamp) && stamp != null) {
                this.checkpoints.refused();
                this.onSuperseded.accept(stamp.epoch());
            }
            return attempt;
        });
    }

    private CompletionStage<StateStore.Stamp> submit(StateClaim writer, CheckpointQueue.Attempt attempt) {
        try {
            if (this.store instanceof StateRow row) {
                return row.commit(writer, this.queue.writtenVersion(), attempt.version(), attempt.state(),
                        attempt.attachments());
            }
            return (attempt.confirms() > 0) ? this.store.confirm(writer, attempt.version(), attempt.state())
                    : this.store.save(writer, attempt.version(), attempt.state());
        }
        catch (RuntimeException ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    /**
     * Apply the store's response, and return whether the store rejected the write because
     * another claim owns the state.
     * @param stamp the response, or {@code null} if the write has failed
     */
    private synchronized boolean settle(CheckpointQueue.Attempt attempt, StateStore.@Nullable Stamp stamp) {
        this.failures = (stamp == null) ? this.failures + 1 : 0;
        if (stamp == null) {
            return false;
        }
        boolean owned = stamp.epoch() == this.claim.epoch();
        if (owned && stamp.version() == attempt.version()) {
            this.queue.accepted(attempt);
            this.checkpoints.written(this.claim.key());
        }
        else if (owned && stamp.version() > attempt.version() && !this.queue.isInDoubt()) {
            this.queue.retryAbove(stamp.version());
        }
        else {
            this.status = Status.REJECTED;
            this.queue.discard();
        }
        signalProgress();
        return this.status == Status.REJECTED;
    }

    /**
     * Write a state and wait for the result.
     * @return whether the state was written before the timeout
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean putAndAwait(byte[] state, Duration longest) throws InterruptedException {
        if (putIfIdle(state)) {
            sendInline();
        }
        else {
            put(state);
        }
        WriteWaits.await(this.permit, () -> progressUntilWritten(state), longest, true);
        synchronized (this) {
            if (this.queue.written() != state && Thread.interrupted()) {
                throw new InterruptedException();
            }
            return this.queue.written() == state;
        }
    }

    private synchronized boolean putIfIdle(byte[] state) {
        if (this.writing || this.status != Status.OPEN || this.failures > 0) {
            return false;
        }
        this.queue.put(state);
        this.checkpoints.taken();
        this.writing = true;
        return true;
    }

    private synchronized void sent() {
        if (this.queue.isEmpty()) {
            stopWriting();
        }
        else {
            startWriter();
        }
    }

    /**
     * Wait for pending writes, and then stop writing. An interrupt does not end the wait,
     * because the last checkpoint would be lost.
     * @return whether no unwritten checkpoint remains
     */
    boolean flush(Duration longest) {
        awaitWritten(longest);
        synchronized (this) {
            changeStatus(Status.CLOSED);
            return this.queue.isEmpty();
        }
    }

    /** Return whether a write with attachments is outstanding. */
    synchronized boolean hasAttachments() {
        return this.queue.hasAttachments();
    }

    /** Return whether all checkpoints are stored and no write is in flight. */
    synchronized boolean isClean() {
        return this.queue.isEmpty() && !this.writing && this.failures == 0;
    }

}
