package io.processhub.sample.incident;

/** A quick series of checks, which shows whether a failure is constant or occasional. */
public interface RetestApi {

    void retest(String url) throws InterruptedException;

    /** The progress of a retest. */
    record Tally(int done, int failed, int total) {
    }

}
