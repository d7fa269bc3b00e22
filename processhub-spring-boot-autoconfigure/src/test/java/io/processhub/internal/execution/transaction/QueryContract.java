package io.processhub.internal.execution.transaction;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;
import io.processhub.StoredEntities;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.entity.EntityMaintenance.Outcome;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.FixedPlacement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Stored states can be watched, listed, repaired and expired, on every database. */
@Tag("watches")
@Tag("entities")
@Tag("state")
@Tag("messages")
abstract class QueryContract {

    private final AccountCluster cluster;

    private final ProcessHubTemplate hub;

    QueryContract(AccountCluster cluster) {
        this.cluster = cluster;
        this.hub = cluster.hub();
    }

    private Handle holding(String type, String id, long amount) throws Refused {
        Handle account = new Handle(this.cluster, "@entity/" + type + "/" + id);
        account.call().plain(script((a) -> a.add(amount)));
        return account;
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory", "ordinary" })
    void watchFollowsCommittedStatesThroughMoves(String type) throws Refused {
        Handle account = this.cluster.create(type);
        List<List<Long>> seen = new CopyOnWriteArrayList<>();
        try (StateWatch _ = this.hub.watch(account.id(), Entries.class,
                (state) -> seen.add(state.orElse(Entries.NONE).amounts()))) {
            await().until(() -> seen.equals(List.of(List.of())));
            for (int round = 1; round <= 3; round++) {
                assertThatThrownBy(() -> account.call().transactional(script((a) -> {
                    a.add(-1);
                    throw new Refused();
                }))).isInstanceOf(Refused.class);
                for (int i = 0; i < 10; i++) {
                    account.call().plain(script((a) -> a.add(1)));
                }
                int size = round * 10;
                await().until(() -> seen.getLast().size() == size);
                account.move();
            }
        }
        assertThat(seen).noneMatch((amounts) -> amounts.contains(-1L))
            .map(List::size)
            .isSorted()
            .doesNotHaveDuplicates();
        assertThat(this.cluster.bean(LocalHub.class).watches().keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void entitiesAreListedAndReadWithoutActivation(String type) throws Refused {
        List<String> ids = List.of("p%_", "p%_ ", "p%_'<b>", "p%_/1", "p%_Z", "p%_a", "p%_\u00e9", "p%_\ud83d\ude00");
        for (String id : Stream.concat(ids.stream(), Stream.of("pab", "P%_", "p%")).toList()) {
            this.hub.stop(holding(type, id, id.length()).id()).join().orThrow();
        }
        new Handle(this.cluster, "@entity/" + type + "/p%_empty").call().amounts();
        StoredEntities<Entries> entities = this.hub.entities(type, Entries.class);
        List<StoredEntities.Item<Entries>> listed = new ArrayList<>();
        String after = null;
        do {
            StoredEntities.Page<Entries> page = entities.list("p%_", after, 3);
            listed.addAll(page.entities());
            after = page.next();
        }
        while (after != null);
        assertThat(listed).allMatch((item) -> item.state().amounts().getFirst() == item.id().length())
            .map(StoredEntities.Item::id)
            .isEqualTo(ids);
        assertThat(entities.find("pab")).contains(new Entries(List.of(3L)));
        assertThat(entities.find("none")).isEmpty();
        assertThat(this.hub.find("@entity/" + type + "/pab")).isEmpty();
    }

    private Outcome replace(Handle account, String seen, String json) {
        return this.cluster.bean(LocalHub.class)
            .replaceState(ChildKey.of(account.id()),
                    new EntityMaintenance.Replacement(
                            EntityMaintenance.revisionOf(seen.getBytes(StandardCharsets.UTF_8)), json))
            .join()
            .outcome();
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void replacementIsValidatedAndConditional(String type) throws Refused {
        Handle account = holding(type, "replaced", 1);
        assertThat(replace(account, "{\"amounts\":[1]}", "{\"amonts\":[5]}")).isEqualTo(Outcome.INVALID);
        assertThat(replace(account, "{\"amounts\":[1]}", "{\"amounts\":[5.75]}")).isEqualTo(Outcome.INVALID);
        assertThat(replace(account, "{\"amounts\":[0]}", "{\"amounts\":[5]}")).isEqualTo(Outcome.CHANGED);
        assertThat(replace(account, "{\"amounts\":[1]}", "\ufeff{ \"amounts\": [7] }\r\n")).isEqualTo(Outcome.DONE);
        account.assertState(7L);
    }

    @Test
    @Tag("variation")
    void stateWithARenamedFieldStaysIntactUntilItIsRepaired() throws Refused {
        unreadableStateStaysIntactUntilItIsRepaired("{\"renamed\":[1],\"currency\":\"EUR\"}");
    }

    @Tag("variation")
    @ParameterizedTest
    @ValueSource(strings = { "{\"@version\":2,\"amounts\":[1]}", "\0PHSTAT\1cut" })
    void unreadableStateStaysIntactUntilItIsRepaired(String content) throws Refused {
        Handle account = holding("durable", FixedPlacement.id(), 1);
        this.hub.stop(account.id()).join().orThrow();
        this.cluster.jdbc()
            .update("update PROCESSHUB_ENTITY set content = ? where child_key = ?",
                    content.getBytes(StandardCharsets.UTF_8), account.id());
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(account.call()::amounts)
            .matches(ChildCallException::wasNotExecuted);
        assertThat(this.cluster.kit().members())
            .anyMatch((member) -> String.valueOf(member.bean(LocalHub.class).inspector().vitals().failedActivation())
                .contains(account.id()));
        assertThat(this.hub.entities("durable", Entries.class).list(account.entityId(), null, 1).entities())
            .singleElement()
            .matches((item) -> item.problem() != null);
        await().until(
                () -> this.cluster.bean(LocalHub.class).states().find(ChildKey.of(account.id())).lastError() != null);
        assertThat(replace(account, content, "{\"amounts\":[7]}")).isEqualTo(Outcome.DONE);
        account.assertState(7L);
    }

    @ParameterizedTest
    @ValueSource(strings = { "expiring", "expiring-memory" })
    void retentionSparesRecentWritesAlarmsAndPendingMessages(String type) throws Refused {
        Handle read = holding(type, "z-only-read", 1);
        holding(type, "alarmed", 1).call()
            .plain(script((a) -> a.child().setAlarm(Instant.parse("2999-01-01T00:00:00Z"))));
        holding(type, "written", 1);
        if (type.equals("expiring")) {
            this.hub.send(holding(type, "awaiting", 1).message((_) -> {
            }).after(Duration.ofDays(999)));
        }
        this.cluster.clock().advance(Duration.ofDays(6));
        holding(type, "written", 2);
        assertThat(read.call().amounts()).containsExactly(1L);
        this.cluster.clock().advance(Duration.ofDays(6));
        StoredEntities<Entries> entities = this.hub.entities(type, Entries.class);
        await().until(() -> entities.find(read.entityId()).isEmpty());
        assertThat(entities.list("", null, 9).entities()).hasSize(type.equals("expiring") ? 3 : 2);
        assertThat(read.call().amounts()).isEmpty();
    }

}
