package io.processhub.internal.hazelcast.recovery;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the nodes that are still in the cluster although their heartbeats are overdue.
 * The result only informs operators, and no decision depends on it. Thread-safe.
 */
public final class SilentNodes {

    /**
     * Longer than the pauses of a healthy member, so that the report does not flicker.
     */
    private static final Duration OVERDUE = Duration.ofSeconds(4);

    private final Contacts contacts;

    private final Duration threshold;

    SilentNodes(Contacts contacts, Duration heartbeatInterval) {
        this.contacts = contacts;
        this.threshold = heartbeatInterval.plus(OVERDUE);
    }

    /** Return the silent nodes by their IDs, and how long each has been silent. */
    public Map<String, Duration> find() {
        return this.contacts.members()
            .stream()
            .filter((member) -> this.contacts.isSilentFor(member, this.threshold))
            .collect(Collectors.toMap((member) -> member.getUuid().toString(), this.contacts::silenceOf));
    }

}
