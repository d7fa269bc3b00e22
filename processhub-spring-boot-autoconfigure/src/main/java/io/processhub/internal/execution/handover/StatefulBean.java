package io.processhub.internal.execution.handover;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.storage.state.StateOwner;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Converts the state of a {@link Handover} bean to and from bytes. Also applies a timeout
 * to the bean's callbacks during a move. This class is as thread-safe as the bean.
 */
public final class StatefulBean {

    private static final Logger log = EscapingLogger.of(StatefulBean.class);

    private final ChildKey key;

    private final Handover<Object> bean;

    private final HandoverType type;

    private final StateCodec bytes;

    private final Duration limit;

    private final StateOwner owner;

    /** The last written state, if the restored one had fields of another release. */
    private volatile byte @Nullable [] withUnknownFields;

    /**
     * Create an adapter for a bean whose state has not been restored yet.
     * @param limit the timeout for each callback
     */
    @SuppressWarnings("unchecked")
    StatefulBean(ChildKey key, ChildTypes.Instance built, StateCodec bytes, Duration limit, StateOwner owner) {
        this.owner = owner;
        this.key = key;
        this.bean = (Handover<Object>) built.bean();
        this.type = HandoverType.of(built.type());
        this.bytes = bytes;
        this.limit = limit;
    }

    /**
     * Import a serialized state into the bean.
     * @return the state as this version serializes it, or {@code null} if it is
     * unreadable and the bean chose to start without it
     * @throws ChildStateException if the state is unreadable and the bean requires it
     */
    byte @Nullable [] restore(byte[] newest) {
        Object state = read(newest);
        if (state == null) {
            return null;
        }
        byte[] normalized = snapshot(() -> state);
        this.bean.importState(state);
        return (normalized != null) ? normalized : newest;
    }

    /**
     * Serialize the bean's state for a comparison; return null if it has none or that
     * fails.
     */
    byte @Nullable [] snapshot() {
        return snapshot(this.bean::exportState);
    }

    private byte @Nullable [] snapshot(Supplier<Object> state) {
        try {
            return Optional.ofNullable(state.get())
                .map((value) -> keepUnknownFields(this.bytes.writeUnverified(this.key, value, this.type.state())))
                .orElse(null);
        }
        catch (RuntimeException ex) {
            log.debug("Failed to take a snapshot of the state of child {}.", this.key, ex);
            return null;
        }
    }

    /**
     * Import an earlier snapshot, and return whether the bean then has exactly that
     * state.
     */
    boolean revertTo(byte[] snapshot) {
        try {
            this.bean.importState(this.bytes.read(this.key, snapshot, this.type.state()));
            return Arrays.equals(snapshot(), snapshot);
        }
        catch (RuntimeException ex) {
            log.debug("Failed to revert the state of child {}.", this.key, ex);
            return false;
        }
    }

    /** Return whether a snapshot can be deserialized. */
    boolean isReadable(byte[] snapshot) {
        try {
            this.bytes.read(this.key, snapshot, this.type.state());
            return true;
        }
        catch (ChildStateException ex) {
            return false;
        }
    }

    /**
     * Deserialize a state, returning {@code null} if the bean chooses to start without
     * it.
     */
    private @Nullable Object read(byte[] newest) {
        try {
            return this.bytes.readKeeping(this.key, newest, this.type.state(), () -> this.withUnknownFields = newest);
        }
        catch (ChildStateException ex) {
            if (!this.bean.beginsWithout(ex)) {
                throw new ChildStateException(this.key, "the checkpoint cannot be read as "
                        + this.type.state().getTypeName() + ": "
                        + FailureText.of((ex.getCause() != null) ? ex.getCause() : ex)
                        + ". The checkpoint is retained. Deploy a version that can read it. To discard it, override "
                        + "beginsWithout() to return true, or " + (ChildTraits.of(this.key).stateOutlivesRecord()
                                ? "call deleteEntity" : "stop the child and start it again"),
                        ex);
            }
            log.warn("Child {} is starting without its unreadable checkpoint because beginsWithout returned true: {}",
                    this.key, ex.getMessage());
            return null;
        }
    }

    /**
     * Serialize a state of the bean.
     * @throws ChildStateException if the state cannot be saved
     */
    byte[] write(@Nullable Object state) {
        byte[] written = keepUnknownFields(this.bytes.write(this.key, state, this.type.state()));
        if (this.withUnknownFields != null) {
            this.withUnknownFields = written;
        }
        return written;
    }

    private byte[] keepUnknownFields(byte[] next) {
        byte[] stored = this.withUnknownFields;
        return (stored != null) ? this.bytes.keepUnknownFields(this.key, stored, next, this.type.state()) : next;
    }

    /** Warm up the serializer, which is slow for the first state of a type. */
    public void prepare() {
        this.bytes.prepare(this.type.state());
    }

    public boolean isPrepared() {
        return this.bytes.isPrepared(this.type.state());
    }

    /** Return whether the bean overrides {@link Handover#readyToMove()}. */
    public boolean checksReadiness() {
        return this.type.checksReadiness();
    }

    /** Return whether the bean overrides {@link Handover#merge}. */
    boolean merges() {
        return this.type.merges();
    }

    /**
     * Check whether the bean is ready to move. An exception or timeout counts as not
     * ready.
     * @return the reason why the child cannot move, or {@code null} if it can
     */
    public @Nullable String notReadyReason() throws InterruptedException {
        try {
            return (!checksReadiness() || callWithTimeout("readyToMove", this.bean::readyToMove)) ? null
                    : "it is not ready to move";
        }
        catch (ChildStateException ex) {
            return ex.getMessage();
        }
    }

    /**
     * Export and serialize the bean's current state.
     * @throws ChildStateException if the export fails or times out
     */
    byte[] export() throws InterruptedException {
        return callWithTimeout("exportState", () -> write(this.bean.exportState()));
    }

    /** Export the state on the current thread; return null if the bean has none. */
    byte @Nullable [] exportIfAny() {
        Optional<Object> state = Optional.ofNullable(this.bean.exportState());
        return state.map(this::write).orElse(null);
    }

    /** Merge another state into the bean's state, and return the result. */
    Object merge(byte[] theirs) {
        Object other = this.bytes.readKeeping(this.key, theirs, this.type.state(), () -> {
        });
        Object merged = this.bean.merge(this.bean.exportState(), other);
        this.bean.importState(merged);
        return merged;
    }

    /**
     * Run application code on a separate thread with a timeout, because it may never
     * return.
     */
    @SuppressWarnings("ThreadPriorityCheck")
    private <T> T callWithTimeout(String what, Supplier<T> call) throws InterruptedException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Thread thread = Threads.virtual(LogText.inLine(this.key) + "/" + what).start(this.owner.delegate(() -> {
            try {
                answer.complete(call.get());
            }
            catch (Throwable ex) {
                answer.completeExceptionally(ex);
            }
        }));
        // Yield first, because the task usually completes meanwhile. The timed wait below
        // then returns at once, instead of waking a timer thread twice.
        Thread.yield();
        try {
            return answer.get(this.limit.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            throw problem(what + " did not return within " + this.limit.toMillis() + " ms", ex);
        }
        catch (ExecutionException ex) {
            Throwable cause = (ex.getCause() != null) ? ex.getCause() : ex;
            throw (cause instanceof ChildStateException known) ? known
                    : problem(what + " failed: " + FailureText.withRoot(cause), cause);
        }
        finally {
            thread.interrupt();
        }
    }

    private ChildStateException problem(String text, Throwable cause) {
        return new ChildStateException(this.key, text, cause);
    }

}
