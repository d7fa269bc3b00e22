package io.processhub.examples.stores;

import io.processhub.runtime.DurableStates;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.RegistryStore;
import io.processhub.test.DurableStatesContract;
import io.processhub.test.EntityStoreContract;
import io.processhub.test.RegistryStoreContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the published contracts on the example stores. */
@Tag("test-kits")
class MemoryStoresTest {

    @Nested
    class Registry extends RegistryStoreContract {

        private final MemoryRegistry store = new MemoryRegistry();

        @Override
        protected RegistryStore store() {
            return this.store;
        }

    }

    @Nested
    class States extends DurableStatesContract {

        private final MemoryStates store = new MemoryStates();

        @Override
        protected DurableStates store() {
            return this.store;
        }

    }

    @Nested
    class Entities extends EntityStoreContract {

        private final MemoryEntities store = new MemoryEntities();

        @Override
        protected EntityStore store() {
            return this.store;
        }

    }

}
