package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.storage.jdbc.Notes.NoteApi;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.StoredState;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests a hub on a database server that operators and frozen members also use. */
@Tag("database")
@Tag("entities")
@ExtendWith(OutputCaptureExtension.class)
abstract class BusyDatabaseContract {

    static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    @AutoClose
    final TestApplications applications = new TestApplications();

    abstract String url();

    DataSource database() {
        return new DriverManagerDataSource(url());
    }

    JdbcTemplate jdbc() {
        return new JdbcTemplate(database());
    }

    @BeforeEach
    @AfterEach
    void dropTables() {
        this.applications.close();
        jdbc().execute("drop table if exists PROCESSHUB_CHILD, PROCESSHUB_STATE, PROCESSHUB_ENTITY");
    }

    ProcessHubTemplate start(String url) {
        return this.applications
            .start(Application.class, "test.database=" + url, "processhub.durability.store=jdbc",
                    "processhub.durability.initialize-schema=always", "processhub.save-timeout=3s")
            .getBean(ProcessHubTemplate.class);
    }

    /** Return entities and ordinary children, alternately. */
    static List<NoteApi> notes(ProcessHubTemplate hub, String prefix, int pairs) {
        List<NoteApi> notes = new ArrayList<>();
        for (int i = 0; i < pairs; i++) {
            hub.startAll(List.of(ChildSpec.of(prefix + i, "note", null))).join().orThrow();
            notes.add(hub.entity(NoteApi.class, prefix + i));
            notes.add(hub.client(NoteApi.class, prefix + i));
        }
        notes.forEach((note) -> note.save("first"));
        return notes;
    }

    static CompletableFuture<Void> onEach(List<NoteApi> notes, Consumer<NoteApi> action) {
        return CompletableFuture.allOf(notes.stream()
            .map((note) -> CompletableFuture.runAsync(() -> action.accept(note), Thread::startVirtualThread))
            .toArray(CompletableFuture<?>[]::new));
    }

    /** More rows are locked than the hub has connections. */
    @Test
    void lockedRowsAffectOnlyTheirOwnChildren() throws SQLException {
        ProcessHubTemplate hub = start(url());
        List<NoteApi> locked = notes(hub, "locked", 5);
        List<NoteApi> others = notes(hub, "other", 3);
        try (Connection operator = database().getConnection(); Statement statement = operator.createStatement()) {
            operator.setAutoCommit(false);
            String hubId = jdbc().queryForObject("select max(hub_id) from PROCESSHUB_STATE", String.class);
            String lock = "select * from PROCESSHUB_%s where hub_id = '%s' and child_key = '%s' for update";
            for (int i = 0; i < 5; i++) {
                statement.execute(lock.formatted("ENTITY", hubId, "@entity/page/locked" + i));
                statement.execute(lock.formatted("STATE", hubId, "locked" + i));
            }
            CompletableFuture<Void> failing = onEach(locked,
                    (note) -> assertThatThrownBy(() -> note.save("blocked")).isInstanceOf(ChildCallException.class));
            onEach(others, (note) -> {
                for (int i = 0; !failing.isDone(); i++) {
                    note.save("text " + i);
                }
            }).join();
            failing.join();
            operator.rollback();
        }
        await().ignoreExceptionsInstanceOf(RuntimeException.class)
            .untilAsserted(() -> locked.forEach((note) -> note.save("unlocked")));
    }

    /** Freezes one member after each round trip of a write. */
    @ParameterizedTest
    @ValueSource(strings = { "state", "entity", "registry" })
    void frozenMemberLeavesNoLastingLock(String store) throws Exception {
        TABLES.create(database());
        List<AutoCloseable> open = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        try {
            boolean frozen = true;
            while (frozen) {
                String key = "k" + keys.size();
                keys.add(key);
                FreezingRelay relay = new FreezingRelay(url());
                SingleConnectionDataSource member = new SingleConnectionDataSource(relay.url(), true);
                Collections.addAll(open, relay, member);
                await().pollDelay(Duration.ZERO).ignoreExceptions().untilAsserted(() -> write(store, member, key, 1));
                relay.freezeAfter(keys.size());
                CompletableFuture<Void> write = CompletableFuture.runAsync(() -> write(store, member, key, 2),
                        Thread::startVirtualThread);
                await().pollInterval(Duration.ofMillis(5)).until(() -> write.isDone() || relay.isFrozen());
                frozen = relay.isFrozen();
            }
            await().ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(() -> keys.forEach((key) -> write(store, database(), key, 3)));
        }
        finally {
            for (AutoCloseable resource : open) {
                resource.close();
            }
        }
    }

    static void write(String store, DataSource database, String key, long epoch) {
        write(store, database, key, epoch, Duration.ofSeconds(1));
    }

    static void write(String store, DataSource database, String key, long epoch, Duration limit) {
        switch (store) {
            case "state" -> new JdbcStates(database, TABLES, "hub", limit)
                .save(Map.of(ChildKey.of(key), new StoredState(1, epoch, 1, new byte[1])));
            case "entity" -> TestEntityStores.of(database, TABLES, "hub", limit)
                .update(Set.of(ChildKey.of(key)), (_, _) -> new EntityStore.Entry(epoch, 1, null, null));
            default -> new JdbcRegistryStore(database, TABLES, "hub", Set.of(), limit).save(7,
                    List.of(JdbcRegistryContract.row(key, epoch, 1, 1, 0)), List.of());
        }
    }

    @Test
    void saveOfAnEntityTakesOneRoundTrip() throws IOException {
        try (FreezingRelay relay = new FreezingRelay(url())) {
            NoteApi note = start(relay.url()).entity(NoteApi.class, "a");
            note.save("first");
            List<Integer> trips = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                int before = relay.trips();
                note.save("text " + i);
                trips.add(relay.trips() - before);
            }
            // The relay also counts the queries with which the member starts.
            assertThat(Collections.frequency(trips, 1)).as("saves with one trip in %s", trips).isGreaterThan(100);
            this.applications.close();
        }
    }

    @PlainApplication
    @Import({ Notes.Page.class, Notes.DurableNote.class, TestApplications.Database.class })
    static class Application {

    }

}
