package io.processhub.support;

import io.processhub.StateSerializer;
import io.processhub.internal.state.EntitySettings;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.MessageSettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.StateStore;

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
