package io.processhub.sample.api;

import java.io.IOException;
import java.io.InputStream;

/**
 * The body of a request, up to a limit: more would be in memory before anybody looks at
 * it.
 */
final class Upload {

    /** Some 200,000 monitors. */
    static final int LONGEST = 16 * 1024 * 1024;

    private Upload() {
    }

    /** All of it; 413 if it is too long. */
    static byte[] read(InputStream body) throws IOException {
        byte[] read = body.readNBytes(LONGEST + 1);
        if (read.length > LONGEST) {
            throw Problems.tooLarge("body: more than " + LONGEST / 1024 / 1024 + " MB (expected: several calls)");
        }
        return read;
    }

}
