package io.processhub.internal.storage.store;

import java.util.List;

import io.processhub.support.MemoryStateStore;

class MemoryStateStoreTest extends StateStoreContract {

    @Override
    protected List<? extends StateStore> newStore() {
        return List.of(new MemoryStateStore());
    }

}
