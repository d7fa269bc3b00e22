package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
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
import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;

/**
 * Writes a child's state under one claim, even across restarts of the child, and retries
 * the writes that fail. Only the latest unwritten checkpoint is retained, and a
 * background thread runs until it is written. A synchronous write needs no background
 * thread unless it has to be retried. This class is thread-safe.
 */
public final class CheckpointWriter {

    private static final SharedWakeUp WAKE_UP = new SharedWakeUp();

    private final StateClaim claim;

    private final StateStore store;

    private final Checkpoints checkpoints;

    private final WritePermit permit;

    private volatile Lineage lineage = Lineage.UNKNOWN;

    private StateCopy.Write loaded = StateCopy.Write.NONE;

    private volatile BooleanSupplier allowed = () -> false;

    private volatile LongConsumer onSuperseded = (epoch) -> {
    };

    private byte @Nullable [] newest;

    private byte @Nullable [] written;

    private volatile long writtenVersion;

    /** The highest version that has been sent to the store. */
    private long version;

    private boolean writing;

    /**
     * The number of consecutive failed writes. The store may still apply them.
     */
    private volatile int failures;

    private boolean refused;

    private boolean closed;

    /** The sequence number of the most recently queued state. */
    private long sequence;

    /** The sequence number of the latest state that must be confirmed. */
    private long required;

    /** The sequence number of the latest state that the store has confirmed. */
    private volatile long confirmed;

    /**
     * Completed after the next response or when the writer stops, if a thread waits for a
     * confirmation.
     */
    private @Nullable CompletableFuture<Void> progress;

    private volatile @Nullable Throwable lastFailure;

    /** What has to be committed with {@link #newest}. */
    private List<Attachments> attached = List.of();

    /**
     * A write with attachments whose outcome is unknown. It is repeated under the same
     * version, so that the store applies its attachments at most once.
     */
    private @Nullable Attempt inDoubt;

    private record Attempt(long version, byte[] state, Attachments attachments, long confirms) {
    }

    CheckpointWriter(StateClaim claim, StateStore store, Checkpoints checkpoints) {
        this.claim = claim;
        this.store = store;
        this.checkpoints = checkpoints;
        this.permit = new WritePermit(checkpoints.permits());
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
        return this.writtenVersion;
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
        this.version = Math.max(this.version, version);
        this.closed = false;
        startWriterIfNeeded();
        return (this.newest == null && this.writtenVersion > version) ? this.written : this.newest;
    }

    /**
     * Adopt the entry that a child has loaded, before {@link #begin}. A writer that
     * remains from before a restart keeps its lineage if the child continues from its
     * checkpoint.
     */
    synchronized void opened(StateCopy entry) {
        if (this.newest == null && this.writtenVersion <= entry.version()) {
            this.lineage = entry.lineage();
            this.loaded = entry.last();
            setWritten(entry.bytes());
            this.writtenVersion = entry.version();
        }
    }

    /**
     * The row of a {@code State} is never written again from memory, so it needs no
     * second copy.
     */
    private void setWritten(byte @Nullable [] state) {
        this.written = (this.store instanceof StateRow row && row.plain()) ? null : state;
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
        byte[] known;
        long knownVersion;
        StateClaim writer;
        synchronized (this) {
            known = this.written;
            knownVersion = this.writtenVersion;
            writer = this.claim.continuing(this.lineage, this.loaded);
        }
        return this.store.check(this.claim).thenCompose((entry) -> {
            if (entry != null && entry.discarded()) {
                this.checkpoints.lost(this.claim.key(), StateLostEvent.Cause.CONFLICT);
            }
            long epoch = this.claim.epoch();
            boolean intact = entry != null && entry.isOpenedBy(epoch, writer.lineage())
                    && entry.version() >= knownVersion;
            if (!intact && entry != null
                    && (entry.epoch() > epoch || known == null || this.store instanceof StateRow)) {
                supersede(Math.max(epoch, entry.epoch()));
            }
            else if (!intact && known != null && isOpen()) {
                return this.store.save(writer, knownVersion, known).thenAccept((stamp) -> {
                    if (stamp.epoch() != epoch) {
                        supersede(stamp.epoch());
                    }
                });
            }
            return CompletableFuture.allOf();
        });
    }

    /** Run {@link #verify()}, and return whether it completed in time. */
    public boolean awaitVerified(Duration timeout) throws InterruptedException {
        CompletableFuture<?> verified = verify().toCompletableFuture();
        awaitResponse(verified, timeout);
        return verified.isDone() && !verified.isCompletedExceptionally();
    }

    private synchronized boolean isOpen() {
        return !this.closed && !this.refused;
    }

    private void supersede(long epoch) {
        if (isOpen()) {
            this.onSuperseded.accept(epoch);
        }
    }

    /** Commit other rows with the state that is queued next, under the same lock. */
    synchronized void attach(Attachments attachments) {
        if (!attachments.isEmpty()) {
            this.attached = this.attached.isEmpty() ? new ArrayList<>(1) : this.attached;
            this.attached.add(attachments);
        }
    }

    /**
     * Return the version for a write in the application's transaction. No other write may
     * be queued until that ends.
     */
    synchronized long reserveVersion() {
        return ++this.version;
    }

    /** Record that the application's transaction has committed a write. */
    synchronized void committed(long reserved, byte[] state) {
        setWritten(state);
        this.writtenVersion = reserved;
        this.checkpoints.taken();
        this.checkpoints.written(this.claim.key());
    }

    /** Queue a checkpoint, replacing any that has not been written yet. */
    synchronized void put(byte[] state) {
        this.newest = state;
        this.sequence++;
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
        this.required = this.sequence + 1;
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
        return this.required;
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
        return this.confirmed < this.required;
    }

    /**
     * Wait until the states up to a sequence number are confirmed. An interrupt does not
     * end the wait, because that would turn an orderly stop into a failed write.
     * @param grace how much longer to wait if another member has not responded
     * @return why they are not confirmed, or null if they are
     */
    @Nullable String awaitConfirmation(long awaited, Duration timeout, Duration grace) {
        await(() -> this.confirmed >= awaited, timeout, false);
        Throwable failure = this.lastFailure;
        if (this.confirmed < awaited && (failure == null || isTimeout(failure))) {
            await(() -> this.confirmed >= awaited, grace, false);
        }
        return (this.confirmed >= awaited) ? null : whyUnconfirmed(awaited, timeout);
    }

    private static boolean isTimeout(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof TimeoutException || cause != null && isTimeout(cause);
    }

    /** Wait until a condition holds or the writer is idle. An interrupt stays pending. */
    private void await(BooleanSupplier done, Duration timeout, boolean interruptible) {
        // A pause of this JVM does not count against the store.
        RunningClock clock = new RunningClock(RunningClock.STEP);
        boolean interrupted = false;
        this.permit.beginUrgent();
        CompletableFuture<?> next;
        while (!(interrupted && interruptible) && clock.nanos() < timeout.toNanos()
                && (next = nextProgress(done)) != null) {
            try {
                awaitProgress(next, timeout.toNanos() - clock.nanos(), timeout);
            }
            catch (InterruptedException ex) {
                interrupted = true;
            }
        }
        this.permit.endUrgent();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable CompletableFuture<?> nextProgress(BooleanSupplier done) {
        if (done.getAsBoolean() || !this.writing) {
            return null;
        }
        this.progress = (this.progress == null || this.progress.isDone()) ? new CompletableFuture<>() : this.progress;
        return this.progress;
    }

    /**
     * Wait for progress, possibly returning early. Only a long wait needs its own timer.
     */
    private static void awaitProgress(CompletableFuture<?> next, long nanosLeft, Duration timeout)
            throws InterruptedException {
        if (nanosLeft < SharedWakeUp.DELAY_NANOS || timeout.toNanos() - nanosLeft > SharedWakeUp.DELAY_NANOS) {
            awaitResponse(next, Duration.ofNanos(Math.min(nanosLeft, RunningClock.STEP.toNanos())));
            return;
        }
        WAKE_UP.add(next);
        try {
            next.get();
        }
        catch (ExecutionException ex) {
            throw new IllegalStateException(ex);
        }
    }

    private void signalProgress() {
        if (this.progress != null) {
            this.progress.complete(null);
            this.progress = null;
        }
    }

    private synchronized @Nullable String whyUnconfirmed(long awaited, Duration timeout) {
        Throwable failure = this.lastFailure;
        if (this.confirmed >= awaited) {
            return null;
        }
        if (this.refused) {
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
        await(() -> false, timeout, false);
        synchronized (this) {
            return this.newest == null && !this.refused;
        }
    }

    private void startWriterIfNeeded() {
        if (this.newest != null && !this.writing && !this.refused && !this.closed) {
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
        boolean due = may && this.newest != null && !this.closed;
        if (!due) {
            stopWriting();
        }
        return due;
    }

    private CompletionStage<?> send() {
        Attempt attempt;
        StateClaim writer;
        synchronized (this) {
            writer = this.claim.continuing(this.lineage, this.loaded);
            if (this.inDoubt != null) {
                attempt = this.inDoubt;
            }
            else {
                attempt = new Attempt(++this.version, Objects.requireNonNull(this.newest),
                        Attachments.combine(this.attached), hasUnconfirmed() ? this.sequence : 0);
                this.attached = List.of();
                this.inDoubt = attempt.attachments().isEmpty() ? null : attempt;
            }
        }
        return submit(writer, attempt).handle((stamp, failure) -> {
            this.lastFailure = failure;
            if (failure != null) {
                this.checkpoints.failed(this.claim, failure);
            }
            if (settle(stamp, attempt.version(), attempt.state(), attempt.confirms()) && stamp != null) {
                this.checkpoints.refused();
                this.onSuperseded.accept(stamp.epoch());
            }
            return attempt;
        });
    }

    private CompletionStage<StateStore.Stamp> submit(StateClaim writer, Attempt attempt) {
        try {
            if (this.store instanceof StateRow row) {
                return row.commit(writer, this.writtenVersion, attempt.version(), attempt.state(),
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
     */
    private synchronized boolean settle(StateStore.@Nullable Stamp stamp, long attempt, byte[] state, long confirms) {
        this.failures = (stamp == null) ? this.failures + 1 : 0;
        if (stamp == null) {
            return false;
        }
        if (stamp.epoch() == this.claim.epoch() && stamp.version() == attempt) {
            this.inDoubt = null;
            setWritten(state);
            this.writtenVersion = attempt;
            this.confirmed = Math.max(this.confirmed, confirms);
            this.newest = (this.newest == state) ? null : this.newest;
            this.checkpoints.written(this.claim.key());
        }
        else if (stamp.epoch() == this.claim.epoch() && stamp.version() > attempt && this.inDoubt == null) {
            this.version = stamp.version();
        }
        else {
            this.refused = true;
            this.newest = null;
        }
        signalProgress();
        return this.refused;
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
        await(() -> this.written == state, longest, true);
        synchronized (this) {
            if (this.written != state && Thread.interrupted()) {
                throw new InterruptedException();
            }
            return this.written == state;
        }
    }

    /**
     * Wait for the store's response by blocking on its future instead of this object's
     * monitor. A future wakes a virtual thread directly, whereas a monitor needs another
     * thread to do so.
     */
    private static void awaitResponse(CompletionStage<?> answer, Duration longest) throws InterruptedException {
        try {
            answer.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (ExecutionException | TimeoutException ex) {
            // The caller checks next whether the state was written.
        }
    }

    private synchronized boolean putIfIdle(byte[] state) {
        if (this.writing || this.refused || this.closed || this.failures > 0) {
            return false;
        }
        this.newest = state;
        this.sequence++;
        this.checkpoints.taken();
        this.writing = true;
        return true;
    }

    private synchronized void sent() {
        if (this.newest == null) {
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
            this.closed = true;
            return this.newest == null;
        }
    }

    /** Return whether a write with attachments is outstanding. */
    synchronized boolean hasAttachments() {
        return this.inDoubt != null || !this.attached.isEmpty();
    }

    /** Return whether all checkpoints are stored and no write is in flight. */
    synchronized boolean isClean() {
        return this.newest == null && !this.writing && this.failures == 0;
    }

}
