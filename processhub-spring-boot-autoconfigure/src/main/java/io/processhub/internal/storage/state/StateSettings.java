package io.processhub.internal.storage.state;

import io.processhub.StateSerializer;
import io.processhub.internal.Values;
import io.processhub.internal.storage.store.HubStores;

/**
 * Settings for persisting the state of a hub's children.
 *
 * @param store the store for the state
 * @param serializer converts state to and from bytes
 * @param maxStateSize the maximum size of one state in bytes, from 1 byte to 1 GB
 * @param handover the settings for handing over state when a child moves
 * @param entities the settings for entities, alarms and confirmed writes
 * @param messages the limits of stored messages
 */
public record StateSettings(HubStores store, StateSerializer serializer, int maxStateSize, HandoverSettings handover,
        EntitySettings entities, MessageSettings messages) {

    /** The default for {@code maxStateSize}: 1 MB. */
    public static final int DEFAULT_MAX_STATE_SIZE = 1 << 20;

    private static final int MAX_STATE_SIZE_LIMIT = 1 << 30;

    public StateSettings {
        Values.check(maxStateSize >= 1 && maxStateSize <= MAX_STATE_SIZE_LIMIT, "max-state-size", maxStateSize + "B",
                "1B to 1GB");
    }

}
