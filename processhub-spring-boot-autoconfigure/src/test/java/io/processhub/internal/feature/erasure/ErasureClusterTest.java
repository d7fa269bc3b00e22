package io.processhub.internal.feature.erasure;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateLostEvent;
import io.processhub.examples.erasure.Offboarding;
import io.processhub.examples.erasure.OffboardingEntity;
import io.processhub.internal.execution.transaction.AccountCluster;
import io.processhub.internal.feature.erasure.Chats.Chat;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.time.Time;
import io.processhub.support.H2Databases;
import io.processhub.support.SmallSizes;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.processhub.internal.feature.erasure.Chats.MARKER;
import static io.processhub.internal.feature.erasure.Chats.TENANT;
import static io.processhub.internal.feature.erasure.Chats.chat;
import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Erases a tenant that has data in every place where the hub stores any. */
@Tag("erasure")
@Tag("messages")
@Tag("entities")
@Tag("extended")
class ErasureClusterTest {

    private static final List<String> OTHERS = List.of("AC_ME%/1", "acxme%/1", "ac_mex/1", "ac_me%");

    private static final Duration LATER = Duration.ofDays(1);

    private static final String DATABASE_QUORUM = "processhub.partition-tolerance.strategy=database";

    private static final String KEY_OWNERS = "select child_key from PROCESSHUB_ENTITY where child_key like '@keys/%'";

    @ParameterizedTest
    @ValueSource(strings = { "postgres", "mysql" })
    @ExtendWith(OutputCaptureExtension.class)
    void erasedTenantLeavesNoTraceAndOthersLoseNothing(String vendor, CapturedOutput log) {
        try (SmallSizes _ = SmallSizes.inJvm(Map.of("EntityEraser.PAGE", 2, "MessageSearch.PAGE", 10,
                "MessageSearch.WINDOW", 500, "KeyTable.PURGE_SIZE", 1));
                TestDatabase database = vendor.equals("mysql") ? TestDatabase.mySql() : TestDatabase.postgres();
                AccountCluster cluster = new AccountCluster(database.url(), List.of(Chats.class),
                        "processhub.messages.max-attempts=1",
                        "logging.level.io.processhub.internal.feature.erasure=info");
                FinalSearch _ = FinalSearch.withoutWait()) {
            ProcessHubTemplate hub = cluster.hub();
            JdbcTemplate jdbc = cluster.jdbc();
            Queue<StateLostEvent> losses = cluster.recordLosses();
            OTHERS.forEach((id) -> chat(hub, id).write("kept"));
            hub.pauseMessages(MessageSelector.ofGroup("kept"));
            String kept = hub.send(write(OTHERS.getFirst(), "kept").after(LATER).onFailure(write(TENANT + 0, MARKER)));
            storeEntities(hub, jdbc);
            storeMessages(cluster);
            closeChat(hub, jdbc, TENANT + "closed", MARKER);
            closeChat(hub, jdbc, "closed", "kept");
            storeManyEndedMessages(cluster);
            Chats.created.clear();
            LocalHub local = cluster.bean(LocalHub.class);
            assertThat(get(local.previewErasure(ErasureSelector.ofGroup(TENANT))))
                .isEqualTo(new ErasureResult(0, 2, 2));
            assertThat(get(local.previewErasure(ErasureSelector.ofPrefix(TENANT))).entities()).isEqualTo(9);

            CompletableFuture<ErasureResult> group = hub.erase(ErasureSelector.ofGroup(TENANT));
            ErasureResult entities = eraseWhileTheProviderAnswers(hub, log);

            assertThat(get(group)).isEqualTo(new ErasureResult(0, 2, 2));
            assertThat(entities.entities()).isEqualTo(10);
            assertThat(entities.messages()).isGreaterThanOrEqualTo(29);
            assertThat(entities.pauses()).isOne();
            assertThat(Chats.traces(jdbc)).isEmpty();
            assertThat(jdbc.queryForList("select id from PROCESSHUB_KEY", String.class)).as("records of removals")
                .noneMatch((id) -> id.endsWith("0".repeat(32)));
            assertThat(Chats.created).as("activated").noneMatch((id) -> id.contains("idle"));
            assertThat(hub.children()).noneMatch((row) -> row.key().value().contains(TENANT));
            assertThat(hub.entities(Chats.Draft.class, Chats.Text.class).list("", null, 10).entities()).isEmpty();
            assertThat(get(hub.erase(ErasureSelector.ofPrefix(TENANT)))).isEqualTo(new ErasureResult(0, 0, 0));
            assertThat(OTHERS).allSatisfy((id) -> assertThat(chat(hub, id).write("kept").writes()).isEqualTo(2));
            assertThat(jdbc.queryForList("select id from PROCESSHUB_MESSAGE where inbox is not null", String.class))
                .containsExactly(kept);
            assertThat(hub.messagePauses()).hasSize(1);
            assertThat(chat(hub, TENANT + "idle-0").write("new").writes()).isOne();
            assertDeletionRemovesOnlyOwnDeadLetters(hub, jdbc);
            assertThat(jdbc.queryForList("select id from PROCESSHUB_MESSAGE where status = 'COMPENSATED'"))
                .hasSize(1188);
            assertThat(losses).isEmpty();
            awaitExpiryOfKeyOwners(cluster);
        }
    }

    @Tag("long")
    @Test
    void runningWorkBringsNothingBack() {
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications members = TestApplications.withPreset(database.url(),
                        "spring.datasource.url=" + database.url(), "processhub.durability.initialize-schema=always")) {
            ProcessHubTemplate hub = members.startHub(Chats.class);
            JdbcTemplate jdbc = members.context(hub).getBean(JdbcTemplate.class);
            jdbc.execute("create table ledger (child varchar(100), amount bigint)");
            ProcessHubTemplate caller = members.startHub(Chats.class, "processhub.cluster.call-only=true");
            await().until(() -> caller.quorum().held());
            hub.send(HubMessage.toEntity(Chats.Provider.class, "polling", (provider) -> provider.poll(TENANT))
                .inGroup(TENANT));
            hub.send(HubMessage.toEntity(Chats.Archive.class, "shared", (archive) -> archive.store("late", MARKER))
                .inGroup(TENANT));
            await().until(Chats.slowWork::hasQueuedThreads);
            String escaped = "ü\"\\";
            hub.send(write("absent", MARKER).inGroup(escaped).after(LATER));

            CompletableFuture<ErasureResult> erasure = caller.erase(ErasureSelector.ofGroup(TENANT));
            try {
                await().until(() -> Chats.traces(jdbc)
                    .stream()
                    .noneMatch((row) -> row.contains("polling") && row.contains("[")));
                assertThat(get(caller.erase(ErasureSelector.ofGroup(escaped)))).isEqualTo(new ErasureResult(0, 1, 0));
                assertThat(erasure).isNotDone();
            }
            finally {
                Chats.slowWork.release();
            }
            assertThat(get(erasure).messages()).isPositive();
            assertThat(Chats.traces(jdbc)).isEmpty();

            hub.send(write("later", "new").inGroup(TENANT));
            await().until(() -> hub.entities(Chat.class, Chats.Text.class).find("later").isPresent());
            ErasureSelector later = ErasureSelector.ofEntity("chat", "later");
            assertThat(get(members.context(caller).getBean(LocalHub.class).previewErasure(later)).entities()).isOne();
            assertThat(FinalSearch.erase(caller, later).entities()).isOne();
        }
    }

    @Tag("long")
    @Test
    void erasureWithoutAQuorumStrategyFailsUntilAPartitionHasHealed() {
        try (ClusterTestKit kit = TestApplications.kit(Chats.class)
            .properties("spring.datasource.url=" + H2Databases.url())
            .start(2)) {
            ErasureSelector tenant = ErasureSelector.ofPrefix(TENANT);
            kit.split(kit.members().getLast());
            await().until(() -> kit.hub().members().size() == 1);
            assertThatThrownBy(() -> get(kit.hub().erase(tenant)))
                .hasStackTraceContaining("the hub has no quorum strategy");

            kit.heal();
            await().until(() -> kit.members().stream().allMatch((member) -> member.hub().members().size() == 2));
            get(kit.hub().erase(tenant));
        }
    }

    @Tag("long")
    @Test
    void erasureOnH2FailsWhileAMemberIsMissing() {
        try (AccountCluster cluster = new AccountCluster(H2Databases.url(), List.of(Chats.class), DATABASE_QUORUM)) {
            cluster.kit().kill(cluster.kit().members().getLast());
            await().until(() -> cluster.hub().members().size() == 1 && cluster.hub().quorum().held());
            assertThatThrownBy(() -> get(cluster.hub().erase(ErasureSelector.ofPrefix(TENANT))))
                .hasStackTraceContaining("does not end its transactions");
        }
    }

    @Tag("long")
    @Test
    void erasureEndsWhenItsMemberIsEvicted() {
        try (TestDatabase database = TestDatabase.postgres();
                AccountCluster cluster = new AccountCluster(database.url(), List.of(Chats.class), DATABASE_QUORUM)) {
            TestMember evicted = cluster.kit().join();
            await().until(() -> cluster.hub().quorum().required() == 3 && evicted.hub().quorum().held());
            CompletableFuture<Duration> waiting = new CompletableFuture<>();
            CompletableFuture<Boolean> rejoined = new CompletableFuture<>();
            try (FinalSearch _ = new FinalSearch((wait) -> {
                waiting.complete(wait);
                get(rejoined);
            })) {
                CompletableFuture<ErasureResult> erasure = evicted.hub().erase(ErasureSelector.ofPrefix(TENANT));
                get(waiting);
                cluster.kit().split(evicted);
                await().until(() -> !evicted.hub().quorum().held());
                chat(cluster.hub(), TENANT + "returned").write("first");
                cluster.kit().heal();
                await().until(() -> evicted.hub().quorum().held());
                rejoined.complete(true);

                assertThatThrownBy(() -> get(erasure)).hasStackTraceContaining("removed from the cluster");
            }
            assertThat(chat(cluster.hub(), TENANT + "returned").write("second").writes()).isEqualTo(2);
        }
    }

    @Tag("long")
    @Test
    void failureNamesAnEntityThatKeepsBeingCalled() {
        try (AccountCluster cluster = new AccountCluster(H2Databases.url(), List.of(Chats.class));
                FinalSearch _ = new FinalSearch((wait) -> {
                    chat(cluster.hub(), TENANT + "busy").write("again");
                    Time.advance(wait);
                })) {
            assertThatThrownBy(() -> get(cluster.hub().erase(ErasureSelector.ofPrefix(TENANT))))
                .hasStackTraceContaining(TENANT + "busy");
        }
    }

    @Tag("long")
    @Test
    void erasureFromAMessageSurvivesACrash() {
        try (TestDatabase database = TestDatabase.postgres();
                AccountCluster cluster = new AccountCluster(database.url(),
                        List.of(Chats.class, OffboardingEntity.class), DATABASE_QUORUM,
                        "processhub.messages.receivers.offboarding.timeout=1h")) {
            ProcessHubTemplate hub = cluster.hub();
            chat(hub, "acme/1").write(MARKER);
            hub.send(write("other", MARKER).inGroup("acme").after(LATER));
            CompletableFuture<Duration> waiting = new CompletableFuture<>();
            try (FinalSearch _ = new FinalSearch(waiting::complete)) {
                hub.send(Offboarding.class, "tenants", (offboarding) -> offboarding.erase("acme"));
                get(waiting);
            }
            cluster.kit().kill(cluster.kit().awaitActive(Offboarding.class, "tenants"));

            cluster.advanceUntil(() -> database.jdbc().queryForList("select id from PROCESSHUB_MESSAGE").isEmpty());
            assertThat(Chats.traces(database.jdbc())).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void messagesAreDeliveredDuringThousandsOfErasures() {
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications members = TestApplications.withPreset(database.url(),
                        "spring.datasource.url=" + database.url(), "processhub.durability.initialize-schema=always")) {
            ProcessHubTemplate hub = members.startHub(Chats.class);
            chat(hub, "other").write("kept");
            database.jdbc()
                .update("insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version, content)"
                        + " select 'default', ? || n, 1, 1, '{}' from generate_series(0, 2999) n",
                        "@entity/chat/" + TENANT);

            List<CompletableFuture<ErasureResult>> erasures = IntStream.range(0, 3000)
                .mapToObj((i) -> hub.erase(ErasureSelector.ofEntity("chat", TENANT + i)))
                .toList();
            for (int i = 0; i < 3; i++) {
                hub.send(write("other", "kept"));
                await().until(() -> database.jdbc().queryForList("select id from PROCESSHUB_MESSAGE").isEmpty());
            }

            assertThat(erasures.stream().filter(CompletableFuture::isDone).count()).isLessThan(1500);
            erasures.forEach((erasure) -> assertThat(get(erasure).entities()).isOne());
            assertThat(Chats.traces(database.jdbc())).isEmpty();
        }
    }

    private static void awaitExpiryOfKeyOwners(AccountCluster cluster) {
        TransactionalStore store = cluster.bean(LocalHub.class).messages().requireDatabase();
        cluster.clock().advance(Duration.ofHours(3));
        store.purgeExpired();
        assertThat(cluster.jdbc().queryForList(KEY_OWNERS, String.class)).containsExactly("@keys/chat/closed");
        await().until(() -> {
            cluster.clock().advance(Duration.ofDays(1));
            return !store.purgeExpired() && cluster.jdbc().queryForList(KEY_OWNERS).isEmpty();
        });
    }

    private static void closeChat(ProcessHubTemplate hub, JdbcTemplate jdbc, String id, String reply) {
        chat(hub, id).close(reply);
        await().until(() -> jdbc.queryForList(KEY_OWNERS, String.class).contains("@keys/chat/" + id)
                && hub.find("@entity/chat/" + id).isEmpty());
    }

    /**
     * They have the same time and fill several windows of a search. Twelve are the
     * tenant's.
     */
    private static void storeManyEndedMessages(AccountCluster cluster) {
        cluster.bean(LocalHub.class)
            .messages()
            .commit(IntStream.range(0, 1200)
                .<MessageChange>mapToObj((i) -> new MessageChange.Send(
                        new StoredMessage("m" + i, "m" + i, "@entity/chat/" + ((i % 100 == 99) ? TENANT : "other"),
                                new StoredMessage.Invocation("receiver", "", "[]"), null, "{}",
                                cluster.clock().millis(), 0, StoredMessage.Status.COMPENSATED, 1, "failed")))
                .toList());
    }

    private static void assertDeletionRemovesOnlyOwnDeadLetters(ProcessHubTemplate hub, JdbcTemplate jdbc) {
        String dead = "select id from PROCESSHUB_MESSAGE where status = 'DEAD'";
        chat(hub, "deleted").failLater("own");
        String foreign = hub.send(Chat.class, "deleted", (chat) -> chat.fail("foreign"));
        await().until(() -> jdbc.queryForList(dead, String.class).size() == 2);
        get(hub.deleteEntity(Chat.class, "deleted", CallOptions.defaults().withTimeout(TestApplications.LONG)));
        assertThat(jdbc.queryForList(dead, String.class)).containsExactly(foreign);
    }

    private static HubMessage write(String id, String text) {
        return HubMessage.toEntity(Chat.class, id, (chat) -> chat.write(text));
    }

    private static void storeEntities(ProcessHubTemplate hub, JdbcTemplate jdbc) {
        String idle = "@entity/chat/" + TENANT + "idle-";
        for (int i = 0; i < 4; i++) {
            chat(hub, TENANT + "idle-" + i).write(MARKER);
            get(hub.stop(idle + i));
        }
        jdbc.update("update PROCESSHUB_ENTITY set content = ?, last_error = ? where child_key = ?",
                ("{" + MARKER).getBytes(StandardCharsets.UTF_8), MARKER, idle + 1);
        String insert = "insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version, content)"
                + " values ('default', ?, 1, 1, ?)";
        jdbc.update(insert, "@retention/chat", (idle + 2).getBytes(StandardCharsets.UTF_8));
        jdbc.update(insert, "@entity/removed/" + TENANT + 0, MARKER.getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < 2; i++) {
            chat(hub, TENANT + i).write(MARKER);
            hub.entity(Chats.Draft.class, TENANT + i, CallOptions.defaults().withTimeout(TestApplications.LONG))
                .write(MARKER);
        }
        get(hub.stop("@entity/draft/" + TENANT + 0));
    }

    private static void storeMessages(AccountCluster cluster) {
        ProcessHubTemplate hub = cluster.hub();
        chat(hub, TENANT + 0).failLater(MARKER);
        chat(hub, TENANT + 0).ask(MARKER, LATER.toMillis());
        hub.send(HubMessage.toEntity(Chat.class, TENANT + 0, (chat) -> chat.fail(MARKER))
            .onFailure(write(TENANT + 0, MARKER)));
        hub.send(HubMessage.toEntity(Chat.class, TENANT + 1, (chat) -> chat.postpone(MARKER)).inGroup("postponed"));
        List<String> delayed = IntStream.range(0, 12)
            .mapToObj((i) -> hub.send(write(TENANT + "idle-" + i, MARKER).after(LATER)))
            .toList();
        MessageStore store = cluster.bean(LocalHub.class).messages().requireDatabase().messages();
        store.discard(Objects.requireNonNull(store.find(delayed.getFirst())), cluster.clock().millis());
        hub.send(write("absent", MARKER).inGroup(TENANT).after(LATER));
        String discarded = hub.send(write("absent", MARKER).inGroup(TENANT).after(LATER));
        store.discardUnlocked(List.of(Objects.requireNonNull(store.find(discarded))), cluster.clock().millis());
        hub.pauseMessages(new MessageSelector("chat", null, TENANT), Duration.ofSeconds(1));
        hub.pauseMessages(MessageSelector.ofGroup(TENANT));
        cluster.clock().advance(Duration.ofSeconds(2));
        await().untilAsserted(
                () -> assertThat(cluster.jdbc().queryForList("select status from PROCESSHUB_MESSAGE", String.class))
                    .contains("DEAD", "COMPENSATED"));
        await().until(() -> hub.messagePauses().size() == 3);
    }

    /** The erasure awaits the provider's work, and then finds its answer to the chat. */
    private static ErasureResult eraseWhileTheProviderAnswers(ProcessHubTemplate hub, CapturedOutput log) {
        chat(hub, TENANT + "slow").ask(MARKER, 0);
        await().until(Chats.slowWork::hasQueuedThreads);
        CompletableFuture<ErasureResult> erasure = hub.erase(ErasureSelector.ofPrefix(TENANT));
        try {
            await().until(() -> log.getOut().contains("to children that stay (messages: 1)"));
            assertThat(erasure).isNotDone();
        }
        finally {
            Chats.slowWork.release();
        }
        ErasureResult result = get(erasure);
        assertThat(hub.entities(Chats.Provider.class, Chats.Text.class).find("shared")).as("the provider's commit")
            .contains(new Chats.Text("", 1));
        return result;
    }

}
