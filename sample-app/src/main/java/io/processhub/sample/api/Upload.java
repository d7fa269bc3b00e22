package io.processhub.sample.api;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads a request body with a size limit, because the whole body is held in memory before
 * it is validated.
 */
final class Upload {

    /** The maximum size of a request body, which is enough for about 200,000 monitors. */
    static final int MAX_MEGABYTES = 16;

    private static final int MAX_BYTES = MAX_MEGABYTES * 1024 * 1024;

    private Upload() {
    }

    /** Read the whole body, or fail with status 413 if it is too large. */
    static byte[] read(InputStream body) throws IOException {
        byte[] read = body.readNBytes(MAX_BYTES + 1);
        if (read.length > MAX_BYTES) {
            throw Problems.tooLarge("body: more than " + MAX_MEGABYTES + " MB. Split it into several requests.");
        }
        return read;
    }

}
