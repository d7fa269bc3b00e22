package io.processhub.internal.member.hub;

import java.util.Map;
import java.util.function.Supplier;

import io.processhub.ProcessHubOperations;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.member.setup.HubConfigSummary;

/**
 * The components of one hub, for endpoints, health indicators and meters.
 *
 * @param configSummary a summary of the settings
 * @param hub the hub on this member
 * @param operations the application's view of the same hub
 * @param lifecycle starts and stops the hub
 * @param types the child types available on this member
 * @param clusterProblems describes the members that use the database but are outside this
 * cluster, and a database that is not the primary, by health detail
 */
public record HubParts(HubConfigSummary configSummary, LocalHub hub, ProcessHubOperations operations,
        HubLifecycle lifecycle, ChildTypes types, Supplier<Map<String, Object>> clusterProblems) {

    /** The health detail that reports a database that is not the primary. */
    public static final String PRIMARY = "primary";

}
