package io.processhub.internal.hub;

import io.processhub.ProcessHubOperations;
import io.processhub.internal.type.ChildTypes;

/**
 * What belongs to one hub of an application.
 *
 * @param profile what people are told of its settings
 * @param hub what is known of it on this member
 * @param operations the same hub, as applications see it
 * @param lifecycle whoever starts and stops it
 * @param types child types that it knows on this member
 */
public record HubParts(HubConfigSummary profile, LocalHub hub, ProcessHubOperations operations, HubLifecycle lifecycle,
        ChildTypes types) {

}
