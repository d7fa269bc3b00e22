package io.processhub.sample.api;

import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A monitor as recorded in the registry.
 *
 * @param id the monitor's ID
 * @param url the monitored URL
 * @param member the member that runs the monitor, or {@code null} if there is none
 * @param epoch the epoch of the monitor's claim
 * @param state the state of the claim, or {@code PAUSED} or {@code UNCLAIMED} if there is
 * no active claim
 * @param incarnation the number of starts under this claim
 * @param error the reason for the last failure, or {@code null} if there was none
 * @param tags the tags by which the monitor can be looked up
 * @param standby the members that run a standby replica
 */
record MonitorRow(String id, String url, @Nullable String member, long epoch, String state, int incarnation,
        @Nullable String error, Set<String> tags, List<String> standby) {

    /** The state of a monitor whose child the hub has paused. */
    static final String PAUSED = "PAUSED";

    private static final JsonMapper JSON = new JsonMapper();

    static MonitorRow of(ChildRecord row) {
        String id = row.key().value();
        String url = url(String.valueOf(row.spec().args()));
        List<String> standby = row.claims()
            .stream()
            .filter((claim) -> claim.role() == Role.PASSIVE)
            .map((claim) -> claim.member().value())
            .toList();
        Claim claim = row.active().orElse(null);
        if (claim == null) {
            return new MonitorRow(id, url, null, row.epoch(), row.isPaused() ? PAUSED : "UNCLAIMED", 0, null,
                    row.spec().tags(), standby);
        }
        return new MonitorRow(id, url, claim.member().value(), claim.epoch(), claim.state().name(), claim.incarnation(),
                claim.error(), row.spec().tags(), standby);
    }

    private static String url(String args) {
        try {
            return JSON.readTree(args).path("url").asString("");
        }
        catch (JacksonException ex) {
            return "";
        }
    }

}
