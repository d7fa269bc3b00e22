package io.processhub.internal.storage.store;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ErasureSelector;
import org.jspecify.annotations.Nullable;

/**
 * Finds and removes the rows of one hub for an erasure. A change skips the rows that are
 * locked or have changed since they were read. Methods block, and are called
 * concurrently.
 */
public interface ErasureStore {

    /**
     * Return all selected messages and pauses that existed at one moment during this
     * call, or {@code null} if the messages exceed a page.
     * @param selected decides about the rows that may concern the selector, on any thread
     * and without blocking
     */
    @Nullable List<MessageRow> findInSnapshot(ErasureSelector selector, Predicate<MessageRow> selected);

    /** Return how long after its last write a child's transaction can still commit. */
    Duration commitTimeout();

    boolean enforcesCommitTimeout();

    /**
     * Delete the rows that have only a hash of a child's ID: the records of removals, the
     * requests for interrupts, and the positions of removed messages. No prefix selects a
     * hash, so this includes those of other children. Members need them only for some
     * seconds.
     * @param entities the entities whose records of removal to delete, whatever their age
     * @param others whether to delete the records of other children too
     * @param upTo the time after which other records and requests are kept
     */
    void deleteHashes(Set<ChildKey> entities, boolean others, long upTo);

    /**
     * Pass pages of messages and pauses to an action. They include all that concern a
     * selector and do not change meanwhile, and may include others. The action may run on
     * another thread.
     */
    void searchMessages(ErasureSelector selector, Consumer<List<MessageRow>> action);

    /**
     * Discard running messages as {@link MessageStore#discard} does, and return those
     * that were changed.
     */
    List<MessageRow> withdraw(List<MessageRow> rows);

    /** Delete rows, and return those that were deleted. */
    List<MessageRow> deleteMessages(List<MessageRow> rows);

    /** Remove the compensations from messages, and return those that were changed. */
    List<MessageRow> removeCompensations(List<MessageRow> rows);

    /**
     * Return the entity types that have rows, possibly also those of other hubs.
     * @param root the prefix of all entities, or that of {@link KeyOwners}
     */
    Set<String> findTypes(String root);

    /**
     * Return entities in the order of their keys, including empty ones. Depending on the
     * collation, some may lack the prefix.
     */
    List<EntityRow> readEntities(String prefix, @Nullable EntityRow after, int limit);

    /**
     * Return the row of an entity and its name among the {@link KeyOwners}, if they
     * exist.
     */
    List<EntityRow> findEntity(ChildKey key);

    /**
     * Delete entities and their idempotency keys, unless they have been activated since
     * they were read. No earlier instance can write afterward.
     * @param rows the rows of entities or {@link KeyOwners}
     * @return the deleted rows
     */
    List<ChildKey> deleteEntities(List<EntityRow> rows);

    /** Delete the idempotency keys of an entity, which can outlast its row. */
    void deleteKeys(ChildKey entity);

    /**
     * What identifies a row of the message table, and whom it concerns.
     *
     * @param dueAt when a message is due, or 0 if it has no delay
     * @param json the {@link StoredMessage#context() context} of a message, or the
     * content of a pause
     */
    record MessageRow(RowKind kind, long readyAt, long dueAt, long sequence, String slot, String id, String sender,
            String receiver, @Nullable String compensation, String json, String method, int attempts) {
    }

    /**
     * An entity, and the epoch of its last activation.
     *
     * @param empty whether the row has neither a state nor an alarm
     */
    record EntityRow(ChildKey key, long epoch, boolean empty) {
    }

}
