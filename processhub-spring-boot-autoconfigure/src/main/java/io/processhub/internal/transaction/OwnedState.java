package io.processhub.internal.transaction;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.processhub.ChildKey;
import io.processhub.State;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.StateCodec;
import org.jspecify.annotations.Nullable;

/**
 * The {@link State} of one instance of a child. Each {@link UnitOfWork} gets its own
 * {@link WorkingCopy}, and holds this state's lock from its first access to its end.
 * Thread-safe.
 */
final class OwnedState implements State<Object> {

    private final ChildState child;

    private final ConfirmedWrites writes;

    private final Type type;

    private final StateCodec codec;

    private final Duration timeout;

    private final Semaphore lock = new Semaphore(1, true);

    /** The revision that a thread last saw outside a call. */
    private final ThreadLocal<@Nullable Long> seen = new ThreadLocal<>();

    OwnedState(ChildState child, ConfirmedWrites writes, Type type, Checkpoints checkpoints) {
        this.child = child;
        this.writes = writes;
        this.type = type;
        this.codec = checkpoints.bytes();
        this.timeout = checkpoints.entities().saveTimeout();
    }

    ChildKey key() {
        return this.child.key();
    }

    ConfirmedWrites writes() {
        return this.writes;
    }

    ThreadLocal<@Nullable Long> seen() {
        return this.seen;
    }

    Object decode(byte[] bytes) {
        return this.codec.read(key(), bytes, this.type, true);
    }

    byte[] encode(Object value) {
        return this.codec.write(key(), value, this.type);
    }

    /** Serialize a value only for a comparison. */
    byte[] snapshot(Object value) {
        return this.codec.writeUnverified(key(), value, this.type);
    }

    /**
     * Wait for the lock. A stop must not fail the write that is in progress, so an
     * earlier interrupt is deferred.
     */
    boolean tryLock() {
        boolean interrupted = Thread.interrupted();
        try {
            return this.lock.tryAcquire(this.timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (InterruptedException ex) {
            interrupted = true;
            return false;
        }
        finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void unlock() {
        this.lock.release();
    }

    boolean isLocked() {
        return this.lock.availablePermits() == 0;
    }

    private <T extends @Nullable Object> T use(Function<WorkingCopy, T> action) {
        return UnitOfWork.within(this.child, (unit) -> action.apply(unit.copy()));
    }

    @Override
    public boolean isPresent() {
        return use((copy) -> copy.value() != null);
    }

    @Override
    public Object get() {
        return use((copy) -> Optional.ofNullable(copy.value())).orElseThrow(() -> new NoSuchElementException(
                "Child '" + key() + "' has no state. Use orElse to supply an initial value."));
    }

    @Override
    public Object orElse(Object initial) {
        return use((copy) -> copy.orElse(initial));
    }

    @Override
    public void set(Object value) {
        Objects.requireNonNull(value, "The state cannot be null. Use clear() to remove it.");
        use((copy) -> {
            copy.set(value);
            return true;
        });
    }

    @Override
    public Object update(Object initial, UnaryOperator<Object> change) {
        return use((copy) -> {
            Object next = change.apply(copy.orElse(initial));
            set(next);
            return next;
        });
    }

    @Override
    public void clear() {
        use((copy) -> {
            copy.set(null);
            return true;
        });
    }

}
