package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore.Commit;
import io.processhub.internal.storage.store.TransactionalStore.KeyId;
import io.processhub.runtime.EntityStore;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The round trips of a batch do not grow with its size. */
@Tag("database")
@Tag("messages")
@Tag("extended")
class SharedStatementsTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    @AutoClose
    private final TestDatabase server = TestDatabase.postgres();

    @Test
    void concurrentStartsAreStoredByASlowDatabase() throws IOException {
        TABLES.create(this.server.database());
        try (DatabaseEndpoint endpoint = new DatabaseEndpoint(this.server.url())) {
            JdbcRegistryStore store = new JdbcRegistryStore(new DriverManagerDataSource(endpoint.url()), TABLES, "hub",
                    Set.of(), Duration.ofSeconds(9));
            endpoint.delayResponses(Duration.ofMillis(100));

            IntStream.range(0, 128)
                .mapToObj(
                        (bucket) -> CompletableFuture
                            .runAsync(
                                    () -> store.save(bucket,
                                            List.of(JdbcRegistryContract.row("c" + bucket, 1, 1, 1, 0)), List.of()),
                                    Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);

            assertThat(store.load(77)).map((row) -> row.key().value()).containsExactly("c77");
        }
    }

    @Test
    void anInvalidRowFailsOnlyTheLoadOfItsBucket() {
        TABLES.create(this.server.database());
        JdbcRegistryStore store = new JdbcRegistryStore(this.server.database(), TABLES, "hub", Set.of(),
                TestApplications.LONG);
        store.save(64, List.of(JdbcRegistryContract.row("invalid", 1, 1, 1, 0)), List.of());
        this.server.jdbc().execute("update PROCESSHUB_CHILD set child_key = ''");

        List<CompletableFuture<?>> loads = IntStream.range(0, 128)
            .<CompletableFuture<?>>mapToObj(
                    (bucket) -> CompletableFuture.runAsync(() -> store.load(bucket), Thread::startVirtualThread))
            .toList();

        assertThat(IntStream.range(0, 128).filter((i) -> loads.get(i).handle((_, ex) -> ex != null).join()))
            .containsExactly(64);
    }

    @Test
    void manyDeletionsTakeAsManyRoundTripsAsOne() throws IOException {
        TABLES.create(this.server.database());
        this.server.jdbc()
            .execute("insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version)"
                    + " select 'hub', n, 1, 0 from generate_series(0, 1001) n");
        try (FreezingRelay relay = new FreezingRelay(this.server.url());
                SingleConnectionDataSource database = new SingleConnectionDataSource(relay.url(), true)) {
            JdbcTransactionalStore store = storeOn(database);
            delete(store, relay, IntStream.of(0));

            int one = delete(store, relay, IntStream.of(1));

            // The response to BEGIN can overtake the rest of a large request, which the
            // relay counts as a round trip.
            assertThat(delete(store, relay, IntStream.range(2, 1002))).isLessThanOrEqualTo(one + 1);
        }
    }

    @Test
    void manyDeletionsRemoveOnlyTheirOwnKeys() throws IOException {
        TABLES.create(this.server.database());
        JdbcTemplate jdbc = this.server.jdbc();
        jdbc.execute("insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version)"
                + " select 'hub', n, 1, 0 from generate_series(0, 999) n");
        KeyTable keys = new KeyTable("PROCESSHUB_KEY", "hub", Duration.ofDays(1));
        String insert = "insert into PROCESSHUB_KEY (id, hub_id, arguments, received_at)"
                + " select left(?, 32) || md5(n::text), 'hub', 0, 0 from generate_series(1, ?) n";
        Map.of("0", 3, "999", 12_000, "other", 5)
            .forEach((row, count) -> jdbc.update(insert, keys.id(new KeyId(ChildKey.of(row), new UUID(0, 0))), count));
        try (FreezingRelay relay = new FreezingRelay(this.server.url());
                SingleConnectionDataSource database = new SingleConnectionDataSource(relay.url(), true)) {
            delete(storeOn(database), relay, IntStream.range(0, 1000));
        }

        assertThat(jdbc.queryForObject("select count(*) from PROCESSHUB_KEY", Long.class)).isEqualTo(5);
    }

    @Test
    void manyPostponementsAfterACommitTakeAsManyRoundTripsAsOne() throws IOException {
        TABLES.create(this.server.database());
        try (FreezingRelay relay = new FreezingRelay(this.server.url());
                SingleConnectionDataSource database = new SingleConnectionDataSource(relay.url(), true)) {
            JdbcTransactionalStore store = storeOn(database);

            int one = postpone(store, relay, IntStream.of(0));

            assertThat(postpone(store, relay, IntStream.range(1, 20))).isLessThanOrEqualTo(one + 1);
        }
        assertThat(this.server.jdbc()
            .queryForList("select concat(id, status) from PROCESSHUB_MESSAGE where queue not like '+%' order by seq",
                    String.class))
            .isEqualTo(IntStream.range(0, 20).mapToObj((i) -> "m" + i + "PENDING").toList());
    }

    /** The messages with even numbers have names. */
    private static int postpone(JdbcTransactionalStore store, FreezingRelay relay, IntStream numbers) {
        List<StoredMessage> messages = numbers
            .mapToObj((i) -> new StoredMessage(((i % 2 == 0) ? "name" : "m") + i, "m" + i, "sender",
                    new StoredMessage.Invocation("r" + i, "pay", "[]"), null, "{}", 1, 0, StoredMessage.Status.PENDING,
                    0, null)
                .runningCopy())
            .toList();
        for (StoredMessage message : messages) {
            store.commitMessages(List.of(new MessageChange.Send(message)));
            store.commitMessages(
                    List.of(new MessageChange.Begin(message, message.as(StoredMessage.Status.DEAD, 1, "begun"))));
        }
        int before = relay.trips();
        assertThat(store
            .commitMessages(messages.reversed().stream().<MessageChange>map(MessageChange.Restore::new).toList()))
            .isTrue();
        return relay.trips() - before;
    }

    private static JdbcTransactionalStore storeOn(DataSource database) {
        return new JdbcTransactionalStore(database, TABLES, "hub", new JdbcTransactionalStore.Settings(
                TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1), InstantSource.system()));
    }

    private static int delete(JdbcTransactionalStore store, FreezingRelay relay, IntStream entities) {
        int before = relay.trips();
        assertThat(store.commit(entities.mapToObj((i) -> ChildKey.of(Integer.toString(i)))
            .map((key) -> new Commit(key,
                    new Replace(key, new Expected(1, 0, 0), new EntityStore.Entry(1, 1, null, null)),
                    new Attachments(Map.of(), List.of(), true)))
            .toList())).isTrue();
        return relay.trips() - before;
    }

}
