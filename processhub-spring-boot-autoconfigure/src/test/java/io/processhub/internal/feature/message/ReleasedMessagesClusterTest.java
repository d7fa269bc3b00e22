package io.processhub.internal.feature.message;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

import javax.sql.DataSource;

import io.processhub.CallOptions;
import io.processhub.ChildRecord;
import io.processhub.IdempotencyConflictException;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.H2Databases;
import io.processhub.support.Schemas;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import stored10.StoredKept;
import stored11.StoredOwner;
import stored11.StoredRecords;
import stored12.StoredSelf;
import stored12.StoredSelf.PurseApi;
import stored4.StoredStates;
import stored4.StoredStates.WalletApi;
import stored7.StoredGroups;
import stored7.StoredGroups.TallyApi;
import stored8.StoredFailures;
import stored9.StoredReplicas;
import stored9.StoredReplicas.FeedApi;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Starts a member on the dumps of c429e318 and later releases, after the script. */
@Tag("upgrades")
@Tag("messages")
@Tag("state")
@Tag("transactions")
class ReleasedMessagesClusterTest {

    @Test
    @Tag("variation")
    void statesKeysMessagesAndDeadLettersAreRead() {
        String url = H2Databases.url();
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url, "sa", ""));
        upgrade("c429e318", jdbc.getDataSource());
        assertIntact(url, jdbc, "2026-12-29T11:00:00Z");
    }

    @Tag("extended")
    @Test
    void aBackupOfARunningMemberWithThePresetIsRead() {
        try (TestDatabase server = TestDatabase.postgres()) {
            JdbcTemplate jdbc = server.jdbc();
            upgrade("c212cecf", server.database());
            assertIntact(server.url(), jdbc, "2026-12-30T11:00:00Z", "processhub.preset=database");
        }
    }

    @Tag("extended")
    @Test
    void groupsPrioritiesAndPausesAreRead() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("1193e669", server.database());
            try (ClusterTestKit kit = TestApplications.kit(StoredGroups.class)
                .clock(new TestClock(Instant.parse("2027-01-01T11:00:00Z")))
                .properties("spring.datasource.url=" + server.url(), "processhub.hub-id=stored",
                        "processhub.preset=database", "processhub.messages.receivers.tally.max-per-second=20")
                .start(1)) {
                ProcessHubTemplate hub = kit.hub();
                await().ignoreExceptions().until(() -> hub.entity(TallyApi.class, "delayed").add(0) == 30);
                assertThat(hub.messagePauses()).hasSize(1);
                assertThat(hub.entity(TallyApi.class, "paused").add(0)).isZero();
                hub.resumeMessages(MessageSelector.ofGroup("acme Ü"));
                await().until(() -> hub.entity(TallyApi.class, "paused").add(0) == 6);
                assertThat(hub.entity(TallyApi.class, "keyed", CallOptions.idempotent("first")).add(7)).isEqualTo(7);
            }
        }
    }

    @Tag("extended")
    @Test
    void lastAttemptsAndTheOrderOfKeyedListsAreRead() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("3044e2e6", server.database());
            try (ClusterTestKit kit = TestApplications.kit(StoredFailures.class)
                .clock(new TestClock(Instant.parse("2027-01-03T11:00:00Z")))
                .properties("spring.datasource.url=" + server.url(), "processhub.hub-id=stored",
                        "processhub.preset=database", "spring.main.web-application-type=servlet", "server.port=0",
                        "management.endpoints.web.exposure.include=*")
                .start(1)) {
                StoredFailures.TallyApi keyed = kit.hub()
                    .entity(StoredFailures.TallyApi.class, "keyed",
                            CallOptions.idempotent("first").withTimeout(TestApplications.LONG));
                assertThat(keyed.add(List.of(3L, 4L))).isEqualTo(7);
                assertThatThrownBy(() -> keyed.add(List.of(4L, 3L))).isInstanceOf(IdempotencyConflictException.class);
                WebMember member = WebMember.of(kit.members().getFirst().context());
                assertThat(member.get("/processhub/stored/messages?state=dead").list("messages"))
                    .map((row) -> row.path("errorSummary").asString())
                    .singleElement()
                    .asString()
                    .contains("IllegalStateException");
                assertThat(member.get("/processhub/stored/messages?state=pending").list("messages"))
                    .map((row) -> row.path("cause").asString())
                    .containsExactly("POSTPONEMENT");
            }
        }
    }

    @Tag("extended")
    @Test
    void replicasAndDeclaredPausesAreRead() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("72989c54", server.database());
            try (ClusterTestKit kit = TestApplications.kit(StoredReplicas.class)
                .properties("spring.datasource.url=" + server.url(), "processhub.hub-id=stored",
                        "processhub.preset=database")
                .start(1)) {
                ProcessHubTemplate hub = kit.hub();
                kit.awaitRunning("premium");
                assertThat(hub.find("premium").orElseThrow().spec().replicas()).hasValue(2);
                assertThat(hub.client(FeedApi.class, "premium").advance(0)).isEqualTo(41);
                ChildRecord resting = await().until(() -> hub.find("resting Ü"), Optional::isPresent).orElseThrow();
                assertThat(resting.isPaused()).isTrue();
                assertThat(resting.claims()).isEmpty();
                hub.update(resting.spec().paused(false)).join().orThrow();
                kit.awaitRunning("resting Ü");
                assertThat(hub.client(FeedApi.class, "resting Ü").advance(0)).isEqualTo(7);
            }
        }
    }

    @Tag("extended")
    @Test
    void childThatItsSourceHasRemovedKeepsItsState() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("c7e0b2ac", server.database());
            try (ClusterTestKit kit = TestApplications.kit(StoredKept.class)
                .properties("spring.datasource.url=" + server.url(), "processhub.hub-id=stored",
                        "processhub.preset=database", "processhub.sources.keep-removed=3650d")
                .start(1)) {
                ProcessHubTemplate hub = kit.hub();
                StoredKept application = kit.awaitRunning("steady").bean(StoredKept.class);
                hub.refreshAsync().join();
                assertThat(hub.client(StoredKept.FeedApi.class, "steady").advance(0)).isEqualTo(41);
                ChildRecord kept = await().until(() -> hub.find("kept Ü"), Optional::isPresent).orElseThrow();
                assertThat(kept.isPaused()).isTrue();
                assertThat(application.started).doesNotContain("kept Ü");
                application.listed.add("kept Ü");
                hub.refreshAsync().join();
                kit.awaitRunning("kept Ü");
                assertThat(hub.client(StoredKept.FeedApi.class, "kept Ü").advance(0)).isEqualTo(7);
            }
        }
    }

    @Tag("extended")
    @Test
    void keysOfAHandoverAreHonoredBeforeAndAfterTheSwitchToAState() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("fc203021", server.database());
            for (Class<?> desk : List.of(StoredOwner.HandoverDesk.class, StoredOwner.StateDesk.class)) {
                try (ClusterTestKit kit = TestApplications.kit(StoredOwner.class, desk)
                    .clock(new TestClock(Instant.parse("2027-01-08T13:00:00Z")))
                    .properties("spring.datasource.url=" + server.url(), "spring.application.name=stored",
                            "processhub.hub-id=default", "processhub.preset=database")
                    .start(1)) {
                    ProcessHubTemplate hub = kit.hub();
                    kit.awaitRunning("desk");
                    assertThat(
                            hub.client(StoredOwner.DeskApi.class, "desk", CallOptions.idempotent("order-1")).order(5))
                        .isEqualTo(5);
                    assertThat(hub.client(StoredOwner.DeskApi.class, "desk").order(0)).isEqualTo(7);
                    assertThat(hub.entity(StoredOwner.TillApi.class, "till Ü").sell(0)).isEqualTo(30);
                }
            }
        }
    }

    @Tag("extended")
    @Test
    void entitiesThatWereActiveUnderBoundedLoadContinueInRanges() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("fc203021-bounded-load", server.database());
            try (ClusterTestKit kit = TestApplications.kit(StoredRecords.class)
                .clock(new TestClock(Instant.parse("2027-01-08T13:00:00Z")))
                .properties("spring.datasource.url=" + server.url(), "processhub.hub-id=stored",
                        "processhub.preset=database", "processhub.distribution.strategy=bounded-load")
                .start(1)) {
                List.of("alarm Ü", "message").forEach((id) -> kit.awaitActive(StoredRecords.MeterApi.class, id));
                await().untilAsserted(() -> assertThat(List.of("plain", "alarm Ü", "message"))
                    .map((id) -> kit.hub().entity(StoredRecords.MeterApi.class, id).add(0))
                    .containsExactly(7L, 107L, 37L));
                assertThat(
                        kit.hub().entity(StoredRecords.MeterApi.class, "plain", CallOptions.idempotent("first")).add(7))
                    .isEqualTo(7);
            }
        }
    }

    @Tag("extended")
    @Test
    void usersOfKeysAndPausedGroupsAreRead() {
        try (TestDatabase server = TestDatabase.postgres()) {
            upgrade("e7490001", server.database());
            try (ClusterTestKit kit = TestApplications.kit(StoredSelf.class)
                .clock(new TestClock(Instant.parse("2027-01-09T15:00:00Z")))
                .properties("spring.datasource.url=" + server.url(), "spring.application.name=stored",
                        "processhub.hub-id=default", "processhub.preset=database")
                .start(1)) {
                ProcessHubTemplate hub = kit.hub();
                PurseApi purse = hub.entity(PurseApi.class, "purse Ü");
                PurseApi keyed = hub.entity(PurseApi.class, "purse Ü", CallOptions.idempotent("deposit-1"));
                assertThat(as("ada", () -> keyed.add(5))).isEqualTo(5);
                assertThatThrownBy(() -> as("bob", () -> keyed.add(5)))
                    .isInstanceOf(IdempotencyConflictException.class);
                assertThat(keyed.add(5)).isEqualTo(5);
                assertThat(hub.messagePauses()).hasSize(1);
                assertThat(purse.add(0)).isEqualTo(7);
                assertThat(hub.resumeMessages(MessageSelector.ofGroup("tenant Ü"))).isTrue();
                await().until(() -> purse.add(0) == 37);
                assertThat(hub.messagePauses()).isEmpty();
            }
        }
    }

    private static long as(String user, LongSupplier call) {
        SecurityContextHolder.getContext()
            .setAuthentication(UsernamePasswordAuthenticationToken.authenticated(user, null, List.of()));
        try {
            return call.getAsLong();
        }
        finally {
            SecurityContextHolder.clearContext();
        }
    }

    private static void upgrade(String release, DataSource database) {
        Schemas.restore(release, database);
        Schemas.runScript(database);
    }

    private static void assertIntact(String url, JdbcTemplate jdbc, String now, String... properties) {
        try (ClusterTestKit kit = TestApplications.kit(StoredStates.class)
            .clock(new TestClock(Instant.parse(now)))
            .properties("spring.datasource.url=" + url, "processhub.hub-id=stored", "processhub.durability.store=jdbc",
                    "processhub.durability.cluster-settle=100ms")
            .properties(properties)
            .start(1)) {
            ProcessHubTemplate hub = kit.hub();
            await().untilAsserted(
                    () -> assertThat(jdbc.queryForList("select status from PROCESSHUB_MESSAGE", String.class))
                        .containsExactlyInAnyOrder("DEAD", "COMPENSATED"));
            assertThat(hub.entity(WalletApi.class, "Zoë/42", CallOptions.idempotent("first")).add(500)).isEqualTo(500);
            assertThat(List.of("Zoë/42", "later", "refunded")).map((id) -> hub.entity(WalletApi.class, id).add(0))
                .containsExactly(520L, 3L, 9L);
            kit.awaitRunning("position");
            assertThat(hub.client(StoredStates.CounterApi.class, "position").next()).isEqualTo(2);
        }
    }

}
