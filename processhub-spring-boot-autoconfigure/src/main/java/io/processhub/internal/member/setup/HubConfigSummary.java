package io.processhub.internal.member.setup;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A human-readable summary of a hub's settings.
 *
 * @param hubId the ID of the hub
 * @param strategies the strategy names by kind, such as {@code distribution}
 * @param expectedFailover a sentence that states how long a takeover is expected to take
 */
public record HubConfigSummary(String hubId, Map<String, String> strategies, String expectedFailover) {

    public HubConfigSummary {
        strategies = Collections.unmodifiableMap(new LinkedHashMap<>(strategies));
    }

    /** Return the name of the distribution strategy. */
    public String distribution() {
        return this.strategies.getOrDefault("distribution", "the distribution strategy");
    }

}
