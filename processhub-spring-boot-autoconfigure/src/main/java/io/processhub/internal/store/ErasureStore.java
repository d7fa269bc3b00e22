package io.processhub.internal.store;

import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Finds and removes the rows of one hub for an erasure. A change skips the rows that are
 * locked or have changed since they were read. Methods block, and are called
 * concurrently.
 */
public interface ErasureStore {

    /** Return the rows of a section by their times, following one that was returned. */
    List<MessageRow> readMessages(Section section, @Nullable MessageRow after, int limit);

    /**
     * Discard pending messages as {@link MessageStore#discard} does, but retain their
     * group, so that a repeated erasure finds them.
     */
    void withdraw(List<MessageRow> rows);

    /** Delete rows, and return their number. */
    int deleteMessages(List<MessageRow> rows);

    /** Remove the compensations from messages, and return their number. */
    int removeCompensations(List<MessageRow> rows);

    /** Return the entity types that have rows, possibly also those of other hubs. */
    Set<String> findTypes();

    /**
     * Return entities in the order of their keys, including empty ones. Depending on the
     * collation, some may lack the prefix.
     */
    List<EntityRow> readEntities(String prefix, @Nullable EntityRow after, int limit);

    @Nullable EntityRow findEntity(ChildKey key);

    /**
     * Delete entities and their idempotency keys, unless they have been activated since
     * they were read. No earlier instance can write afterward.
     * @return the deleted entities
     */
    List<ChildKey> deleteEntities(List<EntityRow> rows);

    /** Delete the idempotency keys of an entity, which can outlast its row. */
    void deleteKeys(ChildKey entity);

    /** The queues of the message table. Their names are stored as hashes. */
    enum Section {

        PENDING, STARTED, DISCARDED, DEAD, COMPENSATED, PAUSE

    }

    /**
     * What identifies a row of the message table, and whom it concerns.
     *
     * @param json the {@link StoredMessage#context() context} of a message, or the
     * content of a pause
     */
    record MessageRow(Section section, long readyAt, long sequence, String slot, String id, String sender,
            String receiver, @Nullable String compensation, String json) {
    }

    /** An entity, and the epoch of its last activation. */
    record EntityRow(ChildKey key, long epoch) {
    }

}
