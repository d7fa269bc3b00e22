package io.processhub.internal.execution.query;

import java.util.Optional;

import io.processhub.ChildStateException;
import io.processhub.StateWatch;
import io.processhub.StoredEntities;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.support.thread.EventLoops;
import org.jspecify.annotations.Nullable;

/** The {@link StoredEntities} of one type. */
public final class TypedEntities<S> implements StoredEntities<S> {

    private final StateReader reader;

    private final Watches watches;

    private final String type;

    private final Class<S> stateType;

    public TypedEntities(StateReader reader, Watches watches, String type, Class<S> stateType) {
        this.reader = reader;
        this.watches = watches;
        this.type = type;
        this.stateType = stateType;
    }

    @Override
    public Optional<S> find(String id) {
        EventLoops.warnIfBlocked(StoredEntities.class, "find");
        return Optional.ofNullable(this.reader.find(EntityKeys.of(this.type, id))).flatMap(this::decode);
    }

    private Optional<S> decode(EntityCatalog.Listed entity) {
        return Optional.ofNullable(entity.state())
            .map((state) -> this.reader.decode(entity.key(), this.type, state, this.stateType));
    }

    @Override
    public Page<S> list(String prefix, @Nullable String after, int limit) {
        EventLoops.warnIfBlocked(StoredEntities.class, "list");
        StateReader.Page page = this.reader.list(this.type, prefix, after, limit);
        return new Page<>(page.entities().stream().map(this::item).toList(), page.next());
    }

    private Item<S> item(EntityCatalog.Listed entity) {
        try {
            return new Item<>(EntityKeys.id(entity.key()), decode(entity).orElse(null), null);
        }
        catch (ChildStateException ex) {
            return new Item<>(EntityKeys.id(entity.key()), null, ex.getMessage());
        }
    }

    @Override
    public StateWatch watch(String id, StateWatch.Listener<S> listener) {
        return this.watches.watch(EntityKeys.of(this.type, id), this.stateType, listener);
    }

}
