package io.processhub.internal.execution.mailbox;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.support.size.LazyCollections;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The queue of pending calls to one child. It is bounded in count and size so that a
 * blocked child cannot exhaust the heap. Not thread-safe; guarded by the
 * {@link ChildMailbox}.
 */
final class CallQueue {

    static final int MAX_CALLS = 10_000;

    /** Shared by all empty queues, and never changed. */
    private static final Deque<Entry> NONE = new ArrayDeque<>(0);

    private final ExecutionMonitor monitor;

    private Deque<Entry> entries = NONE;

    /** The IDs of the entries. Each waiting child probes, so a probe must not search. */
    private Set<String> ids = Collections.emptySet();

    private long bytes;

    private int callbacks;

    /**
     * The {@link Time#nanos()} at which the queue is next scanned for expired calls.
     */
    private long earliestDeadline;

    CallQueue(ExecutionMonitor monitor) {
        this.monitor = monitor;
    }

    private record Entry(MailboxWork call, @Nullable String id, long bytes) {
    }

    /**
     * Add a call to the queue.
     * @return the reason for rejecting the call, or {@code null} if it was added
     */
    @Nullable String offer(MailboxWork call) {
        dropExpired();
        if (this.entries.size() >= MAX_CALLS) {
            return "The call was rejected and not executed: " + MAX_CALLS
                    + " calls already wait for this child. Retry later.";
        }
        long size = call.size();
        String rejection = reserve(size);
        if (rejection == null) {
            if (this.entries.isEmpty() || call.deadline() - this.earliestDeadline < 0) {
                this.earliestDeadline = call.deadline();
            }
            this.entries = isEmpty() ? new ArrayDeque<>(2) : this.entries;
            String id = call.id();
            this.ids = (id != null) ? LazyCollections.with(this.ids, id) : this.ids;
            this.entries.add(new Entry(call, id, size));
            this.callbacks += (call instanceof Callback) ? 1 : 0;
        }
        return rejection;
    }

    /** Add a callback whatever the limits, because its client waits instead. */
    void addLast(Callback callback) {
        this.entries = isEmpty() ? new ArrayDeque<>(2) : this.entries;
        this.entries.add(new Entry(callback, null, 0));
        this.callbacks++;
    }

    /** Add a message ahead of all calls, whatever the limits. */
    void addFirst(MessageAttempt call) {
        long size = call.size();
        count(size);
        this.entries = isEmpty() ? new ArrayDeque<>(2) : this.entries;
        this.entries.addFirst(new Entry(call, null, size));
    }

    /**
     * Count the given number of bytes against the queue size limits.
     * @return the reason for rejecting the call, or {@code null} if the bytes fit
     */
    @Nullable String reserve(long size) {
        // Always accept one call per child. Otherwise, a blocked child that has used up
        // the member-wide limit would cause the calls to all other children to be
        // rejected.
        if (this.bytes > 0) {
            ExecutionSettings limits = this.monitor.settings();
            if (this.bytes + size > limits.maxQueuedBytesPerChild()) {
                return rejection("this child", this.bytes, "max-queued-size-per-child");
            }
            long total = this.monitor.queuedBytes().get();
            if (total + size > limits.maxQueuedBytes()) {
                return rejection("the children on its member", total, "max-queued-size");
            }
        }
        count(size);
        return null;
    }

    private static String rejection(String target, long bytes, String property) {
        return "The call was rejected and not executed: " + bytes + " bytes of calls already wait for " + target
                + " (processhub.calls." + property + "). Retry later.";
    }

    void count(long change) {
        this.bytes += change;
        this.monitor.queuedBytes().addAndGet(change);
    }

    /** Return the oldest call that has not expired, or {@code null}. */
    @Nullable MailboxWork peek() {
        while (!isEmpty()) {
            MailboxWork call = this.entries.element().call();
            if (!call.isExpired()) {
                return call;
            }
            removeFirst();
        }
        this.entries = NONE;
        return null;
    }

    @Nullable MailboxWork firstCallback() {
        return (this.callbacks == 0) ? null
                : this.entries.stream().map(Entry::call).filter(Callback.class::isInstance).findFirst().orElse(null);
    }

    void remove(MailboxWork call) {
        for (Iterator<Entry> iterator = this.entries.iterator(); iterator.hasNext();) {
            Entry entry = iterator.next();
            if (entry.call() == call) {
                iterator.remove();
                release(entry);
                return;
            }
        }
    }

    void removeFirst() {
        release(this.entries.remove());
    }

    private void release(Entry entry) {
        count(-entry.bytes());
        this.callbacks -= (entry.call() instanceof Callback) ? 1 : 0;
        String id = entry.id();
        this.ids = (id != null) ? LazyCollections.without(this.ids, id) : this.ids;
    }

    /** Drop expired calls. Their callers have timed out and expect no response. */
    void dropExpired() {
        if (!this.entries.isEmpty() && Time.hasPassed(this.earliestDeadline)) {
            remove(MailboxWork::isExpired);
            // Wait 10 ms before the next scan, so that not every call triggers one.
            this.earliestDeadline = Time.nanos() + 10_000_000;
        }
    }

    List<MailboxWork> remove(Predicate<MailboxWork> condition) {
        List<MailboxWork> removed = new ArrayList<>();
        for (int left = this.entries.size(); left > 0; left--) {
            Entry entry = this.entries.remove();
            if (condition.test(entry.call())) {
                removed.add(entry.call());
                release(entry);
            }
            else {
                this.entries.add(entry);
            }
        }
        return removed;
    }

    boolean contains(String id) {
        return this.ids.contains(id);
    }

    int size() {
        return this.entries.size();
    }

    boolean isEmpty() {
        return this.entries.isEmpty();
    }

}
