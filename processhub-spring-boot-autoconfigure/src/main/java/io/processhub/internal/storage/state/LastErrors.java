package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.CoalescingTasks;
import org.slf4j.Logger;

/**
 * Stores the latest error of each entity in the background, at a limited rate. Errors
 * beyond that are only logged.
 */
final class LastErrors {

    private static final Logger log = EscapingLogger.of(LastErrors.class);

    private static final int MAX_PER_SECOND = 100;

    private final Map<ChildKey, String> pending = new ConcurrentHashMap<>();

    private final CoalescingTasks<TransactionalStore> writer = new CoalescingTasks<>("processhub-errors", this::write,
            (_, failure) -> log.debug("Failed to store the last error of an entity.", failure));

    void record(TransactionalStore store, ChildKey key, String error) {
        if (this.pending.size() < MAX_PER_SECOND) {
            this.pending.put(key, error);
        }
        this.writer.request(store);
    }

    private void write(TransactionalStore store) {
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        Map.copyOf(this.pending).forEach((key, error) -> {
            this.pending.remove(key, error);
            store.catalog().recordError(key, error);
        });
    }

}
