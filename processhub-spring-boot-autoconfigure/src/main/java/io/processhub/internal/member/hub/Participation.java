package io.processhub.internal.member.hub;

import java.time.Duration;

import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/** How a member takes part in the hub: as a worker, or by only calling. */
sealed interface Participation permits WorkerMember, CallOnlyMember {

    /**
     * How long startup waits for a copy of the registry. This is longer than the request
     * for it is retried, so that a busy member or a lost response only delays startup.
     */
    Duration FIRST_SYNC_TIMEOUT = Duration.ofSeconds(15);

    /**
     * Start listening to the cluster, and wait briefly for the other members and the
     * registry.
     * @param before the ID that this member had before the hub was restarted, or
     * {@code null} on the first start
     * @param waits whether to accept no children until the application is ready
     * @throws IllegalStateException if a hub with the same ID is already listening
     */
    void start(@Nullable MemberId before, boolean waits) throws InterruptedException;

    /** Accept children, if only the application's startup has prevented that. */
    default void takeChildren() {
    }

    /** Hand over the children because the application is closing, but stay in the hub. */
    default void handOver(Duration timeout) throws InterruptedException {
    }

    /** Hand over the children, reject all requests and stop listening to the cluster. */
    void stop(Duration timeout) throws InterruptedException;

}
