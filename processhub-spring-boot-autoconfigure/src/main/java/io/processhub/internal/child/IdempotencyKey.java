package io.processhub.internal.child;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

import org.jspecify.annotations.Nullable;

/**
 * The idempotency key of a call, in the form in which it is sent with the call.
 *
 * @param hash the first 128 bits of a SHA-256 hash over the method name and the
 * application's key
 * @param sentAt when the first attempt was sent, by the caller's clock
 * @param retry whether an earlier attempt may have reached the child
 */
public record IdempotencyKey(UUID hash, long sentAt, boolean retry) {

    private static final String ENTRY = "idempotency-key";

    public static IdempotencyKey of(String method, String key) {
        try {
            ByteBuffer digest = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256")
                .digest((method + '\n' + key).getBytes(StandardCharsets.UTF_8)));
            return new IdempotencyKey(new UUID(digest.getLong(), digest.getLong()), System.currentTimeMillis(), false);
        }
        catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException(ex);
        }
    }

    static @Nullable IdempotencyKey read(Map<String, String> context) {
        String entry = context.get(ENTRY);
        if (entry == null) {
            return null;
        }
        String[] parts = entry.split(" ");
        return new IdempotencyKey(UUID.fromString(parts[0]), Long.parseLong(parts[1]), Boolean.parseBoolean(parts[2]));
    }

    public IdempotencyKey retried() {
        return new IdempotencyKey(this.hash, this.sentAt, true);
    }

    /** Return a copy of a call's context that includes this key. */
    public Map<String, String> addTo(Map<String, String> context) {
        Map<String, String> copy = new HashMap<>(context);
        copy.put(ENTRY, this.hash + " " + this.sentAt + " " + this.retry);
        return copy;
    }

}
