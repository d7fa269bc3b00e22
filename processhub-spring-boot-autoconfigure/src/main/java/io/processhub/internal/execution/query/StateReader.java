package io.processhub.internal.execution.query;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.ProcessHubException;
import io.processhub.StoredEntities;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.handover.HandoverType;
import io.processhub.internal.execution.type.ArgsError;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.EntityCatalog.Listed;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;

/**
 * Reads and decodes the stored states of a hub's children. Thread-safe; methods block.
 */
public final class StateReader {

    private final HubStores store;

    private final ChildTypes types;

    private final StateCodec codec;

    private final Runnable beforeRead;

    /** Create a reader for a child, which runs only under a valid lease. */
    public StateReader(StateSettings settings, ChildTypes types) {
        this(settings, types, () -> {
        });
    }

    /**
     * Create a reader.
     * @param beforeRead waits or throws while the store may return outdated states
     */
    public StateReader(StateSettings settings, ChildTypes types, Runnable beforeRead) {
        this.beforeRead = beforeRead;
        this.store = settings.store();
        this.types = types;
        this.codec = new StateCodec(settings.serializer(), settings.maxStateSize());
    }

    /**
     * Return the stores that may hold a type. Only a member with its class knows whether
     * it is durable.
     */
    List<StateQueries> storesOf(String type) {
        return (this.types.beanType(type) != null) ? List.of(this.store.forType(type)) : this.store.all();
    }

    /** Return what is stored for an entity, or {@code null} if nothing is. */
    public @Nullable Listed find(ChildKey key) {
        this.beforeRead.run();
        for (StateQueries source : storesOf(EntityKeys.type(key))) {
            EntityCatalog catalog = source.catalog();
            Listed found = guarded(() -> (catalog != null) ? Optional.ofNullable(catalog.find(key))
                    : Optional.ofNullable(source.peek(key)).map((stored) -> Listed.of(key, stored.bytes())))
                .orElse(null);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Some entities, and the ID after which more may follow. */
    public record Page(List<Listed> entities, @Nullable String next) {
    }

    /** List entities as {@link StoredEntities#list} does. */
    public Page list(String type, String prefix, @Nullable String after, int limit) {
        if (limit < 1 || limit > StoredEntities.MAX_PAGE_SIZE) {
            throw new IllegalArgumentException(
                    "limit: " + limit + " (expected: 1 to " + StoredEntities.MAX_PAGE_SIZE + ")");
        }
        this.beforeRead.run();
        String base = EntityKeys.prefixOf(type);
        EntityCatalog.Range range = new EntityCatalog.Range(ChildKey.of(base + prefix).value(),
                ChildKey.of(base + Objects.toString(after, "")).value(), limit + 1);
        List<Listed> found = new ArrayList<>();
        for (StateQueries source : storesOf(type)) {
            EntityCatalog catalog = source.catalog();
            if (catalog == null) {
                throw new ProcessHubException("The entities of type '" + type
                        + "' cannot be listed, because they are in a custom EntityStore. Query that store directly.");
            }
            found.addAll(guarded(() -> catalog.list(range)));
        }
        return new Page(found.stream()
            .limit(limit)
            .filter((entity) -> entity.state() != null || entity.alarm() != null)
            .toList(), (found.size() > limit) ? EntityKeys.id(found.get(limit - 1).key()) : null);
    }

    private static <T extends @Nullable Object> T guarded(Supplier<T> query) {
        try {
            return query.get();
        }
        catch (RuntimeException ex) {
            throw new ProcessHubException("The stored entities could not be read: " + FailureText.withRoot(ex), ex);
        }
    }

    /**
     * Return the type of a child type's state, or {@code null} if this member does not
     * know one.
     */
    public @Nullable Type stateType(String type) {
        ResolvableType bean = this.types.beanType(type);
        return (bean != null && Handover.class.isAssignableFrom(bean.toClass())) ? HandoverType.of(bean).state()
                : this.types.stateType(type);
    }

    /**
     * Decode a state as its child would. Any class other than the child's is a view that
     * may have fewer fields.
     * @throws ChildStateException if it is unreadable
     */
    public <S> S decode(ChildKey key, String type, byte[] state, Class<S> as) {
        Type declared = stateType(type);
        Object value = (declared != null) ? this.codec.readKeeping(key, state, declared, () -> {
        }) : this.codec.read(key, state, as);
        return as.cast(as.isInstance(value) ? value : Objects.requireNonNull(
                this.types.json().read(this.types.json().write(value, (declared != null) ? declared : as), as)));
    }

    /**
     * Check a state that an operator has written, and return it as its child would store
     * it.
     * @throws IllegalArgumentException if the child could not read all of it, with a
     * message for the operator
     */
    public byte[] validate(ChildKey key, byte[] state) {
        Type declared = stateType(EntityKeys.type(key));
        if (declared == null) {
            throw new IllegalArgumentException("The entity type has no state");
        }
        try {
            return this.codec.write(key, this.codec.readWhole(key, state, declared), declared);
        }
        catch (ChildStateException ex) {
            throw new IllegalArgumentException((ex.getCause() instanceof JacksonException invalid)
                    ? ArgsError.of(new String(state, StandardCharsets.UTF_8), declared, invalid)
                    : NestedExceptionUtils.getMostSpecificCause(ex).getMessage(), ex);
        }
    }

}
