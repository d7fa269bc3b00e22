package io.processhub;

import java.io.Serial;

/**
 * Thrown when an operation requires a running hub, but the hub on this member has not
 * started yet, is shutting down, or has stopped.
 *
 * @see ProcessHubOperations#isAlive()
 */
public final class HubNotRunningException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception for the given hub.
     * @param hubId the ID of the hub
     */
    public HubNotRunningException(String hubId) {
        super("hub '" + hubId + "' is not running on this member: it has not started yet, is shutting down, or was"
                + " stopped by drain() or stopHub(). During startup, wait for ApplicationReadyEvent; otherwise, use"
                + " another member. isAlive() returns whether the hub is running.");
    }

}
