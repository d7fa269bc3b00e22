package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ErasureSelector;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.execution.entity.Purses.FirstRelease;
import io.processhub.internal.execution.entity.Purses.MoneyApi;
import io.processhub.internal.execution.entity.Purses.SecondRelease;
import io.processhub.internal.feature.erasure.FinalSearch;
import io.processhub.internal.feature.message.PauseSet;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.PauseStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static io.processhub.internal.execution.entity.Purses.CLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Follows the manual's steps for renaming an entity type. {@code SnippetsTest} checks
 * that the manual has this SQL.
 */
@Tag("entities")
@Tag("upgrades")
@Tag("database")
@Tag("messages")
@Tag("erasure")
@Tag("long")
class RenamedTypeClusterTest {

    private static final String FUNCTIONS = """
            -- PostgreSQL
            create function hash32(t text) returns text immutable language sql
              as $$ select left(encode(sha256(convert_to(t, 'UTF8')), 'hex'), 32) $$;
            -- MySQL and MariaDB
            create function hash32(t text charset utf8mb4) returns char(32) charset ascii deterministic
              return left(sha2(t, 256), 32);
            -- H2
            create alias hash32 as $$ String hash(String t) throws Exception { return HexFormat.of().formatHex(
              java.security.MessageDigest.getInstance("SHA-256").digest(t.getBytes("UTF-8")), 0, 16); } $$;
            """;

    private static final String RENAME = """
            create table renamed (old_hash varchar(32) primary key, new_hash varchar(32));
            begin;
            insert into renamed
              select distinct hash32(concat('7 default', regexp_replace(child_key, '^@(entity|keys)/wallet/', '@entity/wallet/'))),
                     hash32(concat('7 default', regexp_replace(child_key, '^@(entity|keys)/wallet/', '@entity/purse/')))
              from PROCESSHUB_ENTITY
              where hub_id = 'default' and (child_key like '@entity/wallet/%' or child_key like '@keys/wallet/%');
            update PROCESSHUB_KEY set id = concat((select new_hash from renamed where old_hash = left(id, 32)), right(id, 32))
              where left(id, 32) in (select old_hash from renamed) and right(id, 32) <> repeat('0', 32);
            delete from PROCESSHUB_ENTITY
              where hub_id = 'default' and (child_key like '@entity/purse/%' or child_key like '@keys/purse/%')
                and content is null and alarm_at is null
                and hash32(concat('7 default', regexp_replace(child_key, '^@keys/', '@entity/'))) in (select new_hash from renamed);
            delete from PROCESSHUB_ENTITY where hub_id = 'default' and child_key = '@retention/wallet';
            update PROCESSHUB_ENTITY set child_key = regexp_replace(child_key, '^@entity/wallet/', '@entity/purse/')
              where hub_id = 'default' and child_key like '@entity/wallet/%';
            update PROCESSHUB_ENTITY set child_key = regexp_replace(child_key, '^@keys/wallet/', '@keys/purse/')
              where hub_id = 'default' and child_key like '@keys/wallet/%';
            update PROCESSHUB_MESSAGE set receiver = regexp_replace(receiver, '^@entity/wallet/', '@entity/purse/'),
                sender = regexp_replace(sender, '^@entity/wallet/', '@entity/purse/'),
                compensation = replace(compensation, '"receiver":"@entity/wallet/', '"receiver":"@entity/purse/'),
                context = replace(context, '"message-origin":"@entity/wallet/', '"message-origin":"@entity/purse/')
              where hub_id = 'default';
            update PROCESSHUB_MESSAGE set args = regexp_replace(replace(replace(args, '"type":"wallet"', '"type":"purse"'),
                '"by":"child @entity/wallet/', '"by":"child @entity/purse/'), '"wallet"(?=(,"[^"]*")*])', '"purse"')
              where hub_id = 'default' and status = 'PAUSE';
            update PROCESSHUB_MESSAGE
              set poll_queue = concat(left(poll_queue, 1), left(hash32(concat('7 default', 'purse')), 15), substring(poll_queue, 17))
              where hub_id = 'default' and substring(poll_queue, 2, 15) = left(hash32(concat('7 default', 'wallet')), 15);
            -- Repeat this statement for each message name.
            update PROCESSHUB_MESSAGE set slot = hash32(concat('32 ', hash32(concat('7 default', receiver)), 'reminder'))
              where hub_id = 'default' and slot = hash32(concat('32 ', inbox, 'reminder'));
            update PROCESSHUB_MESSAGE set inbox = hash32(concat('7 default', receiver)), retry_inbox = null, retry_at = 0
              where hub_id = 'default' and receiver like '@entity/purse/%' and inbox is not null;
            commit;
            drop table renamed;
            """;

    private static final Duration LATER = Duration.ofHours(1);

    private static final String ID = "Zoë/@entity/wallet/42";

    @Test
    void h2() {
        rename(H2Databases.url(), "H2");
    }

    @Test
    void postgres() {
        try (TestDatabase server = TestDatabase.postgres()) {
            rename(server.url(), "PostgreSQL");
        }
    }

    @Test
    void mySql() {
        try (TestDatabase server = TestDatabase.mySql()) {
            rename(server.url(), "MySQL");
        }
    }

    @Test
    void mariaDb() {
        try (TestDatabase server = TestDatabase.mariaDb()) {
            rename(server.url(), "MySQL");
        }
    }

    private static void rename(String url, String product) {
        try (TestApplications cluster = TestApplications.withPreset(url,
                "processhub.durability.initialize-schema=always")) {
            JdbcTemplate jdbc = cluster.jdbc();
            ProcessHubTemplate first = cluster.startHub(FirstRelease.class);
            store(first, jdbc);
            cluster.context(first).close();
            // The second release has already run once, without the stored data.
            ProcessHubTemplate early = cluster.startHub(SecondRelease.class);
            assertThat(early.entity(MoneyApi.class, ID).add(0)).isZero();
            close(early, jdbc, "purse", "closed");
            close(early, jdbc, "purse", "erased/early");
            CLOCK.advance(Duration.ofMinutes(1));
            cluster.context(early).close();
            JdbcTransactionalStore tables = new JdbcTransactionalStore(jdbc.getDataSource(),
                    new DurableTables(DurableTables.PREFIX), "default", new JdbcTransactionalStore.Settings(
                            TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1), CLOCK));
            storeInternalRows(tables, jdbc);

            jdbc.execute(Stream.of(FUNCTIONS.split("(?=-- )"))
                .filter((function) -> function.startsWith("-- " + product))
                .findFirst()
                .orElseThrow());
            jdbc.batchUpdate(RENAME.split(";\n"));
            verifyInternalRows(tables.messages(), jdbc);
            ProcessHubTemplate second = cluster.startHub(SecondRelease.class);
            verifyErasure(second, jdbc);
            verify(second, jdbc);
        }
    }

    private static void store(ProcessHubTemplate hub, JdbcTemplate jdbc) {
        hub.entity(MoneyApi.class, ID, CallOptions.idempotent("first")).add(500);
        hub.entity(MoneyApi.class, ID).add(20);
        hub.entity(MoneyApi.class, "alarm").addBonusAfter(LATER);
        hub.send(add("due", 1).after(Duration.ofMinutes(1)));
        hub.send(add("delayed", 2).after(LATER));
        for (String id : List.of("named", "replaced", "canceled")) {
            hub.send(add(id, 3).after(LATER).named("reminder"));
        }
        hub.send(add("unlisted", 4).after(LATER).named("unlisted"));
        hub.send(HubMessage.toEntity(MoneyApi.class, ID, MoneyApi::reject).after(LATER).onFailure(add("refunded", 5)));
        hub.send(MoneyApi.class, ID, MoneyApi::reject);
        await().until(() -> statuses(jdbc).contains("DEAD"));
        hub.entity(MoneyApi.class, "closed").add(7);
        close(hub, jdbc, "wallet", "closed");
        close(hub, jdbc, "wallet", "erased/closed");
        hub.send(add("erased/discarded", 6).after(LATER));
    }

    /** Leave an idempotency key, which is the type's name, without a state. */
    private static void close(ProcessHubTemplate hub, JdbcTemplate jdbc, String type, String id) {
        hub.entity(MoneyApi.class, id, CallOptions.idempotent(type)).close();
        await().until(() -> rows(jdbc).contains("@keys/" + type + "/" + id));
    }

    private static void storeInternalRows(JdbcTransactionalStore tables, JdbcTemplate jdbc) {
        tables.requireSchema();
        MessageStore messages = tables.messages();
        StoredMessage discarded = messages
            .listTo(ChildKey.of("@entity/wallet/erased/discarded"), StoredMessage.Status.PENDING, 1)
            .getFirst();
        assertThat(messages.discard(discarded, CLOCK.millis())).isTrue();
        String context = ValueJson.PLAIN.write(Map.of(StoredOrigin.ENTRY, "@entity/wallet/erased/origin"), Map.class);
        tables.commitMessages(List.of(new MessageChange.Send(
                new StoredMessage("refund", "refund", "sender", new StoredMessage.Invocation("other", "work()", "[]"),
                        null, context, CLOCK.millis(), 0, StoredMessage.Status.DEAD, 1, "failed"))));
        messages.pauses().change(Lane.groupKey("wallet"), pauses("wallet"), List.of(), null);
        jdbc.update("insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version)"
                + " values ('default', '@retention/wallet', 1, 1)");
    }

    /** The group and the limit have the type's old name, which they must retain. */
    private static List<PauseStore.Row> pauses(String type) {
        return List.of(pause("type", new MessageSelector(type, null, "wallet"), List.of(), type),
                pause("limit", new MessageSelector(null, "wallet", "wallet"), List.of("a", type, "z"), type));
    }

    private static PauseStore.Row pause(String id, MessageSelector selector, List<String> types, String type) {
        PauseSet.Content content = new PauseSet.Content(selector, types,
                PauseSet.BY_CHILD + "@entity/" + type + "/erased/pausing", PauseSet.Source.RECEIVER);
        return new PauseStore.Row(id, ValueJson.PLAIN.write(content, PauseSet.Content.class), 1, Long.MAX_VALUE);
    }

    private static void verifyInternalRows(MessageStore messages, JdbcTemplate jdbc) {
        assertThat(rows(jdbc)).contains("@keys/purse/erased/closed", "@keys/purse/erased/early")
            .noneMatch((key) -> key.matches("@(entity|keys|retention)/wallet.*"));
        assertThat(messages.pauses().list(0)).containsExactlyInAnyOrderElementsOf(pauses("purse"));
        assertThat(messages.findIn(messages.laneOf("wallet", HubMessage.Priority.NORMAL, null))).isNull();
        assertThat(messages.findIn(messages.laneOf("purse", HubMessage.Priority.NORMAL, null))).isNotNull();
        assertThat(jdbc.queryForObject("select inbox from PROCESSHUB_MESSAGE where receiver = ?", String.class,
                "@entity/purse/erased/discarded"))
            .isNull();
    }

    private static void verifyErasure(ProcessHubTemplate hub, JdbcTemplate jdbc) {
        FinalSearch.erase(hub, ErasureSelector.ofPrefix("purse", "erased/"));
        assertThat(rows(jdbc)).noneMatch((key) -> key.contains("erased/"));
        assertThat(jdbc.queryForList("select concat(receiver, args, context) from PROCESSHUB_MESSAGE", String.class))
            .noneMatch((text) -> text.contains("erased/"));
    }

    private static void verify(ProcessHubTemplate hub, JdbcTemplate jdbc) {
        assertThat(hub.entity(MoneyApi.class, ID, CallOptions.idempotent("first")).add(500)).isEqualTo(500);
        assertThat(hub.entity(MoneyApi.class, "closed", CallOptions.idempotent("wallet")).close()).isEqualTo(7);
        await().until(() -> hub.entity(MoneyApi.class, "due").add(0) == 1);
        hub.send(add("replaced", 30).after(LATER).named("reminder"));
        hub.cancelMessage(MoneyApi.class, "canceled", "reminder");
        CLOCK.advance(LATER);
        await().untilAsserted(() -> assertThat(statuses(jdbc)).containsExactlyInAnyOrder("DEAD", "COMPENSATED"));
        await().until(() -> jdbc.queryForList("select 1 from PROCESSHUB_ENTITY where alarm_at is not null").isEmpty());
        assertThat(List.of(ID, "alarm", "due", "delayed", "named", "replaced", "canceled", "unlisted", "refunded"))
            .map((id) -> hub.entity(MoneyApi.class, id).add(0))
            .containsExactly(520, Purses.ALARM_BONUS, 1, 2, 3, 30, 0, 4, 5);
        assertThat(jdbc.queryForList("select receiver from PROCESSHUB_MESSAGE", String.class))
            .containsOnly("@entity/purse/" + ID);
    }

    private static HubMessage add(String id, int amount) {
        return HubMessage.toEntity(MoneyApi.class, id, (money) -> money.add(amount));
    }

    private static List<@Nullable String> rows(JdbcTemplate jdbc) {
        return jdbc.queryForList("select child_key from PROCESSHUB_ENTITY", String.class);
    }

    private static List<@Nullable String> statuses(JdbcTemplate jdbc) {
        return jdbc.queryForList("select status from PROCESSHUB_MESSAGE", String.class);
    }

}
