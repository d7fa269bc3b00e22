package io.processhub.sample.incident;

import java.time.Instant;

/** A quick series of checks, which shows whether a failure is constant or occasional. */
public interface RetestApi {

    void retest(String url) throws InterruptedException;

    /** The progress of a retest, and its result once all checks are done. */
    record Tally(Instant startedAt, int done, int failed, int total) {
    }

}
