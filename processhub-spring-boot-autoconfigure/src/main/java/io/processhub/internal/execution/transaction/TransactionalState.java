package io.processhub.internal.execution.transaction;

import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.processhub.ChildStateException;
import io.processhub.State;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.store.TransactionalStore;
import org.jspecify.annotations.Nullable;

/**
 * The {@link State} of one instance of a child. Each {@link UnitOfWork} gets its own
 * {@link WorkingCopy}, and holds this state's lock from its first access to its end.
 * Thread-safe.
 */
public final class TransactionalState extends StateBinding implements State<Object> {

    private final ChildState stored;

    private final Type type;

    private final Semaphore lock = new Semaphore(1, true);

    private @Nullable OpenReads reads;

    /** Whether a stored value has had fields that only another release has. */
    private volatile boolean hasUnknownFields;

    /** The last bytes whose unknown fields a write has shown can be kept. */
    private volatile byte @Nullable [] verified;

    public TransactionalState(Child child, ChildState stored, Type type) {
        super(child);
        this.stored = stored;
        this.type = type;
    }

    /** Fail the start, rather than each call, if the state is unreadable. */
    public void requireReadable() {
        Optional.ofNullable(this.stored.<byte @Nullable []>read(StateJournal::state)).ifPresent(this::decode);
    }

    @Override
    public ChildState state() {
        return this.stored;
    }

    synchronized OpenReads reads() {
        this.reads = Objects.requireNonNullElseGet(this.reads, () -> new OpenReads(this));
        return this.reads;
    }

    synchronized OpenReads.@Nullable Call closeReads(AsyncResult result) {
        return (this.reads != null) ? this.reads.close(result) : null;
    }

    @Override
    public void requireNoChangeInPlace() {
        reads().requireUnmodified();
    }

    long revision() {
        return this.stored.read(StateJournal::revision);
    }

    Object decode(byte[] bytes) {
        StateCodec codec = child().checkpoints().bytes();
        return Arrays.equals(bytes, this.verified) ? codec.read(key(), bytes, this.type)
                : codec.readKeeping(key(), bytes, this.type, () -> this.hasUnknownFields = true);
    }

    /**
     * Return what to store in place of the current bytes, given the encoded value.
     * @param origin the bytes that an earlier change of the same unit has replaced. All
     * changes count as one write, because one may add an object that another has removed.
     */
    byte[] keepUnknownFields(byte @Nullable [] origin, byte @Nullable [] current, byte[] next) {
        if (current == null) {
            return next;
        }
        byte[] whole = child().checkpoints()
            .bytes()
            .keepUnknownFields(key(), (origin != null) ? origin : current, next, this.type);
        this.verified = whole;
        return whole;
    }

    boolean hasUnknownFields() {
        return this.hasUnknownFields;
    }

    byte[] encode(Object value) {
        return child().checkpoints().bytes().write(key(), value, this.type);
    }

    /** Serialize a value only for a comparison. */
    byte[] snapshot(Object value) {
        return child().checkpoints().bytes().writeUnverified(key(), value, this.type);
    }

    /**
     * Wait for the lock. A stop must not fail the write that is in progress, so an
     * earlier interrupt is deferred.
     */
    boolean tryLock() {
        boolean interrupted = Thread.interrupted();
        try {
            Duration timeout = child().checkpoints().entities().saveTimeout();
            return this.lock.tryAcquire(0, TimeUnit.NANOSECONDS) || this.lock
                .tryAcquire(SpringTransactions.limitToTransaction(timeout).toNanos(), TimeUnit.NANOSECONDS);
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

    @Override
    public boolean isLocked() {
        return this.lock.availablePermits() == 0;
    }

    @Override
    @Nullable String transactionObstacle() {
        return (row() != null) ? null : "the state is not stored in the application's database. "
                + TransactionalStore.SETUP + ". Also keep the type durable, or make the change outside the transaction";
    }

    @Override
    public boolean awaitEarlierCommits() {
        try {
            this.stored.confirm();
            return !isAbandoned();
        }
        catch (ChildStateException ex) {
            return false;
        }
    }

    @Override
    public void setAlarm(@Nullable Instant time) {
        CurrentWork.within(this, (unit) -> {
            unit.lock();
            unit.transaction().setAlarm(time);
            return true;
        });
    }

    private <T extends @Nullable Object> T use(Function<WorkingCopy, T> action) {
        if (isAbandoned()) {
            throw new ChildStateException(key(), "is unavailable, because this instance is being replaced", null);
        }
        return CurrentWork.within(this, (unit) -> action.apply(unit.copy()));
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
        use((copy) -> copy.set(value));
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
        use((copy) -> copy.set(null));
    }

}
