package io.processhub.internal.hazelcast.wire;

import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Interns values that occur in many records, such as member IDs and child type names. The
 * cache has one slot per hash and is not synchronized. A race only creates a duplicate
 * instance.
 */
final class InternedValues {

    /**
     * The maximum length of an interned string. Longer strings are usually arguments or
     * replies, which rarely repeat.
     */
    private static final int LONGEST = 64;

    private static final int TEXT_BITS = 10;

    private static final int MEMBER_BITS = 8;

    private static final @Nullable String[] TEXTS = new String[1 << TEXT_BITS];

    private static final @Nullable MemberId[] MEMBERS = new MemberId[1 << MEMBER_BITS];

    private InternedValues() {
    }

    static String text(String text) {
        if (text.length() > LONGEST) {
            return text;
        }
        int place = place(text, TEXT_BITS);
        String shared = TEXTS[place];
        if (shared == null || !shared.equals(text)) {
            TEXTS[place] = text;
            return text;
        }
        return shared;
    }

    static MemberId memberId(String value) {
        int place = place(value, MEMBER_BITS);
        MemberId shared = MEMBERS[place];
        if (shared == null || !shared.value().equals(value)) {
            shared = new MemberId(value);
            MEMBERS[place] = shared;
        }
        return shared;
    }

    private static int place(String text, int bits) {
        return (text.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - bits);
    }

}
