package io.processhub.internal.execution.transaction;

import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildSpec;
import io.processhub.ErasureSelector;
import io.processhub.Handover;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubOperations;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartResult;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.feature.erasure.FinalSearch;
import io.processhub.internal.support.context.Requester;
import io.processhub.support.H2Databases;
import io.processhub.support.Seeds;
import io.processhub.support.TestApplications;
import io.processhub.support.Timings;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Operations on a child keep their order in and around a transaction. */
@Tag("transactions")
@Tag("entities")
@Tag("extended")
class OperationOrderClusterTest {

    private static final CallOptions DURABLE = CallOptions.defaults().withEntityType("durable");

    private static final Map<String, Consumer<ChildContext<Void>>> feedWork = new ConcurrentHashMap<>();

    private static AccountCluster cluster;

    private static ProcessHubTemplate hub;

    private static TransactionTemplate sql;

    private static TransactionTemplate jms;

    @BeforeAll
    static void start() {
        cluster = new AccountCluster(H2Databases.url(), List.of(Accounts.class, Application.class),
                "processhub.messages.max-attempts=1000", "spring.datasource.hikari.maximum-pool-size=40");
        hub = cluster.kit().members().getFirst().hub();
        sql = cluster.bean(TransactionTemplate.class);
        jms = new TransactionTemplate(
                cluster.kit().members().getFirst().context().getBean("broker", JmsTransactionManager.class));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static CompletableFuture<?> delete(Handle entity) {
        return hub.deleteEntity(Accounts.Account.class, entity.entityId(), DURABLE);
    }

    private static Handle accountWith(long amount) throws Refused {
        Handle account = cluster.create("durable");
        account.call().plain(script((a) -> a.add(amount)));
        return account;
    }

    @Tag("scaled")
    @Test
    void sequencesMatchTheModel() {
        Seeds.run(10, (seed) -> new OperationSequence(cluster, sql, jms, seed, false).verify());
    }

    /** These run together, because each erasure waits for several seconds. */
    @Tag("long")
    @Test
    void sequencesWithErasuresMatchTheModel() {
        long first = Seeds.one();
        LongStream.range(first, first + 12)
            .mapToObj((seed) -> CompletableFuture.runAsync(new OperationSequence(cluster, sql, jms, seed, true)::verify,
                    Thread::startVirtualThread))
            .toList()
            .forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @ValueSource(strings = { "delete", "entity", "prefix", "group" })
    void messageIsRejectedInTheTransactionThatRemovesItAndSurvivesAfterward(String removal) throws Refused {
        Handle account = accountWith(1);
        Runnable send = () -> hub.send(account.message((a) -> a.add(2)).inGroup("tenant"));
        try (FinalSearch _ = FinalSearch.withoutWait()) {
            sql.executeWithoutResult((_) -> {
                var _ = switch (removal) {
                    case "delete" -> delete(account);
                    case "entity" -> hub.erase(ErasureSelector.ofEntity("durable", account.entityId()));
                    case "prefix" -> hub.erase(ErasureSelector.ofPrefix(account.entityId()));
                    default -> hub.erase(ErasureSelector.ofGroup("tenant"));
                };
                assertThatIllegalStateException().isThrownBy(send::run).withMessageContaining("only after the commit");
            });
            send.run();
        }
        account.awaitState(removal.equals("group") ? new Long[] { 1L, 2L } : new Long[] { 2L });
    }

    @Test
    void deletionCannotOvertakeAMessageOfItsTransaction() throws Refused {
        Handle account = accountWith(1);
        sql.executeWithoutResult((_) -> {
            hub.send(account.message((a) -> a.add(2)));
            assertThatIllegalStateException().isThrownBy(() -> delete(account));
        });
        account.awaitState(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = { "none", "transaction", "group", "calls" })
    void deletionFollowsACommittedMessage(String style) throws Refused {
        Handle sender = cluster.create("durable");
        for (int i = 0; i < 10; i++) {
            Handle account = accountWith(1);
            HubMessage message = account.message((a) -> a.add(2));
            switch (style) {
                case "none" -> hub.send(message);
                case "transaction" -> sql.executeWithoutResult((_) -> hub.send(message));
                case "group" -> hub.send(message.inGroup("tenant"));
                default -> sender.call().plain(script((a) -> a.hub().send(message)));
            }
            if (style.equals("calls")) {
                sender.call()
                    .plain(script(
                            (a) -> a.hub().deleteEntity(Accounts.Account.class, account.entityId(), DURABLE).join()));
            }
            else {
                delete(account).join();
            }
            assertThat(account.inbox()).isEmpty();
            assertThat(account.call().amounts()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "none", "transaction", "state", "call" })
    void deletionByRunFollowsAnyMessageOfItsChild(String style) throws Refused {
        Handle account = accountWith(1);
        CompletableFuture<Boolean> called = new CompletableFuture<>();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        HubMessage message = account.message((a) -> {
            failure.join();
            a.add(2);
        });
        Handle sender = cluster.start("running", script((a) -> {
            switch (style) {
                case "none" -> a.hub().send(message);
                case "transaction" -> a.repository().required(() -> a.hub().send(message));
                case "state" -> a.repository().required(() -> {
                    a.state().set(new Accounts.Entries(List.of(5L)));
                    a.hub().send(message);
                });
                default -> called.join();
            }
            failure.complete(catchThrowable(() -> deleteQuickly(a.hub(), account)));
        }));
        if (style.equals("call")) {
            sender.call().plain(script((a) -> a.hub().send(message)));
            called.complete(true);
        }
        assertThat(failure.join()).hasMessageContaining("earlier message");
        account.awaitState(1L, 2L);
    }

    private static void deleteQuickly(ProcessHubOperations caller, Handle entity) {
        caller.deleteEntity(Accounts.Account.class, entity.entityId(), DURABLE.withTimeout(Duration.ofMillis(200)))
            .join();
    }

    /**
     * Another member can still deliver for a second, unless it reads the pauses again.
     */
    private static void pauseEverywhere(String group) {
        hub.pauseMessages(MessageSelector.ofGroup(group));
        assertThat(cluster.kit().members().getLast().hub().messagePauses())
            .anyMatch((pause) -> group.equals(pause.messages().group()));
    }

    @Test
    void deletionFollowsAMessageFromBeforeARestartOfTheHub() throws Refused {
        Handle account = accountWith(1);
        pauseEverywhere("restart");
        String id = hub.send(account.message((a) -> a.add(2)).inGroup("restart"));
        hub.stopHub().join();
        hub.startHub().join();
        await().ignoreExceptions().until(() -> account.call().amounts().equals(List.of(1L)));

        assertThatThrownBy(() -> deleteQuickly(hub, account)).hasMessageContaining("earlier message " + id);
        hub.resumeMessages(MessageSelector.ofGroup("restart"));
        account.awaitState(1L, 2L);
    }

    @Test
    void deletionFailsWhileItsSendersMessageWaits() throws Refused {
        Handle account = accountWith(1);
        pauseEverywhere("held");
        String id = hub.send(account.message((a) -> a.add(2)).inGroup("held"));
        assertThatThrownBy(() -> deleteQuickly(hub, account)).hasMessageContaining("earlier message " + id);
        assertThat(account.call().amounts()).containsExactly(1L);

        CompletableFuture.supplyAsync(() -> delete(account), Thread::startVirtualThread).join().join();
        new Requester("endpoint", "ada").run(() -> delete(account)).join();
        hub.resumeMessages(MessageSelector.ofGroup("held"));
        account.awaitState(2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void childsLaterCallFollowsItsWaitingDeletion(boolean sends) throws Refused {
        Handle sender = cluster.create("durable");
        Handle account = accountWith(1);
        CompletableFuture<Void> release = new CompletableFuture<>();
        sender.call().plain(script((a) -> a.hub().send(account.message((_) -> release.join()))));
        sender.call().plain(script((a) -> {
            var _ = a.hub().deleteEntity(Accounts.Account.class, account.entityId(), DURABLE);
        }));
        sender.call().plain(script((a) -> {
            release.complete(null);
            if (sends) {
                a.hub().send(account.message((other) -> other.add(2)));
            }
            else {
                a.hub()
                    .entity(Accounts.Account.class, account.entityId(), DURABLE)
                    .plain(script((other) -> other.add(2)));
            }
        }));
        account.awaitState(2L);
    }

    @RepeatedTest(10)
    void deletionFollowsTheMessageOfAPipelinedCall() throws Refused {
        Handle sender = cluster.create("durable");
        Handle account = accountWith(1);
        String deletion = script(
                (a) -> a.hub().deleteEntity(Accounts.Account.class, account.entityId(), DURABLE).join());
        List<CompletableFuture<Long>> nextCall = new ArrayList<>();
        sender.call().plain(script((a) -> {
            nextCall.add(a.hub().client(Accounts.Account.class, sender.id()).later(deletion, script((_) -> {
            })));
            a.add(1);
            a.hub().send(account.message((other) -> other.add(2)));
        }));
        nextCall.getFirst().join();
        assertThat(account.inbox()).isEmpty();
        assertThat(account.call().amounts()).isEmpty();
    }

    @RepeatedTest(10)
    void deletionOfTheCallerIsReportedAsADeadlock() {
        Handle caller = cluster.create("durable");
        String deletion = script(
                (a) -> a.hub().deleteEntity(Accounts.Account.class, caller.entityId(), DURABLE).join());
        assertThatThrownBy(() -> caller.call().plain(script((_) -> cluster.create("durable").call().plain(deletion))))
            .hasMessageContaining("Deadlock");
    }

    @Test
    void delayedMessageDoesNotHoldBackADeletion() throws Refused {
        Handle account = accountWith(1);
        hub.send(account.message((a) -> a.add(2)).after(Duration.ofDays(1000)));
        delete(account).join();
        assertThat(account.call().amounts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({ "durable, false", "durable, true", "stateless, false", "stateless, true" })
    void deletionCannotOvertakeAMessageOfItsCall(String sender, boolean inTransaction) throws Refused {
        Handle account = accountWith(1);
        Handle child = cluster.create(sender);
        child.call().plain(script((a) -> {
            a.hub().send(account.message((other) -> other.add(2)));
            Runnable deletion = () -> assertThatIllegalStateException()
                .isThrownBy(() -> a.hub().deleteEntity(Accounts.Account.class, account.entityId(), DURABLE))
                .withMessageContaining("Let the receiver");
            if (inTransaction) {
                a.repository().required(deletion);
            }
            else {
                deletion.run();
            }
        }));
        account.awaitState(1L, 2L);

        child.call()
            .plain(script((a) -> a.hub().deleteEntity(Accounts.Account.class, account.entityId(), DURABLE).join()));
        assertThat(account.call().amounts()).isEmpty();
    }

    @Test
    void entityCannotSendItselfAMessageThatItsDeletionWouldRemove() throws Refused {
        Handle account = accountWith(1);
        assertThatThrownBy(() -> account.call().plain(script((a) -> {
            account.delete();
            a.hub().send(account.message((same) -> same.add(2)));
        }))).hasMessageContaining("has deleted itself");
        account.assertState(1L);
    }

    @Test
    void startFromATransactionalEventListenerFollowsTheStop() {
        for (int i = 0; i < 20; i++) {
            Handle child = cluster.create("ordinary");
            Restart restart = new Restart(child.id(), new ArrayList<>());
            sql.executeWithoutResult((_) -> {
                var _ = hub.stop(child.id());
                cluster.kit().members().getFirst().context().publishEvent(restart);
            });
            assertThat(restart.results().getFirst().join().errors()).isEmpty();
            assertThat(child.call().amounts()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "join", "allOf", "mono", "thenCompose" })
    void waitWithinTheTransactionTimesOut(String style) throws Refused {
        Handle account = accountWith(1);
        CompletableFuture<Throwable> failure = CompletableFuture
            .supplyAsync(() -> catchThrowable(() -> sql.executeWithoutResult((_) -> {
                CompletableFuture<?> deletion = hub.deleteEntity(Accounts.Account.class, account.entityId(),
                        DURABLE.withTimeout(Duration.ofMillis(200)));
                var _ = switch (style) {
                    case "join" -> deletion.join();
                    case "allOf" -> CompletableFuture.allOf(deletion).join();
                    case "mono" -> Mono.fromFuture(deletion).block();
                    default -> CompletableFuture.completedFuture(1).thenCompose((_) -> deletion).join();
                };
            })), Thread::startVirtualThread);
        assertThat(TestApplications.get(failure)).hasMessageContaining("transaction is still open");
        assertThat(account.call().amounts()).containsExactly(1L);
    }

    @Test
    void deletionFollowsACommitThatOutlastsItsFuture() throws Refused {
        Handle account = accountWith(1);
        sql.executeWithoutResult((_) -> assertThat(hub.deleteEntity(Accounts.Account.class, account.entityId(),
                DURABLE.withTimeout(Duration.ofSeconds(2))))
            .failsWithin(TestApplications.LONG)
            .withThrowableThat()
            .withMessageContaining("transaction is still open"));
        assertThat(account.call().amounts()).isEmpty();
    }

    @Test
    void unknownOutcomeFailsTheFuture() throws Refused {
        Handle account = accountWith(1);
        List<CompletableFuture<?>> deletion = new ArrayList<>();
        TransactionTemplate unconfirmed = new TransactionTemplate(
                new DataSourceTransactionManager(cluster.bean(DataSource.class)) {
                    @Override
                    protected void doCommit(DefaultTransactionStatus status) {
                        throw new TransactionSystemException("lost", new SQLException());
                    }
                });
        assertThatThrownBy(() -> unconfirmed.executeWithoutResult((_) -> deletion.add(delete(account))))
            .hasMessage("lost");
        assertThat(deletion.getFirst()).isNotCancelled();
        assertThat(deletion.getFirst().exceptionNow()).hasMessageContaining("may or may not have committed");
        assertThat(account.call().amounts()).containsExactly(1L);
    }

    @ParameterizedTest
    @CsvSource({ "jms, false", "jms, true", "jms sql, false", "jms sql, true", "sql jms, false", "sql jms, true" })
    void deferredWorkFollowsTheOutermostTransactionOfAnyManager(String managers, boolean commits) throws Refused {
        List<TransactionTemplate> nesting = Stream.of(managers.split(" "))
            .map((name) -> name.equals("jms") ? jms : sql)
            .toList();
        Consumer<Runnable> transaction = (work) -> nesting.getFirst().executeWithoutResult((outer) -> {
            nesting.getLast().executeWithoutResult((_) -> work.run());
            if (!commits) {
                outer.setRollbackOnly();
            }
        });
        String feed = cluster.start("feed", null).id();
        inFeed(feed, (child) -> {
            child.save(1L);
            transaction.accept(() -> child.checkpoint(2L));
        });
        assertThat(position(feed)).isEqualTo(commits ? 2 : 1);

        Handle account = accountWith(1);
        transaction.accept(() -> {
            var _ = delete(account);
        });
        assertThat(account.call().amounts()).hasSize(commits ? 0 : 1);
    }

    @Test
    void independentTransactionDoesNotWaitForTheSuspendedOne() throws Refused {
        Handle account = accountWith(1);
        TransactionTemplate independent = new TransactionTemplate(sql.getTransactionManager());
        independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        sql.executeWithoutResult((outer) -> {
            independent.<CompletableFuture<?>>execute((_) -> delete(account)).join();
            outer.setRollbackOnly();
        });
        assertThat(account.call().amounts()).isEmpty();
    }

    @Test
    void stateOfRunCannotChangeInATransactionOfABroker() {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Handle child = cluster.start("running", script((a) -> failure.complete(catchThrowable(
                () -> jms.executeWithoutResult((_) -> a.state().set(new Accounts.Entries(List.of(1L))))))));
        assertThat(failure.join()).hasMessageContaining("the hub's database");
        assertThat(child.call().amounts()).isEmpty();
    }

    /** The times are the thread's CPU time, which other work does not change. */
    @Tag("long")
    @Test
    void costOfATransactionIsProportionalToItsOperations() {
        Handle other = cluster.create("durable");
        String feed = cluster.start("feed", null).id();
        Function<Integer, Long> cpuTime = (rows) -> {
            CompletableFuture<Long> nanos = new CompletableFuture<>();
            inFeed(feed, (child) -> Thread.ofPlatform().start(() -> {
                sql.executeWithoutResult((_) -> {
                    for (long row = 0; row < rows; row++) {
                        child.checkpoint(row);
                        other.call().amounts();
                    }
                });
                nanos.complete(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
            }));
            return nanos.join();
        };
        long few = IntStream.range(0, 3).mapToLong((_) -> cpuTime.apply(2_000)).min().orElseThrow();
        long many = cpuTime.apply(20_000);
        Timings.report("CPU time of 2,000 checkpoints and calls", (double) few / 1_000_000, 250, "ms");
        Timings.report("CPU time of ten times as many", (double) many / few, 15, "times");
        assertThat(many).isLessThan(15 * few);
    }

    private static void inFeed(String id, Consumer<ChildContext<Void>> work) {
        feedWork.put(id, work);
        hub.client(FeedApi.class, id).poll();
    }

    /** Return the position from which the feed would resume. */
    private static long position(String feed) {
        FeedApi api = hub.client(FeedApi.class, feed);
        api.forgetPosition();
        hub.restart(feed);
        return await().ignoreExceptions().until(api::resumedAt, (position) -> position > 0);
    }

    interface FeedApi {

        void poll();

        void forgetPosition();

        long resumedAt();

    }

    @HubProcess("feed")
    static class Feed implements FeedApi, Handover<Long> {

        private final ChildContext<Void> child;

        private long resumedAt;

        Feed(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public void poll() {
            feedWork.get(this.child.key().value()).accept(this.child);
        }

        @Override
        public void forgetPosition() {
            this.resumedAt = 0;
        }

        @Override
        public long resumedAt() {
            return this.resumedAt;
        }

        @Override
        public Long exportState() {
            return 0L;
        }

        @Override
        public void importState(Long position) {
            this.resumedAt = position;
        }

    }

    record Restart(String id, List<CompletableFuture<StartResult>> results) {
    }

    @Import(Feed.class)
    static class Application {

        @Bean(defaultCandidate = false)
        CachingConnectionFactory brokerConnections() {
            return new CachingConnectionFactory(new ActiveMQConnectionFactory(
                    "vm://transactions?broker.persistent=false&broker.useJmx=false&broker.useShutdownHook=false"));
        }

        @Bean(defaultCandidate = false)
        JmsTransactionManager broker(@Qualifier("brokerConnections") CachingConnectionFactory connections) {
            return new JmsTransactionManager(connections);
        }

        @TransactionalEventListener
        void on(Restart restart) {
            restart.results().add(hub.start(ChildSpec.of(restart.id(), "ordinary", null)));
        }

    }

}
