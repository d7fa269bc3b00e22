package io.processhub.internal.storage.store;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/** Lists the entities in a store. Methods block, and are called concurrently. */
public interface EntityCatalog {

    /** Return the entities that have content, in the order of their keys. */
    List<Listed> list(Range range);

    /** Return an entity, or {@code null} if nothing is stored for it. */
    @Nullable Listed find(ChildKey key);

    /**
     * Return entities that may not have been written since a time, possibly without their
     * content. The write time of an entity that has none may be set to the current time.
     */
    List<Listed> listForExpiry(Range range, long writtenBefore);

    /**
     * Return the types that pass a filter and have entities with content. A store in
     * memory searches only this member's share.
     */
    Set<String> findTypes(Predicate<String> filter);

    /** Store the latest error of an entity for operators, if this store supports that. */
    default void recordError(ChildKey key, String error) {
    }

    /** Return why this store's encoding cannot represent a text, if that is known. */
    default @Nullable String findEncodingProblem(String text) {
        return null;
    }

    /** The first keys that begin with a prefix and follow another key. */
    record Range(String prefix, String after, int limit) {
    }

    /**
     * A stored entity.
     *
     * @param content the state or its envelope
     * @param writtenAt the time of the last write in milliseconds since 1970, or 0 if it
     * is unknown
     */
    record Listed(ChildKey key, byte @Nullable [] content, @Nullable Instant alarm, long writtenAt,
            @Nullable String lastError) {

        /** Describe content that holds its own alarm and write time. */
        public static Listed of(ChildKey key, byte @Nullable [] content) {
            return new Listed(key, content, StateEnvelope.alarmOf(content), StateEnvelope.salvage(content).writtenAt(),
                    null);
        }

        public byte @Nullable [] state() {
            return StateEnvelope.salvage(this.content).state();
        }

    }

}
