package io.processhub.internal.storage.store;

import io.processhub.HubMessage;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * The messages that have the same receiver type, priority and group. An index lists each
 * lane in the order of its {@linkplain #position positions}.
 *
 * @param value a letter for the priority, a hash of the hub and the type, and a hash of
 * the group if there is one; it is stored, so it must not change
 */
public record Lane(String value) {

    /** The lane of rows that an earlier version has written. No index lists it. */
    public static final Lane NONE = new Lane("");

    /**
     * Follows the hexadecimal digits that an earlier version has stored in this column.
     */
    public static final char FIRST_LETTER = 'x';

    private static final int GROUP_OFFSET = 16;

    /** The bits of a position that order the messages of one millisecond. */
    private static final int TIE_BITS = 15;

    public static Lane of(String hubId, String type, HubMessage.Priority priority, @Nullable String group) {
        char letter = switch (priority) {
            case HIGH -> FIRST_LETTER;
            case NORMAL -> 'y';
            case LOW -> 'z';
        };
        return new Lane(letter + TextDigest.hex(hubId, type).substring(0, GROUP_OFFSET - 1) + groupKey(group));
    }

    /** Return the lane of a stored value. */
    public static Lane parse(@Nullable String value) {
        return (value != null && value.length() >= GROUP_OFFSET && value.charAt(0) >= FIRST_LETTER) ? new Lane(value)
                : NONE;
    }

    /** Return the hash of a group, which is empty if there is none. */
    public static String groupKey(@Nullable String group) {
        return (group != null) ? TextDigest.hex("group", group).substring(0, 16) : "";
    }

    public String groupKey() {
        return this.value.isEmpty() ? "" : this.value.substring(GROUP_OFFSET);
    }

    public HubMessage.Priority priority() {
        return this.value.startsWith("x") ? HubMessage.Priority.HIGH
                : this.value.startsWith("z") ? HubMessage.Priority.LOW : HubMessage.Priority.NORMAL;
    }

    /**
     * Return where a message is in its lane. The index has no other column, so a hash of
     * the ID lets a reader continue among many messages that are due at the same time.
     */
    public static long position(long time, String id) {
        return before(time) + 1 + (id.hashCode() & ((1 << TIE_BITS) - 1));
    }

    /** Return the last position before a time. */
    public static long before(long time) {
        return (Math.clamp(time, 0, Long.MAX_VALUE >> TIE_BITS) << TIE_BITS) - 1;
    }

    public static long timeOf(long position) {
        return position >> TIE_BITS;
    }

}
