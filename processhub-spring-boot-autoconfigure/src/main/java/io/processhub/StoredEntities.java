package io.processhub;

import java.util.List;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * Reads the stored states of one entity type without activating the entities. No method
 * of an entity is invoked, so its method security does not apply. Instances are
 * thread-safe.
 *
 * <pre>
 * Optional&lt;Balance&gt; balance = hub.entities(WalletApi.class, Balance.class).find("ada");
 * </pre>
 * <p>
 * See {@code docs/reference/entities.md} for the cost of listing and the rules of
 * watches.
 *
 * @param <S> the type of the state
 * @see ProcessHubOperations#entities(Class, Class)
 */
public interface StoredEntities<S> {

    /** The maximum number of entities in a page. */
    int MAX_PAGE_SIZE = 1000;

    /**
     * Read the state of an entity.
     * @param id the ID of the entity
     * @return the state, or an empty optional if none is stored
     * @throws ProcessHubException if the store is unavailable or the state is unreadable
     */
    Optional<S> find(String id);

    /**
     * List the entities that have a state or an alarm, in the order of their IDs. A
     * custom {@code EntityStore} cannot be listed.
     * @param prefix the beginning of the IDs, or an empty string for all
     * @param after the {@link Page#next()} of the previous page, or {@code null} for the
     * first page
     * @param limit the maximum number of entities, at most {@value #MAX_PAGE_SIZE}
     * @return the page
     * @throws ProcessHubException if the store is unavailable or cannot list entities
     */
    Page<S> list(String prefix, @Nullable String after, int limit);

    /**
     * Watch the state of an entity, which need not exist yet. The listener receives the
     * current state and then later ones. An unreadable state is skipped with a warning.
     * @param id the ID of the entity
     * @param listener receives the states
     * @return the watch, which the caller must close
     */
    StateWatch watch(String id, StateWatch.Listener<S> listener);

    /**
     * A part of a list.
     *
     * @param <S> the type of the state
     * @param entities the entities
     * @param next where the next page begins, or {@code null} if this is the last
     */
    record Page<S>(List<Item<S>> entities, @Nullable String next) {
    }

    /**
     * A listed entity.
     *
     * @param <S> the type of the state
     * @param id the ID of the entity
     * @param state its state, or {@code null} if it has only an alarm or is unreadable
     * @param problem why the state is unreadable, or {@code null} if it is not
     */
    record Item<S>(String id, @Nullable S state, @Nullable String problem) {
    }

}
