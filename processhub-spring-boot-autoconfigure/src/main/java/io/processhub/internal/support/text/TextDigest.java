package io.processhub.internal.support.text;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/**
 * Derives fixed-size identifiers from text. They are stored, so the algorithm must not
 * change.
 */
public final class TextDigest {

    private TextDigest() {
    }

    /** Return the first 128 bits of the text's SHA-256 hash. */
    public static UUID of(String text) {
        try {
            ByteBuffer digest = ByteBuffer
                .wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
            return new UUID(digest.getLong(), digest.getLong());
        }
        catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /** Return 32 hexadecimal digits that identify a name within a scope. */
    public static String hex(String scope, String name) {
        return hex(of(scope.length() + " " + scope + name));
    }

    public static String hex(UUID id) {
        return id.toString().replace("-", "");
    }

}
