package io.processhub.internal.storage.store;

import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * The entry in a compensation's {@linkplain StoredMessage#context() context} that names
 * the sender of the failed message. That sender has written the arguments, so its erasure
 * includes the compensation.
 */
public final class StoredOrigin {

    public static final String ENTRY = "message-origin";

    /** The entry for the cause, which the compensations of all versions have. */
    public static final String FAILURE = "message-failure";

    private StoredOrigin() {
    }

    /** Return the original sender in a context, which may be empty. */
    public static @Nullable String in(String context) {
        return context.contains(ENTRY) ? ValueJson.PLAIN.tree(context).path(ENTRY).asString(null) : null;
    }

    public static boolean isCompensation(String context) {
        return context.contains(FAILURE) && ValueJson.PLAIN.tree(context).has(FAILURE);
    }

}
