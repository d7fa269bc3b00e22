package io.processhub.examples.stores;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.storage.jdbc.Notes;
import io.processhub.internal.storage.jdbc.Notes.NoteApi;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.RegistryStore;
import io.processhub.runtime.StoredState;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs hubs on stores that the application supplies. */
@Tag("database")
@Tag("state")
@Tag("entities")
class CustomStoreClusterTest {

    private static final String CUSTOM = "processhub.durability.store=custom";

    private static final String SETTLE = "processhub.durability.cluster-settle=100ms";

    private static final Map<String, Object> storage = new ConcurrentHashMap<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withClassLoader(new FilteredClassLoader("org.springframework.jdbc"))
        .withPropertyValues(new TestCluster().properties(SETTLE));

    @AfterEach
    void clear() {
        storage.clear();
    }

    @Test
    @SuppressWarnings("try") // Closing the cluster kills all its members.
    void childrenAndEntitiesSurviveARestartOfAllMembers() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class, Stores.class)
            .properties(CUSTOM, SETTLE, "processhub.children[0].id=configured", "processhub.children[0].type=note")
            .start(2)) {
            assertThat(cluster.members().getFirst().context().getBeanNamesForType(DataSource.class)).isEmpty();
            cluster.hub().start(ChildSpec.of("a", "note", null).tag("red")).join().orThrow();
            cluster.hub().client(NoteApi.class, "a").save("child");
            cluster.hub().entity(NoteApi.class, "a").save("entity");
            cluster.awaitRunning("configured");
            cluster.hub().stop("configured").join().orThrow();
            long epoch = cluster.hub().find("a").orElseThrow().epoch();
            cluster.close();
            cluster.start(2).awaitRunning("a");
            assertThat(cluster.hub().client(NoteApi.class, "a").read()).isEqualTo("child");
            assertThat(cluster.hub().entity(NoteApi.class, "a").read()).isEqualTo("entity");
            assertThat(cluster.hub().withTag("red")).singleElement().matches((record) -> record.epoch() > epoch);
            assertThat(cluster.hub().find("configured")).isEmpty();
        }
    }

    @Test
    @Tag("extended")
    void pendingCheckpointsAreWrittenBeforeTheStoreIsClosed() {
        ClosingStates states = new ClosingStates();
        this.runner.withPropertyValues(CUSTOM, "processhub.durability.checkpoint-delay=1h")
            .withBean(RegistryStore.class, MemoryRegistry::new)
            .withBean(EntityStore.class, MemoryEntities::new)
            .withBean(ClosingStates.class, () -> states)
            .run((context) -> {
                ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
                hub.start(ChildSpec.of("a", "note", null)).join().orThrow();
                hub.client(NoteApi.class, "a").checkpoint("pending");
            });
        assertThat(states.closed).isTrue();
        assertThat(states.load(ChildKey.of("a"))).isNotNull();
    }

    @Tag("extended")
    @Test
    void eachHubUsesTheStoresWithItsQualifier() {
        this.runner
            .withPropertyValues("processhub.hubs.red.durability.store=custom",
                    "processhub.hubs.blue.durability.store=custom")
            .withUserConfiguration(QualifiedStores.class)
            .run((context) -> {
                for (String hub : List.of("red", "blue")) {
                    context.getBean(hub, ProcessHubTemplate.class).entity(NoteApi.class, hub).save("text");
                    context.getBean(hub, ProcessHubTemplate.class).start(ChildSpec.of(hub, "note", null)).join();
                }
                for (String hub : List.of("red", "blue")) {
                    RegistryStore store = context.getBean(hub + "Registry", RegistryStore.class);
                    assertThat(IntStream.range(0, 128).boxed().flatMap((bucket) -> store.load(bucket).stream()))
                        .extracting(ChildRecord::key)
                        .containsExactly(ChildKey.of(hub));
                }
            });
    }

    @Test
    @Tag("extended")
    void missingOrAmbiguousStoreFailsTheStartup() {
        ApplicationContextRunner custom = this.runner.withPropertyValues(CUSTOM);
        assertFails(custom, "processhub.durability.store is custom, but there is no bean of type "
                + "io.processhub.runtime.RegistryStore.");
        custom = custom.withBean("one", RegistryStore.class, MemoryRegistry::new);
        assertFails(custom, "no bean of type io.processhub.runtime.DurableStates.");
        assertFails(custom.withBean("two", RegistryStore.class, MemoryRegistry::new),
                "several beans of type io.processhub.runtime.RegistryStore: [one, two].");
        assertFails(custom.withBean(DurableStates.class, MemoryStates::new),
                "the entity types [page] are durable, but there is no bean of type io.processhub.runtime.EntityStore.");
        assertFails(
                this.runner.withUserConfiguration(Stores.class)
                    .withPropertyValues("processhub.hubs.red.durability.store=custom"),
                "processhub.hubs.red.durability.store is custom, but there is no bean of type "
                        + "io.processhub.runtime.RegistryStore with @Qualifier(\"red\").");
    }

    private static void assertFails(ApplicationContextRunner runner, String message) {
        runner.run((context) -> assertThat(context).getFailure()
            .rootCause()
            .isInstanceOf(HubStartException.class)
            .hasMessageContaining(message));
    }

    @PlainApplication
    @Import({ Notes.DurableNote.class, Notes.Page.class })
    static class Application {

    }

    /** All members receive the same instances, which stand for a database. */
    static class Stores {

        @Bean
        RegistryStore registry() {
            return (RegistryStore) storage.computeIfAbsent("registry", (_) -> new MemoryRegistry());
        }

        @Bean
        DurableStates states() {
            return (DurableStates) storage.computeIfAbsent("states", (_) -> new MemoryStates());
        }

        @Bean
        EntityStore entities() {
            return (EntityStore) storage.computeIfAbsent("entities", (_) -> new MemoryEntities());
        }

    }

    static class QualifiedStores {

        @Bean
        @Qualifier("red")
        RegistryStore redRegistry() {
            return new MemoryRegistry();
        }

        @Bean
        @Qualifier("red")
        DurableStates redStates() {
            return new MemoryStates();
        }

        @Bean
        @Qualifier("red")
        EntityStore redEntities() {
            return new MemoryEntities();
        }

        @Bean
        @Qualifier("blue")
        RegistryStore blueRegistry() {
            return new MemoryRegistry();
        }

        @Bean
        @Qualifier("blue")
        DurableStates blueStates() {
            return new MemoryStates();
        }

        @Bean
        @Qualifier("blue")
        EntityStore blueEntities() {
            return new MemoryEntities();
        }

    }

    static class ClosingStates extends MemoryStates implements AutoCloseable {

        private volatile boolean closed;

        @Override
        public void save(Map<ChildKey, StoredState> states) {
            if (this.closed) {
                throw new IllegalStateException("closed");
            }
            super.save(states);
        }

        @Override
        public void close() {
            this.closed = true;
        }

    }

}
