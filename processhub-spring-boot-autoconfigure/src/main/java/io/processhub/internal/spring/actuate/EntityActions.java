package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SanitizableData;

/** Replaces the state of an entity, or deletes the entity, for an operator. */
public final class EntityActions {

    private final OperatedHub hub;

    private final @Nullable String type;

    private final @Nullable String id;

    public EntityActions(OperatedHub hub, @Nullable String type, @Nullable String id) {
        this.hub = hub;
        this.type = type;
        this.id = id;
    }

    /** Replace the state that has the given revision. */
    public Object replace(@Nullable String revision, @Nullable String json, SanitizedValues values) {
        EntityCatalog.Listed stored = EntityView.require(this.hub, this.type, this.id);
        SanitizedJson shown = SanitizedJson.of("state", stored.state(), values);
        if (shown.restricted()) {
            throw new RejectedRequestException(RejectedRequestException.FORBIDDEN,
                    "A state that is hidden or partly masked cannot be replaced. Check management.endpoint.processhub.show-values"
                            + " and the application's SanitizingFunction beans.");
        }
        if (revision == null || json == null) {
            throw Query.invalid((json == null) ? "json" : "revision", "not set",
                    "the new state in 'json', and the entity's current 'revision'", "");
        }
        String mask = "\"" + SanitizableData.SANITIZED_VALUE + "\"";
        if (json.contains(mask) && !Objects.toString(shown.text(), "").contains(mask)) {
            throw Query.invalid("json", "contains the mask " + mask, "the actual values", "");
        }
        this.hub.hub().logRequest("replace the state of " + stored.key());
        EntityMaintenance.Result result = HubActions
            .await(this.hub.hub().replaceState(stored.key(), new EntityMaintenance.Replacement(revision, json)));
        return switch (result.outcome()) {
            case DONE -> Map.of("replaced", stored.key().value());
            case INVALID -> throw new IllegalArgumentException("The new state is invalid: " + result.problem());
            case CHANGED -> throw RejectedRequestException.conflict(
                    "The state has changed since it was read, so it was not replaced. Read it again and repeat the change.");
        };
    }

    public Object delete() {
        ChildKey key = EntityView.require(this.hub, this.type, this.id).key();
        this.hub.hub().logRequest("delete " + key);
        HubActions.await(this.hub.operations()
            .deleteEntity(Object.class, EntityKeys.id(key),
                    CallOptions.defaults().withEntityType(EntityKeys.type(key))));
        return Map.of("deleted", key.value());
    }

    /** Erase this entity, the entities with a prefix, or the messages of a group. */
    public Object erase(@Nullable String prefix, @Nullable String group, @Nullable String dryRun) {
        rejectChildId("id", this.id);
        rejectChildId("prefix", prefix);
        ErasureSelector selector = new ErasureSelector(this.type, this.id, prefix, group);
        if (Query.flag("dryRun", dryRun)) {
            return describe(HubActions.await(this.hub.hub().previewErasure(selector)), true);
        }
        OperatorErasure erasure = new OperatorErasure(selector, Time.now(), this.hub.operations().erase(selector));
        this.hub.erasures().addFirst(erasure);
        try {
            return describe(HubActions.await(erasure.outcome()), false);
        }
        finally {
            Scheduler.SHARED.after(Duration.ofMinutes(10), () -> this.hub.erasures().removeLastOccurrence(erasure));
        }
    }

    static Map<String, Object> describe(ErasureResult result, boolean dryRun) {
        return Map.of("entities", result.entities(), "messages", result.messages(), "pauses", result.pauses(), "dryRun",
                dryRun);
    }

    /** Such a value is ambiguous, because an entity's own ID can have the same form. */
    private static void rejectChildId(String name, @Nullable String value) {
        if (value != null && value.startsWith(EntityKeys.PREFIX)) {
            throw Query.invalid(name, value, "a value without @entity/<type>/, and the type in 'type'",
                    ". If the entity's own ID begins with @entity/, call erase() from the application.");
        }
    }

}
