package io.processhub.internal.state;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.processhub.internal.runtime.LogText;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.StateStore;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;

/**
 * The states that the incarnations of a child under one claim have kept: the newest one
 * that is not written yet, and one thread that writes it while there is one; none for a
 * state that somebody waits for, unless it has to be tried again. Safe for many threads.
 */
public final class CheckpointLane {

    /** After an attempt without a good answer. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final StateClaim claim;

    private final Checkpoints all;

    private final WritePermit permit;

    private volatile BooleanSupplier allowed = () -> false;

    private volatile LongConsumer whenRefused = (epoch) -> {
    };

    private byte @Nullable [] newest;

    private byte @Nullable [] written;

    private long writtenVersion;

    /** The greatest that was ever sent. */
    private long version;

    private boolean writing;

    /** Something was sent that may be carried out later. */
    private boolean uncertain;

    private boolean refused;

    private boolean closed;

    private long leftAt;

    CheckpointLane(StateClaim claim, Checkpoints all) {
        this.claim = claim;
        this.all = all;
        this.permit = new WritePermit(all.permits());
    }

    StateClaim claim() {
        return this.claim;
    }

    /**
     * An incarnation begins.
     * @param version of what is in the store
     * @param allowed whether it may write; may wait for a moment
     * @param whenRefused called once if a later claim has the child, with its epoch
     * @return what an earlier incarnation has kept that is newer than that, written by
     * now or not; null if nothing
     */
    public synchronized byte @Nullable [] begin(long version, BooleanSupplier allowed, LongConsumer whenRefused) {
        this.allowed = allowed;
        this.whenRefused = whenRefused;
        this.version = Math.max(this.version, version);
        this.closed = false;
        go();
        return (this.newest == null && this.writtenVersion > version) ? this.written : this.newest;
    }

    /** Takes a state that replaces what is not written yet. */
    public synchronized void put(byte[] state) {
        this.newest = state;
        this.all.taken();
        go();
    }

    private void go() {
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
            pause();
            while (goesOn()) {
                write();
                pause();
            }
            done = true;
        }
        catch (InterruptedException ex) {
            // nobody does that; whoever waits has a limit
            Thread.currentThread().interrupt();
        }
        finally {
            if (!done) {
                stopWriting();
            }
        }
    }

    /** Another thread may begin with the next state. */
    private synchronized void stopWriting() {
        this.writing = false;
        notifyAll();
    }

    private void write() throws InterruptedException {
        boolean permitted = this.permit.acquire();
        try {
            attempt();
        }
        finally {
            if (permitted) {
                this.permit.release();
            }
        }
    }

    private boolean goesOn() {
        BooleanSupplier asked;
        Boolean goesOn;
        do {
            asked = this.allowed;
            goesOn = goesOn(asked, asked.getAsBoolean());
        }
        while (goesOn == null);
        return goesOn;
    }

    /** Null if the next incarnation has to be asked. */
    private synchronized @Nullable Boolean goesOn(BooleanSupplier asked, boolean may) {
        if (!may && asked != this.allowed) {
            return null;
        }
        boolean due = may && this.newest != null && !this.closed;
        if (!due) {
            stopWriting();
        }
        return due;
    }

    /** Writes whatever is the newest by now. */
    private void attempt() throws InterruptedException {
        try {
            send().toCompletableFuture().get();
        }
        catch (ExecutionException ex) {
            throw new IllegalStateException(ex.getCause());
        }
    }

    private CompletionStage<?> send() {
        byte[] state;
        long attempt;
        synchronized (this) {
            state = Objects.requireNonNull(this.newest);
            attempt = ++this.version;
        }
        return this.all.save(this.claim, attempt, state).thenAccept((stamp) -> answered(stamp, attempt, state));
    }

    private void answered(StateStore.@Nullable Stamp stamp, long attempt, byte[] state) {
        if (settle(stamp, attempt, state) && stamp != null) {
            this.all.refused();
            this.whenRefused.accept(stamp.epoch());
        }
    }

    /** Answers whether the claim is refused from now on. */
    private synchronized boolean settle(StateStore.@Nullable Stamp stamp, long attempt, byte[] state) {
        if (stamp == null) {
            this.uncertain = true;
        }
        else if (stamp.epoch() == this.claim.epoch() && stamp.version() == attempt) {
            this.uncertain = false;
            this.written = state;
            this.writtenVersion = attempt;
            this.newest = (this.newest == state) ? null : this.newest;
            this.all.written();
        }
        else if (stamp.epoch() == this.claim.epoch() && stamp.version() > attempt) {
            this.version = stamp.version();
        }
        else {
            this.refused = true;
            this.newest = null;
        }
        notifyAll();
        return this.refused;
    }

    private synchronized void pause() throws InterruptedException {
        await(() -> !this.uncertain || this.closed, PAUSE);
    }

    /**
     * Writes a state, and waits until it is written; answers whether it is.
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean putAndAwait(byte[] state, Duration longest) throws InterruptedException {
        long begin = System.nanoTime();
        if (this.allowed.getAsBoolean() && putIfIdle(state)) {
            // what is waited for needs no thread, unless it has to be tried again
            awaitAnswer(send().handle((done, failure) -> {
                sent();
                return true;
            }), longest);
        }
        else {
            put(state);
        }
        return awaitWritten(state, longest.minusNanos(System.nanoTime() - begin));
    }

    /** A future wakes a virtual thread itself, a monitor has another thread do it. */
    private static void awaitAnswer(CompletionStage<?> answer, Duration longest) throws InterruptedException {
        try {
            answer.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (ExecutionException | TimeoutException ex) {
            // what is written by now is found out next
        }
    }

    private synchronized boolean putIfIdle(byte[] state) {
        if (this.writing || this.refused || this.closed || this.uncertain) {
            return false;
        }
        this.newest = state;
        this.all.taken();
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

    private synchronized boolean awaitWritten(byte[] state, Duration longest) throws InterruptedException {
        awaitUrgently(() -> this.written == state || !this.writing, longest);
        return this.written == state;
    }

    /**
     * Ends writing, as soon as nothing is left to be written; answers whether nothing is.
     * An interrupt does not cut that short: it would cost the last state.
     */
    public synchronized boolean flush(Duration longest) {
        long end = System.nanoTime() + longest.toNanos();
        boolean interrupted = false;
        while (this.writing && System.nanoTime() - end < 0) {
            try {
                awaitUrgently(() -> !this.writing, Duration.ofNanos(end - System.nanoTime()));
            }
            catch (InterruptedException ex) {
                interrupted = true;
            }
        }
        this.closed = true;
        notifyAll();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return this.newest == null;
    }

    private void awaitUrgently(BooleanSupplier condition, Duration longest) throws InterruptedException {
        this.permit.hurry();
        try {
            await(condition, longest);
        }
        finally {
            this.permit.relax();
        }
    }

    private void await(BooleanSupplier condition, Duration longest) throws InterruptedException {
        long end = System.nanoTime() + longest.toNanos();
        long left = longest.toNanos();
        while (!condition.getAsBoolean() && left > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
            left = end - System.nanoTime();
        }
    }

    /** Whether the store has all, and nothing is on its way. */
    synchronized boolean isClean() {
        return this.newest == null && !this.writing && !this.uncertain;
    }

    /** The incarnation has ended, at this time of {@link System#nanoTime()}. */
    synchronized void left(long nanos) {
        this.leftAt = nanos;
    }

    synchronized long leftAt() {
        return this.leftAt;
    }

}
