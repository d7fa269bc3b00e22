package io.processhub;

import java.util.Objects;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * Selects what to {@linkplain ProcessHubOperations#erase erase}: one entity, the entities
 * with an ID prefix, or the messages of a group. All values are literal and
 * case-sensitive. Pass IDs and prefixes without {@code @entity/<type>/}. A prefix without
 * a type also selects removed types that are still in the database.
 *
 * <pre>
 * hub.erase(ErasureSelector.ofGroup("acme")).join();
 * hub.erase(ErasureSelector.ofPrefix("acme/")).join();
 * </pre>
 * <p>
 * See {@code docs/reference/erasure.md} for what happens to running work, and to messages
 * that are exchanged with children that are not selected.
 *
 * @param type the entity type; {@code null} for a group, or for a prefix in all types
 * @param id the ID of one entity, or {@code null}
 * @param prefix the beginning of the entities' IDs, or {@code null}
 * @param group the {@linkplain HubMessage#inGroup group} of the messages, or {@code null}
 */
public record ErasureSelector(@Nullable String type, @Nullable String id, @Nullable String prefix,
        @Nullable String group) {

    /**
     * Create a selector.
     * @throws IllegalArgumentException unless exactly one of the ID, the prefix and the
     * group is set, if an ID has no type or a group has one, or if a value is blank
     */
    public ErasureSelector {
        int given = count("id", id) + count("prefix", prefix) + count("group", group);
        int types = count("type", type);
        Values.check(given == 1, "id, prefix, group", given + " are set", "exactly one");
        Values.check(id == null || types == 1, "type", "not set", "the type of the entity");
        Values.check(group == null || types == 0, "type, group", "both set", "at most one");
    }

    private static int count(String name, @Nullable String value) {
        if (value == null) {
            return 0;
        }
        Values.check(!value.isBlank(), name, "blank", "at least one visible character");
        Values.requireWellFormed(name, value);
        return 1;
    }

    /**
     * Select one entity.
     * @param type the entity type
     * @param id the ID of the entity
     * @return the selector
     */
    public static ErasureSelector ofEntity(String type, String id) {
        return new ErasureSelector(type, id, null, null);
    }

    /**
     * Select the entities of all types whose IDs begin with a prefix. End it with a
     * separator, because {@code tenant-1} also selects {@code tenant-10}.
     * @param prefix the beginning of the IDs
     * @return the selector
     */
    public static ErasureSelector ofPrefix(String prefix) {
        return new ErasureSelector(null, null, prefix, null);
    }

    /**
     * Select the entities of one type whose IDs begin with a prefix.
     * @param type the entity type
     * @param prefix the beginning of the IDs
     * @return the selector
     */
    public static ErasureSelector ofPrefix(String type, String prefix) {
        return new ErasureSelector(Objects.requireNonNull(type, "type"), null, prefix, null);
    }

    /**
     * Select the messages and pauses of a group, but not their senders or receivers.
     * @param group the group
     * @return the selector
     */
    public static ErasureSelector ofGroup(String group) {
        return new ErasureSelector(null, null, null, group);
    }

    @Override
    public String toString() {
        if (this.group != null) {
            return "the messages of group '" + this.group + "'";
        }
        return ((this.id != null) ? "entity '" + this.id : "the entities with the prefix '" + this.prefix) + "'"
                + ((this.type != null) ? " of type '" + this.type + "'" : "");
    }

}
