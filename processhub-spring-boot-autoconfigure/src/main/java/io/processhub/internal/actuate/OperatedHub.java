package io.processhub.internal.actuate;

import io.processhub.Hub;
import io.processhub.ProcessHubOperations;
import io.processhub.internal.hub.HubConfigSummary;
import io.processhub.internal.hub.HubParts;
import io.processhub.internal.hub.LocalHub;

/**
 * A hub that operators look at and act on.
 *
 * @param profile its settings
 * @param hub what is known of it on this member
 * @param operations the same hub, as applications see it
 * @param members the same hub, to ask something of one of its members
 */
public record OperatedHub(HubConfigSummary profile, Hub hub, ProcessHubOperations operations, LocalHub members) {

    public static OperatedHub of(HubParts parts) {
        return new OperatedHub(parts.profile(), parts.hub(), parts.operations(), parts.hub());
    }

    public String id() {
        return this.profile.hubId();
    }

}
