package io.processhub.internal.storage.store;

import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * The entry for the group in a message's {@linkplain StoredMessage#context() context}.
 */
public final class StoredGroup {

    public static final String ENTRY = "message-group";

    private StoredGroup() {
    }

    /** Return the group in a context, which may be empty. */
    public static @Nullable String in(String context) {
        return context.contains(ENTRY) ? ValueJson.PLAIN.tree(context).path(ENTRY).asString(null) : null;
    }

    /** Return the context of a discarded message, in which an erasure finds its group. */
    public static String retainIn(String context) {
        String group = in(context);
        return (group != null) ? "{\"" + ENTRY + "\":" + ValueJson.PLAIN.write(group, String.class) + "}" : "";
    }

}
