package io.processhub.internal.child;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.LogText;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.HandoverType;
import io.processhub.internal.state.StateBytes;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A bean that has state, and its state as bytes. What it is asked for a move it has to
 * answer in time. Safe for many threads as far as the bean is.
 */
final class StatefulBean {

    private static final Logger log = EscapingLogger.of(StatefulBean.class);

    private final ChildKey key;

    private final Handover<Object> bean;

    private final HandoverType type;

    private final StateBytes bytes;

    private final Duration limit;

    /**
     * Bean without a state yet.
     * @param limit longest time that it may take for an answer
     */
    @SuppressWarnings("unchecked")
    StatefulBean(ChildKey key, Handover<?> bean, ChildTypes.Instance built, StateBytes bytes, Duration limit) {
        this.key = key;
        this.bean = (Handover<Object>) bean;
        this.type = HandoverType.of(built.type());
        this.bytes = bytes;
        this.limit = limit;
    }

    /**
     * Gives the bean a state; answers whether it took it, and does not begin without.
     * @throws ChildStateException if it cannot be read
     */
    boolean restore(byte[] newest) {
        Object state = read(newest);
        if (state != null) {
            this.bean.importState(state);
        }
        return state != null;
    }

    /** Null if the child wants to begin without it. */
    private @Nullable Object read(byte[] newest) {
        try {
            return this.bytes.read(this.key, newest, this.type.state());
        }
        catch (ChildStateException ex) {
            if (!this.bean.beginsWithout(ex)) {
                throw new ChildStateException(this.key,
                        "it cannot be read as " + this.type.state().getTypeName() + ": "
                                + FailureText.of((ex.getCause() != null) ? ex.getCause() : ex)
                                + "; it stays as it is until the child's class can read it or says that it begins"
                                + " without it, or the child is stopped and started anew",
                        ex);
            }
            log.warn("child {} begins without the state that is kept, as its class wants it to: {}", this.key,
                    ex.getMessage());
            return null;
        }
    }

    /**
     * The bytes of one of its states.
     * @throws ChildStateException if it cannot be kept
     */
    byte[] write(@Nullable Object state) {
        return this.bytes.write(this.key, state, this.type.state());
    }

    /** Does beforehand what takes long for the first state of its type. */
    void prepare() {
        this.bytes.prepare(this.type.state());
    }

    boolean isPrepared() {
        return this.bytes.isPrepared(this.type.state());
    }

    /** Whether it wants to be asked before it moves. */
    boolean consents() {
        return this.type.consents();
    }

    /** Whether it says how to unite two states. */
    boolean merges() {
        return this.type.merges();
    }

    /**
     * Asks whether it agrees to move. What fails or is late does not agree.
     * @return why not, null if it does
     */
    @Nullable String objection() throws InterruptedException {
        try {
            return inTime("readyToMove", this.bean::readyToMove) ? null : "it is not ready to move";
        }
        catch (ChildStateException ex) {
            return ex.getMessage();
        }
    }

    /**
     * The state that it has now.
     * @throws ChildStateException if it fails or is late
     */
    byte[] export() throws InterruptedException {
        return inTime("exportState", () -> write(this.bean.exportState()));
    }

    /** Unites its state with another one, and answers the result. */
    Object merge(byte[] theirs) {
        Object other = this.bytes.read(this.key, theirs, this.type.state());
        Object merged = this.bean.merge(this.bean.exportState(), other);
        this.bean.importState(merged);
        return merged;
    }

    /** Code of the application, which may fail or take for ever. */
    @SuppressWarnings("ThreadPriorityCheck")
    private <T> T inTime(String what, Supplier<T> call) throws InterruptedException {
        CompletableFuture<T> answer = new CompletableFuture<>();
        ChildThread waiting = ChildThread.current();
        Thread thread = Threads.virtual(LogText.inLine(this.key) + "/" + what).start(() -> {
            try {
                if (waiting != null) {
                    waiting.enter();
                }
                answer.complete(call.get());
            }
            catch (Throwable ex) {
                answer.completeExceptionally(ex);
            }
        });
        // mostly done by then; a thread that waits for a time wakes a timer twice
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
