package io.processhub.internal.execution.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;

import io.processhub.ChildStateException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the reads of a state that have outlived their unit, so that a write that may
 * be based on an outdated one fails.
 * <p>
 * A thread is checked against its own last read. A thread of the application may also
 * continue any call whose result is incomplete. The hub cannot tell which one, so that
 * thread's reads count for all of those calls, and its writes are checked against all of
 * them. Thread-safe.
 */
final class OpenReads {

    /** The number of values per incomplete call that are checked for changes in place. */
    private static final int MAX_VALUES = 32;

    private final TransactionalState state;

    @SuppressWarnings("ThreadLocalUsage") // A thread may read the states of several
                                          // children.
    private final ThreadLocal<@Nullable Read> lastRead = new ThreadLocal<>();

    /** Has weak keys, because the application may drop a future without completing it. */
    private @Nullable Map<AsyncResult, Call> incomplete;

    /**
     * What a unit has seen.
     *
     * @param snapshot the serialized value, or {@code null} if changes to it need no
     * check
     */
    record Read(long revision, @Nullable Object value, byte @Nullable [] snapshot) {
    }

    /** What other threads have done while a call was incomplete. */
    static final class Call {

        boolean changed;

        final List<Read> values = new ArrayList<>(1);

        private long oldestRead = Long.MAX_VALUE;

        /**
         * The thread that has made all changes since that read, while no other call was
         * incomplete.
         */
        private @Nullable Thread onlyWriter;

        private long written;

        void add(Read read) {
            this.oldestRead = Math.min(this.oldestRead, read.revision());
            if (read.snapshot() != null && this.values.size() < MAX_VALUES) {
                this.values.add(read);
            }
        }

        boolean knows(long revision) {
            return this.oldestRead >= revision || this.onlyWriter == Thread.currentThread() && this.written == revision;
        }

    }

    OpenReads(TransactionalState state) {
        this.state = state;
    }

    /** Record that a call may continue on other threads. */
    synchronized void open(AsyncResult result, @Nullable Read read) {
        this.incomplete = Objects.requireNonNullElseGet(this.incomplete, WeakHashMap::new);
        Optional.ofNullable(read).ifPresent(this.incomplete.computeIfAbsent(result, (_) -> new Call())::add);
    }

    synchronized @Nullable Call close(AsyncResult result) {
        return (this.incomplete != null) ? this.incomplete.remove(result) : null;
    }

    private Collection<Call> continuedHere() {
        return (this.incomplete == null || CurrentWork.isMainThreadOf(this.state)) ? List.of()
                : this.incomplete.values();
    }

    /** An incomplete call checks its own values, and fails instead of a later one. */
    synchronized void requireUnmodified() {
        Read last = this.lastRead.get();
        if (last != null && continuedHere().isEmpty() && isModified(last)) {
            this.lastRead.set(new Read(last.revision(), null, null));
            throw new ChildStateException(this.state.key(),
                    "the value was changed in place outside a call or transaction, which is not stored. Use State.update.",
                    null);
        }
    }

    /**
     * Record the end of a unit outside a call.
     * @param before the revision that the unit found
     * @param hasRead {@code false} if it only wrote
     */
    synchronized void ended(long before, Read after, boolean hasRead) {
        Read last = this.lastRead.get();
        this.lastRead.set((hasRead || last != null) ? after : null);
        for (Call call : continuedHere()) {
            if (before != after.revision() && continuedHere().size() == 1 && call.knows(before)) {
                call.onlyWriter = Thread.currentThread();
                call.written = after.revision();
            }
            call.changed |= before != after.revision();
            if (hasRead) {
                call.add(after);
            }
        }
    }

    /**
     * Return whether the current thread may replace a revision in a unit that has not
     * read it.
     */
    synchronized boolean mayReplace(long revision) {
        Read last = this.lastRead.get();
        if (last == null && continuedHere().isEmpty() && !CurrentWork.isMainThreadOf(this.state)) {
            throw new ChildStateException(this.state.key(),
                    "cannot be replaced on a thread that has not read it, because the new value may be based on an outdated one. Use State.update, or give the client a proxy from ChildContext.self.",
                    null);
        }
        // A value that was changed in place is presumably what the thread is now writing.
        continuedHere().forEach((call) -> call.values.removeIf(this::isModified));
        this.lastRead.set((last != null) ? new Read(last.revision(), null, null) : null);
        return (last == null || last.revision() == revision)
                && continuedHere().stream().allMatch((call) -> call.knows(revision));
    }

    boolean isModified(Read read) {
        try {
            return read.value() != null && read.snapshot() != null
                    && !Arrays.equals(read.snapshot(), this.state.snapshot(read.value()));
        }
        catch (ChildStateException ex) {
            return true;
        }
    }

}
