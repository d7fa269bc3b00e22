package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.query.StateReader;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The endpoint's description of an entity. Creating it does not activate the entity.
 *
 * @param active whether it has an instance, or {@code null} if its member does not
 * respond
 * @param version the version of the stored state, or {@code null} if there is no JSON
 * state
 * @param unreadable why this member cannot read the state, or {@code null} if it can
 * @param status whether the state can be shown
 * @param json the sanitized state as JSON text; lists leave it out
 * @param revision identifies the state for a replacement. It is a hash, so only users who
 * may see the whole state get it.
 */
public record EntityView(String type, String id, @Nullable Boolean active, @Nullable Integer version,
        @Nullable Instant alarm, @Nullable Instant writtenAt, @Nullable String lastError, @Nullable String unreadable,
        int bytes, StateView.Status status, @Nullable String json,
        @Nullable String revision) implements OperationResponseBody {

    /**
     * Some entities, and the value of {@code after} for the next page if there is one.
     */
    public record Page(List<EntityView> entities, @Nullable String next) implements OperationResponseBody {
    }

    public static Page list(OperatedHub hub, Query query, SanitizedValues values) {
        StateReader.Page page = hub.readStates((states) -> states.list(requireType(hub, query.type()),
                Objects.toString(query.prefix(), ""), query.after(), query.pageSize()));
        Map<ChildKey, Optional<ChildRecord>> active = new EntityLookups(hub.hub())
            .find(page.entities().stream().map(EntityCatalog.Listed::key).toList());
        return new Page(page.entities().stream().map((entity) -> of(hub, entity, active, values, false)).toList(),
                page.next());
    }

    public static EntityView find(OperatedHub hub, Query query, SanitizedValues values) {
        EntityCatalog.Listed entity = require(hub, query.type(), query.id());
        return of(hub, entity, new EntityLookups(hub.hub()).find(List.of(entity.key())), values, true);
    }

    /** Return an entity that is stored or active, or reject the request. */
    static EntityCatalog.Listed require(OperatedHub hub, @Nullable String type, @Nullable String id) {
        String given = Query.required("id", id, "the ID of an entity");
        ChildKey key = EntityKeys.of(requireType(hub, type), given);
        EntityCatalog.Listed stored = hub.storedEntity(key);
        if (stored == null && ChildPage.findLive(hub, key).isEmpty()) {
            throw RejectedRequestException
                .notFound("entity '" + id + "' of type '" + type + "' is neither stored nor active");
        }
        return (stored != null) ? stored : EntityCatalog.Listed.of(key, null);
    }

    private static String requireType(OperatedHub hub, @Nullable String type) {
        List<String> known = hub.entityTypes();
        if (type == null || !known.contains(type)) {
            throw Query.invalid("type", Objects.toString(type, "not set"), "one of this member's entity types " + known,
                    (type != null) ? Suggestion.didYouMean(type, known) : "");
        }
        return type;
    }

    private static EntityView of(OperatedHub hub, EntityCatalog.Listed entity,
            Map<ChildKey, Optional<ChildRecord>> active, SanitizedValues values, boolean withState) {
        ChildKey key = entity.key();
        byte[] state = entity.state();
        SanitizedJson shown = SanitizedJson.of("state", state, values);
        Claim claim = active.getOrDefault(key, Optional.empty()).flatMap(ChildRecord::active).orElse(null);
        return new EntityView(EntityKeys.type(key), EntityKeys.id(key), active.containsKey(key) ? claim != null : null,
                (state != null) ? version(state) : null, entity.alarm(),
                (entity.writtenAt() > 0) ? Instant.ofEpochMilli(entity.writtenAt()) : null,
                shown.error((claim != null && claim.error() != null) ? claim.error() : entity.lastError(), values),
                (state != null) ? shown.error(readFailure(hub, key, state), values) : null,
                (state != null) ? state.length : 0, shown.status(), withState ? shown.text() : null,
                (withState && !shown.restricted()) ? EntityMaintenance.revisionOf(state) : null);
    }

    private static @Nullable Integer version(byte[] state) {
        try {
            return JsonMapper.shared().readTree(state).path("@version").asInt(1);
        }
        catch (JacksonException _) {
            return null;
        }
    }

    private static @Nullable String readFailure(OperatedHub hub, ChildKey key, byte[] state) {
        try {
            hub.hub().states().decode(key, EntityKeys.type(key), state, Object.class);
            return null;
        }
        catch (ChildStateException ex) {
            return String.valueOf(ex.getMessage());
        }
    }

}
