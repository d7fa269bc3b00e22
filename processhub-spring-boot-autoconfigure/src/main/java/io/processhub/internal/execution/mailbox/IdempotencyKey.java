package io.processhub.internal.execution.mailbox;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

import io.processhub.internal.support.text.TextDigest;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency key of a call, in the form in which it is sent with the call.
 *
 * @param hash the first 128 bits of a SHA-256 hash over the method name and the
 * application's key
 * @param sentAt when the first attempt was sent, by the caller's clock
 * @param retry whether an earlier attempt may have reached the child
 * @param request the hash of the application's key and the propagated user
 * @param caller the hash of that key and the calling thread's user, or 0 if it has none
 */
public record IdempotencyKey(UUID hash, long sentAt, boolean retry, UUID request, long caller) {

    private static final String ENTRY = "idempotency-key";

    public static IdempotencyKey of(String method, String key, String user) {
        String caller = Authentications.currentName();
        return new IdempotencyKey(TextDigest.of(method + '\n' + key), Time.WALL.millis(), false, digest(user, key),
                (caller != null) ? digest(caller, key).getMostSignificantBits() | 1 : 0);
    }

    private static UUID digest(String user, String key) {
        return TextDigest.of(user.length() + " " + user + key);
    }

    static @Nullable IdempotencyKey read(Map<String, String> context) {
        String entry = context.get(ENTRY);
        if (entry == null) {
            return null;
        }
        String[] parts = entry.split(" ");
        return new IdempotencyKey(UUID.fromString(parts[0]), Long.parseLong(parts[1]), Boolean.parseBoolean(parts[2]),
                UUID.fromString(parts[3]), Long.parseLong(parts[4]));
    }

    /**
     * Return the identity of this user's request to the method with the given stable
     * name.
     */
    UUID identity(String method) {
        return TextDigest.of(this.request + method);
    }

    public IdempotencyKey retried() {
        return new IdempotencyKey(this.hash, this.sentAt, true, this.request, this.caller);
    }

    /** Return a copy of a call's context that includes this key. */
    public Map<String, String> addTo(Map<String, String> context) {
        Map<String, String> copy = new HashMap<>(context);
        copy.put(ENTRY, this.hash + " " + this.sentAt + " " + this.retry + " " + this.request + " " + this.caller);
        return copy;
    }

}
