package io.processhub.internal.storage.store;

import java.time.Instant;
import java.util.Iterator;

/** Finds the due alarms of the entities in one store. Used by one thread. */
public interface AlarmIndex extends AutoCloseable {

    /**
     * Return the due alarms, oldest first if the store supports that. The iterator may
     * block to read more.
     */
    Iterator<DueAlarm> due(Instant now);

    @Override
    default void close() {
    }

}
