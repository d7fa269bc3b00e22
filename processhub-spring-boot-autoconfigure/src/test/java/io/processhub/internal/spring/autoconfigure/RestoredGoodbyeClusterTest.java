package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.storage.jdbc.JdbcMemberTable;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.FixedPlacement;
import io.processhub.support.PostgresServer;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Restores a backup that was taken after the last member had stopped gracefully. */
@Tag("database")
@Tag("cluster")
@Tag("long")
class RestoredGoodbyeClusterTest {

    @AutoClose
    private final PostgresServer server = PostgresServer.startOrSkip();

    private static TestApplications applications(String url) {
        return TestApplications.withPreset(url, "processhub.durability.initialize-schema=always");
    }

    private static Duration unrestoredFor(String url) {
        MemberTable table = new JdbcMemberTable(
                new SqlExecutor(new DriverManagerDataSource(url), Duration.ofSeconds(30)), "PROCESSHUB_MEMBER", "any",
                false);
        return table.unrestoredFor();
    }

    /** Leave a database whose next member need not wait. */
    private void runAndStopAMember() {
        try (TestApplications first = applications(this.server.url())) {
            first.startAll(1, Application.class)
                .getFirst()
                .start(ChildSpec.of("a", SleepingChild.class))
                .join()
                .orThrow();
        }
        await().until(() -> unrestoredFor(this.server.url()).toSeconds() >= 3);
    }

    @Test
    void noCopyOfTheDatabaseHasAProof() {
        runAndStopAMember();
        this.server.jdbc().execute("vacuum (full, freeze) PROCESSHUB_MEMBER");
        assertThat(unrestoredFor(this.server.url())).isPositive();

        String template = this.server.url().replaceFirst("/postgres\\b", "/template1");
        new JdbcTemplate(new DriverManagerDataSource(template)).execute("create database copy template postgres");
        assertThat(unrestoredFor(template.replace("/template1", "/copy"))).as("a copy from a template").isZero();
        try (PostgresServer replica = this.server.startReplica(false)) {
            replica.stopReplicating(this.server);
            replica.promote();
            assertThat(unrestoredFor(replica.url())).as("a physical copy").isZero();
        }
        this.server.backUp();
        this.server.restore();
        assertThat(unrestoredFor(this.server.url())).as("a logical restore").isZero();
    }

    /** The second member also needs the proof for the arbiter's empty voter set. */
    @Test
    void membersThatMayNotQueryTheProofStartWithoutIt() {
        this.server.jdbc()
            .execute("create role shop login; grant create on schema public to shop;"
                    + " revoke select on pg_database from public");
        for (int run = 0; run < 2; run++) {
            try (TestApplications members = applications(this.server.url().replaceFirst("user=\\w+", "user=shop"))) {
                ProcessHubTemplate hub = members.startHub(Application.class);
                await().until(() -> hub.quorum().held());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void aNewMemberJoinsTheRunningOneThatTheRestoreHasHidden(boolean physical) throws Exception {
        runAndStopAMember();
        this.server.backUp();
        try (PostgresServer replica = this.server.startReplica(false);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(this.server.url());
                TestApplications running = applications(endpoint.url())) {
            replica.stopReplicating(this.server);
            replica.promote();
            ProcessHubTemplate hidden = running.startAll(1, Application.class).getFirst();
            PostgresServer restored = physical ? replica : this.server;

            // The running member cannot write until the new one has seen an empty table.
            endpoint.switchTo("jdbc:postgresql://127.0.0.1:" + FixedPlacement.ports() + "/postgres");
            this.server.jdbc()
                .queryForList("select pg_terminate_backend(pid) from pg_stat_activity"
                        + " where backend_type = 'client backend' and pid <> pg_backend_pid()");
            if (!physical) {
                this.server.restore();
            }
            try (TestApplications starting = applications(restored.url())) {
                CompletableFuture<ProcessHubTemplate> start = CompletableFuture
                    .supplyAsync(() -> starting.startHub(Application.class), Thread::startVirtualThread);
                await().until(() -> !restored.jdbc()
                    .queryForList("select 1 from PROCESSHUB_MEMBER where not call_only and cluster_name not like '@%'")
                    .isEmpty());
                endpoint.switchTo(restored.url());

                assertThat(TestApplications.get(start).members()).first().isEqualTo(hidden.localMember());
                await().until(() -> hidden.members().size() == 2 && hidden.quorum().held());
                assertThat(restored.jdbc().queryForObject("select voters from PROCESSHUB_RULING", String.class))
                    .contains(hidden.localMember().id().value());
            }
        }
    }

    @Import({ TestApplications.Plain.class, TestApplications.Database.class, SleepingChild.class })
    static class Application {

    }

}
