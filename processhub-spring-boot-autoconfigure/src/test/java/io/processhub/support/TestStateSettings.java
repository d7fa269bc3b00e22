package io.processhub.support;

import io.processhub.StateSerializer;
import io.processhub.internal.storage.state.EntitySettings;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateStore;

/** Creates the state settings of a hub that has a single store. */
public final class TestStateSettings {

    private TestStateSettings() {
    }

    public static StateSettings of(StateStore store, StateSerializer serializer, int maxStateSize,
            HandoverSettings handover) {
        return new StateSettings(new HubStores(store), serializer, maxStateSize, handover, EntitySettings.DEFAULT,
                MessageSettings.DEFAULT);
    }

}
