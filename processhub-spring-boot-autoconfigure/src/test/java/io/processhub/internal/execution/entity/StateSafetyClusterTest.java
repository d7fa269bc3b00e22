package io.processhub.internal.execution.entity;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import io.processhub.CallOptions;
import io.processhub.ChildSpec;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.ProcessHubEvent;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Reads, failed calls and deletions must leave the right data behind. */
@Tag("state")
@Tag("entities")
@Tag("transactions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("variation")
class StateSafetyClusterTest {

    private final String url = H2Databases.url();

    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url, "sa", ""));

    private final ClusterTestKit cluster = TestApplications.kit(Tills.class)
        .properties("spring.datasource.url=" + this.url, "spring.datasource.username=sa",
                "processhub.durability.store=jdbc", "processhub.migration.cold-swap.handover=true");

    private String id = "";

    private String type = "";

    @BeforeAll
    void start() {
        this.cluster.start(2);
    }

    @AfterAll
    void stop() {
        this.cluster.close();
    }

    private Tills.Till create(String type) {
        this.type = type;
        this.id = FixedPlacement.id();
        if (!Tills.isEntity(type)) {
            this.cluster.hub().start(ChildSpec.of(this.id, type, null)).join().orThrow();
        }
        return Tills.till(this.cluster.hub(), type, this.id, CallOptions.defaults().withTimeout(TestApplications.LONG));
    }

    private String child() {
        return "@entity/" + this.type + "/" + this.id;
    }

    private void passivate() {
        Tills.probe.advance(Duration.ofMinutes(11));
        await().until(() -> this.cluster.hub().find(child()).isEmpty());
    }

    private CompletableFuture<?> move() {
        TestMember holder = this.cluster.awaitRunning(child());
        return holder.hub()
            .move(child(),
                    this.cluster.members().get(1 - this.cluster.members().indexOf(holder)).hub().localMember().id());
    }

    private CompletableFuture<?> delete() {
        return this.cluster.hub()
            .deleteEntity(Tills.Till.class, this.id, CallOptions.defaults().withEntityType(this.type));
    }

    private Tills.Till storedAs(String content) {
        Tills.Till till = create("durable");
        till.add(1);
        passivate();
        this.jdbc.update("update PROCESSHUB_ENTITY set content = ? where child_key = ?",
                content.getBytes(StandardCharsets.UTF_8), child());
        return till;
    }

    @Test
    void renamedFieldIsRejectedAndStaysInTheRow() {
        assertThatThrownBy(() -> storedAs("{\"balance\":700}").add(1)).hasMessageContaining("may have been renamed");
        assertThat(this.jdbc.queryForObject("select content from PROCESSHUB_ENTITY where child_key = ?", byte[].class,
                child()))
            .asString(StandardCharsets.UTF_8)
            .contains("{\"balance\":700}");
    }

    @Test
    void readingMovingAndPassivatingKeepTheStateOfAnotherVersion() {
        String content = "{\"cents\":0,\"currency\":\"EUR\"}";
        Tills.Till till = storedAs(content);
        assertThat(till.cents()).isZero();
        move().join();
        assertThat(till.cents()).isZero();
        passivate();
        assertThat(this.jdbc.queryForObject("select content from PROCESSHUB_ENTITY where child_key = ?", byte[].class,
                child()))
            .asString(StandardCharsets.UTF_8)
            .contains(content);
    }

    @ParameterizedTest
    @ValueSource(strings = { "{\"cents\":\"GOLD\"}", "\0PHSTAT\1cut" })
    void unreadableEntityCanBeDeleted(String content) {
        Tills.Till till = storedAs(content);
        assertThatThrownBy(till::cents).hasMessageContaining("could not be activated");
        delete().join();
        assertThat(till.add(3)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void deletionDuringAMoveIsFinal(String type) {
        Tills.Till till = create(type);
        till.add(100);
        CompletableFuture<Void> held = Tills.probe.block("receive");
        CompletableFuture<?> deleted = delete();
        await().until(Tills.probe.blockers::isEmpty);
        TestMember holder = this.cluster.awaitRunning(child());
        CompletableFuture<ProcessHubEvent> deferred = new CompletableFuture<>();
        holder.bean(HookRegistry.class)
            .register(Hook.of(type, ProcessHubEvent.MigrationDeferred.class, deferred::complete));
        CompletableFuture<?> moved = move();
        await().until(deferred::isDone);
        held.complete(null);
        deleted.join();
        await().until(moved::isDone);
        assertThat(till.cents()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory", "parallel", "appending", "ordinary", "running" })
    void retryOfAFailedCallAppliesItsChangeOnce(String type) {
        Tills.Till till = create(type);
        till.add(5);
        Tills.mailFails.add(this.id);
        assertThatThrownBy(() -> till.add(100)).hasMessageContaining("mail server");
        assertThat(till.add(100)).isEqualTo(105);
        Tills.mailFails.add(this.id);
        assertThatThrownBy(() -> till.addLater(100).join()).hasMessageContaining("mail server");
        assertThat(till.addLater(100).join()).isEqualTo(205);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory", "appending" })
    void passivationStoresEarlierUnsavedChangesButNothingOfAFailedCall(String type) {
        Tills.Till till = create(type);
        till.addUnsaved(7);
        Tills.mailFails.add(this.id);
        assertThatThrownBy(() -> till.add(100)).hasMessageContaining("mail server");
        Tills.mailFails.add(this.id);
        assertThatThrownBy(() -> till.wakeAt(Instant.parse("2100-01-01T00:00:00Z")))
            .hasMessageContaining("mail server");
        passivate();
        assertThat(till.cents()).isEqualTo(7);
        assertThat(till.hasAlarm()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "ordinary", "running", "appending" })
    void alarmThatSetsTheNextAlarmAndThenThrowsIsRetried(String type) {
        Tills.Till till = create(type);
        till.wakeAt(Tills.probe.instant().plusSeconds(1));
        Tills.mailFails.add(this.id);
        Tills.probe.advance(Duration.ofSeconds(1));
        await().until(() -> !Tills.mailFails.contains(this.id));
        assertThat(till.cents()).isZero();
        Tills.probe.advance(Duration.ofSeconds(5));
        await().until(() -> till.cents() == 1);
    }

    @Test
    void checkpointDoesNotSurviveARollback() {
        Tills.Till till = create("ordinary");
        till.checkpointInTransaction(5, true);
        till.checkpointInTransaction(9, false);
        this.cluster.hub().restart(this.id);
        assertThat(await().ignoreExceptions().until(till::cents, (cents) -> cents != 0)).isEqualTo(5);
    }

    @Test
    void saveWithinATransactionFails() {
        Tills.Till till = create("durable");
        till.add(1);
        assertThatThrownBy(() -> till.addInTransaction(1)).hasMessageContaining("replace Handover with a State");
        assertThat(till.cents()).isEqualTo(1);
    }

}
