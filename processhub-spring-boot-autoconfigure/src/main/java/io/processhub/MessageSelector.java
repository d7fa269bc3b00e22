package io.processhub;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages to {@linkplain ProcessHubOperations#pauseMessages pause}: those to
 * a type, those under a limit, or those of a group. A group can be combined with a type
 * or a limit.
 *
 * @param type the type of the receivers, or {@code null} for any
 * @param limit the name of an entry in {@code processhub.messages.receivers} that sets a
 * limit, or {@code null} for any
 * @param group the {@linkplain HubMessage#inGroup group}, or {@code null} for any
 */
public record MessageSelector(@Nullable String type, @Nullable String limit, @Nullable String group) {

    /**
     * Create a selector.
     * @throws IllegalArgumentException if nothing is set, if both a type and a limit are
     * set, or if a value is blank or too long
     */
    public MessageSelector {
        Values.check(type != null || limit != null || group != null, "type, limit, group", "not set", "at least one");
        Values.check(type == null || limit == null, "type, limit", "both set", "at most one");
        requireName("type", type);
        requireName("limit", limit);
        requireName("group", group);
    }

    private static void requireName(String name, @Nullable String value) {
        if (value != null) {
            HubMessage.requireName(name, value);
        }
    }

    /**
     * Select the messages to a type.
     * @param type the child type
     * @return the selector
     */
    public static MessageSelector ofType(String type) {
        return new MessageSelector(type, null, null);
    }

    /**
     * Select the messages under a limit.
     * @param limit the name of the limit
     * @return the selector
     */
    public static MessageSelector ofLimit(String limit) {
        return new MessageSelector(null, limit, null);
    }

    /**
     * Select the messages of a group, whatever their receivers are.
     * @param group the group
     * @return the selector
     */
    public static MessageSelector ofGroup(String group) {
        return new MessageSelector(null, null, group);
    }

    @Override
    public String toString() {
        String receivers = (this.type != null) ? "type '" + this.type + "'" : "limit '" + this.limit + "'";
        return (this.group == null) ? receivers
                : "group '" + this.group + "'" + ((this.type != null || this.limit != null) ? " of " + receivers : "");
    }

}
