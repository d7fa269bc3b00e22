package io.processhub.support;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.CallTimeout;

/** The client interface of {@link Ledger}. */
public interface LedgerApi {

    /** Record an entry and return its sequence number. */
    long add(Ledger.Entry entry);

    /** Return the entry asynchronously. */
    CompletableFuture<Ledger.Entry> later(Ledger.Entry entry);

    /** Append to the given list and return its new size. */
    int lengthen(List<String> lines);

    /** Return the highest number of concurrent calls to this method so far. */
    @CallTimeout("20s")
    CompletableFuture<Integer> measureConcurrency() throws InterruptedException;

    @CallTimeout("300ms")
    void sleep(Duration duration) throws InterruptedException;

    Object unwritable();

    default String twice(Ledger.Entry entry) {
        return add(entry) + "," + add(entry);
    }

}
