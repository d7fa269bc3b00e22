package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Backoff;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

/**
 * The messages from one sender to an entity that were due when that sender requested the
 * entity's deletion. Any of them would activate the entity again. Nothing reports a
 * delivery, so this class polls.
 */
public final class DueMessages {

    private static final Backoff POLLS = new Backoff(Duration.ofMillis(10), 1.5, Duration.ofMillis(500));

    private final MessageStore store;

    private final String sender;

    private final ChildKey entity;

    private final long now;

    DueMessages(MessageStore store, String sender, ChildKey entity, long now) {
        this.store = store;
        this.sender = sender;
        this.entity = entity;
        this.now = now;
    }

    /**
     * Return a future that completes when none of the messages remains. It fails after
     * the timeout, or if the database is unavailable.
     */
    public CompletableFuture<Void> handled(Duration timeout) {
        long end = Time.after(timeout);
        return CompletableFuture.runAsync(() -> await(end, timeout), Threads.virtual("processhub-order")::start);
    }

    private void await(long end, Duration timeout) {
        int polls = 0;
        for (String id = findAny(); id != null; id = findAny()) {
            if (Time.hasPassed(end)) {
                // A ChildCallException would report that the caller's request can be
                // repeated, although it has committed this message.
                throw new ProcessHubException(
                        "Entity '" + this.entity + "' was not deleted, because the caller's earlier message " + id
                                + " to it has not been handled within " + timeout.toMillis()
                                + " ms. Check whether it is paused, retry later, or cancel or discard it.");
            }
            LockSupport.parkNanos(POLLS.delay(++polls).toNanos());
        }
    }

    private @Nullable String findAny() {
        try {
            return this.store.findFrom(this.sender, this.entity, this.now);
        }
        catch (NotStoredException ex) {
            throw new ChildCallException(this.entity, ChildCallException.Reason.OVERLOADED, "child '" + this.entity
                    + "': the entity was not deleted, because its messages could not be read: " + ex.getMessage(), null,
                    true, false);
        }
    }

}
