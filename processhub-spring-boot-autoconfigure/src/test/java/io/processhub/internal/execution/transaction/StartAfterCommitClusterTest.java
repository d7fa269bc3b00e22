package io.processhub.internal.execution.transaction;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.support.TestHubs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests starts and stops that are deferred until the application's transaction commits.
 */
@Tag("transactions")
@Tag("supervision")
class StartAfterCommitClusterTest {

    private static final StartOptions OPTIONS = StartOptions.defaults().afterCommit(true);

    private static final EmbeddedDatabase database = new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2)
        .generateUniqueName(true)
        .build();

    private static final TestHubs hubs = new TestHubs();

    private static ProcessHubTemplate hub;

    private final TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(database));

    @BeforeAll
    static void join() throws InterruptedException {
        hub = hubs.join().template;
    }

    @AfterAll
    static void close() {
        hubs.close();
        database.shutdown();
    }

    private static CompletableFuture<StartResult> start(String id) {
        return hub.startAll(List.of(ChildSpec.of(id, "idle", null)), OPTIONS);
    }

    @Test
    void theChildStartsWhenTheTransactionHasBeenCommitted() throws Exception {
        CompletableFuture<StartResult> answer = this.transaction.execute((status) -> {
            CompletableFuture<StartResult> pending = start("committed");
            assertThat(pending).isNotDone();
            assertThat(hub.find("committed")).isEmpty();
            return pending;
        });
        assertThat(answer.get(30, TimeUnit.SECONDS).orThrow().ids()).containsExactly("committed");
    }

    @Test
    void theChildDoesNotStartIfTheTransactionIsRolledBack() {
        CompletableFuture<StartResult> answer = this.transaction.execute((status) -> {
            status.setRollbackOnly();
            return start("rolled-back");
        });
        assertThat(answer).isCancelled();
        assertThat(hub.find("rolled-back")).isEmpty();
    }

    @Test
    void startFromAfterCommitCallbackSucceeds() throws Exception {
        CompletableFuture<StartResult> answer = new CompletableFuture<>();
        this.transaction.executeWithoutResult(
                (status) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

                    @Override
                    public void afterCommit() {
                        start("after").thenAccept(answer::complete);
                    }

                }));
        assertThat(answer.get(30, TimeUnit.SECONDS).orThrow().ids()).containsExactly("after");
    }

    @Test
    void stopWaitsForTheCommitOfAWritingTransaction() {
        start("stopped").join().orThrow();
        assertThat(this.transaction.<CompletableFuture<StopResult>>execute((status) -> {
            status.setRollbackOnly();
            return hub.stop("stopped");
        })).isCancelled();
        assertThat(this.transaction.<CompletableFuture<StopResult>>execute((status) -> {
            Object savepoint = status.createSavepoint();
            CompletableFuture<StopResult> undone = hub.stop("stopped");
            status.rollbackToSavepoint(savepoint);
            return undone;
        })).isCancelled();
        assertThat(hub.find("stopped")).isPresent();

        CompletableFuture<Boolean> existed = this.transaction.execute((status) -> {
            CompletableFuture<Boolean> pending = hub.stopIfPresent("stopped");
            status.rollbackToSavepoint(status.createSavepoint());
            assertThat(pending).isNotDone();
            return pending;
        });
        assertThat(existed.join()).isTrue();
    }

    @Test
    void stopDoesNotWaitForAReadOnlyTransaction() {
        start("read").join().orThrow();
        this.transaction.setReadOnly(true);
        this.transaction.executeWithoutResult((_) -> hub.stop("read").join().orThrow());
    }

    @Test
    void childStartsImmediatelyWithoutTransaction() throws Exception {
        assertThat(start("alone").get(30, TimeUnit.SECONDS).orThrow().ids()).containsExactly("alone");
    }

}
