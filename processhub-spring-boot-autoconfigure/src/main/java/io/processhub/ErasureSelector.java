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
 * <h2>Entities and running work</h2>
 * <ul>
 * <li>An entity that is passivated in the database is deleted without being activated,
 * even if its state is unreadable.</li>
 * <li>An entity that is active, in memory or in a custom store is deleted as by
 * {@code deleteEntity}. Its running message is canceled. Work that delays the deletion
 * for a minute is interrupted.</li>
 * <li>If another child is then still executing a selected message, the message is
 * canceled, but its work can commit. The erasure waits for it, and erases the selected
 * messages that it sends.</li>
 * <li>A running message is not canceled if it is an {@code onFailure} message that stays,
 * or has one attached. The erasure waits for its outcome.</li>
 * </ul>
 * <p>
 * A later call or message creates a new entity, even if it comes from a thread or child
 * that has only been passed the ID. A call that only reads does not make the erasure
 * fail, but leaves an empty row with the ID until its entity is passivated. After a long
 * JVM pause, a member can briefly insert an empty row for a call that it had already
 * received.
 *
 * <h2>Messages to receivers that stay</h2>
 * <p>
 * An erasure of entities changes nothing until the messages that were due at its start
 * have reached the receivers that are not selected. It fails if one of them is paused,
 * fails permanently or makes no progress for two minutes. It deletes the entities' other
 * messages and their dead letters without notice. An erasure of a group does not wait.
 *
 * <h2>Messages from senders that stay</h2>
 * <p>
 * If a pending message is selected but its sender is not, the hub sends its
 * {@code onFailure} message, and publishes the {@link MessageIncidentEvent}
 * {@code COMPENSATED}. If there is none to send, it publishes {@code DISCARDED}. It keeps
 * no dead letter. This includes senders outside a child, and all senders of an erased
 * group. An {@code onFailure} method that sends to the erased receiver or group again is
 * new traffic, which can make the erasure fail.
 * <p>
 * An {@code onFailure} message is erased with the entity that wrote it, and with the
 * entity to which it is addressed, even while it is still attached to another message.
 * Erasing a group removes it only if it is a dead letter. Otherwise it is delivered with
 * its original arguments, even if it was sent before the erasure. It then has the sender
 * {@code @erased} and a neutral cause, and is no longer in the erased group.
 *
 * <h2>Erasing from within a child</h2>
 * <p>
 * An erasure waits for the work that it selects. {@code erase} therefore throws at once,
 * and erases nothing, if it selects the current message by its sender, receiver, group or
 * {@code onFailure} message. In a call to a selected entity, the erasure starts, but
 * {@code join()} fails. The hub cannot see a wait through another thread or child, so
 * that erasure can stall until it fails.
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
