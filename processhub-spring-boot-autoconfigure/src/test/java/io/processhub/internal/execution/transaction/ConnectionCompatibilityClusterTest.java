package io.processhub.internal.execution.transaction;

import java.sql.Connection;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.pool.HikariProxyConnection;
import io.processhub.ChildContext;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubEvent;
import io.processhub.support.TestDatabase;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import org.springframework.aop.framework.Advised;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** What an application can do with a transaction's connection and its holder. */
@Tag("transactions")
@Tag("database")
@Tag("messages")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConnectionCompatibilityClusterTest {

    private static final String IDLE_TIMEOUT = "show idle_in_transaction_session_timeout";

    /** The check that the next invocation of each callback runs. */
    private static final Map<String, Runnable> checks = new ConcurrentHashMap<>();

    private final TestDatabase database = TestDatabase.postgres();

    private final DataSource unpooled = new DriverManagerDataSource(this.database.url());

    private final AccountCluster cluster = new AccountCluster(this.database.url(), List.of(Application.class),
            "processhub.migration.strategy=hot-swap", "processhub.migration.hot-swap.handover=true",
            "processhub.migration.hot-swap.handover-data-wait=1m", "processhub.messages.receivers.serial.timeout=10m");

    @AfterAll
    void stop() {
        this.cluster.close();
        this.database.close();
    }

    @Test
    void hookCanCastALazyConnection() throws Exception {
        FutureTask<?> check = castsIn("hook", false);
        this.cluster.kit()
            .members()
            .forEach((member) -> member.bean(HookRegistry.class)
                .register(Hook.of("casting", ProcessHubEvent.class, (_) -> runCheck("hook"))));
        this.cluster.create("ordinary");
        assertPasses(check);
    }

    @Test
    void sourceCanCastALazyConnection() throws Exception {
        FutureTask<?> check = castsIn("source", false);
        this.cluster.hub().refresh();
        assertPasses(check);
    }

    @Test
    void readOnlyTransactionCanCastALazyConnection() throws Exception {
        FutureTask<?> call = castsIn("call", true);
        this.cluster.create("durable").call().plain(script((_) -> runCheck("call")));
        assertPasses(call);
        FutureTask<?> message = castsIn("message", true);
        this.cluster.hub().send(this.cluster.create("serial").message((_) -> runCheck("message")));
        assertPasses(message);
    }

    @Test
    void idleTimeoutOfAMovesCallbackSurvivesARollbackToASavepoint() throws Exception {
        Runnable move = prepareMove();
        FutureTask<?> check = withEachKind(
                (source) -> LazyConnections.observed(new DataSourceTransactionManager(source))
                    .executeWithoutResult((status) -> {
                        Object savepoint = status.createSavepoint();
                        new JdbcTemplate(source).execute("select 1");
                        status.rollbackToSavepoint(savepoint);
                        assertThat(new JdbcTemplate(source).queryForObject(IDLE_TIMEOUT, String.class))
                            .isNotEqualTo("0");
                    }));
        checks.put("exportState", check);
        move.run();
        assertPasses(check);
    }

    private Runnable prepareMove() {
        String id = this.cluster.start("casting", null).id();
        List<TestMember> members = this.cluster.kit().members();
        TestMember other = members.get(1 - members.indexOf(this.cluster.kit().awaitRunning(id)));
        this.cluster.hub().ask(id, "ready?", String.class).join();
        return () -> this.cluster.hub().move(id, other.hub().localMember().id()).join();
    }

    @Test
    void writingTransactionOfAChildHasAConnectionProxy() throws Exception {
        FutureTask<?> check = new FutureTask<>(() -> LazyConnections.POOLED.inTransaction(this.unpooled, false,
                (source) -> assertThat(DataSourceUtils.getConnection(source)).isInstanceOf(ConnectionProxy.class)),
                true);
        this.cluster.create("durable").call().plain(script((_) -> check.run()));
        assertPasses(check);
    }

    @Test
    void holderThatAManagerRetainsControlsAReceiversTransaction() throws Exception {
        RetainingManager manager = new RetainingManager(this.unpooled);
        TransactionTemplate transaction = LazyConnections.observed(manager);
        FutureTask<?> check = new FutureTask<>(() -> {
            assertThatExceptionOfType(UnexpectedRollbackException.class).isThrownBy(() -> transaction
                .executeWithoutResult((_) -> manager.open.forEach(ConnectionHolder::setRollbackOnly)));
            assertThat(manager.open).isEmpty();
        }, true);
        this.cluster.hub().send(this.cluster.create("serial").message((_) -> check.run()));
        assertPasses(check);
    }

    /** The hub first sees a manager that is not a bean when the code reads its state. */
    @Test
    void stateCanBeReadWhileATransactionAwareConnectionIsOpen() throws Exception {
        DataSource source = new LazyConnectionDataSourceProxy(this.unpooled);
        TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(source));
        transaction.setReadOnly(true);
        this.cluster.create("durable").call().plain(script((account) -> transaction.executeWithoutResult((_) -> {
            ThrowingConsumer<DataSource> read = (aware) -> {
                try (Connection connection = aware.getConnection();
                        Statement statement = connection.createStatement()) {
                    statement.execute("select 1");
                    account.amounts();
                }
            };
            read.accept(new TransactionAwareDataSourceProxy(source));
            new JdbcTemplate(source).execute("select 1");
        })));
    }

    /** MyBatis retains a connection in this way. */
    @Test
    void connectionThatAListenerRetainsIsProtectedAndCanBeReleased() throws Exception {
        FutureTask<?> check = withEachKind((source) -> {
            AtomicReference<Connection> retained = new AtomicReference<>();
            DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
            manager.addListener(new TransactionExecutionListener() {
                @Override
                public void afterBegin(TransactionExecution transaction, Throwable failure) {
                    retained.set(DataSourceUtils.getConnection(source));
                }
            });
            ThrowingConsumer<Connection> use = (connection) -> {
                try (Statement statement = connection.createStatement()) {
                    DataSourceUtils.applyTransactionTimeout(statement, source);
                    try (var result = statement.executeQuery(IDLE_TIMEOUT)) {
                        assertThat(result.next()).isTrue();
                        assertThat(result.getString(1)).isNotEqualTo("0");
                    }
                }
                DataSourceUtils.releaseConnection(connection, source);
                assertThat(connection.isClosed()).isFalse();
            };
            LazyConnections.observed(manager).executeWithoutResult((_) -> use.accept(retained.get()));
        });
        this.cluster.create("durable").call().plain(script((_) -> check.run()));
        assertPasses(check);
    }

    @Test
    void lazyConnectionOfAReceiverIsResumedAndFinallyClosed() throws Exception {
        FutureTask<?> check = withEachKind(ThrowingConsumer.<DataSource>of((source) -> {
            DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
            TransactionTemplate outer = LazyConnections.observed(manager);
            outer.setReadOnly(true);
            JdbcTemplate jdbc = new JdbcTemplate(source);
            Connection used = outer.execute((_) -> {
                Connection connection = DataSourceUtils.getConnection(source);
                for (String propagation : List.of("REQUIRES_NEW", "NOT_SUPPORTED", "NESTED", "REQUIRED")) {
                    TransactionTemplate inner = new TransactionTemplate(manager, outer);
                    inner.setPropagationBehaviorName("PROPAGATION_" + propagation);
                    inner.executeWithoutResult((_) -> jdbc.execute("select 1"));
                    assertThat(DataSourceUtils.getConnection(source)).as(propagation).isSameAs(connection);
                }
                return connection;
            });
            assertThat(used.isClosed()).isTrue();
            assertThat(TransactionSynchronizationManager.hasResource(source)).isFalse();
        }));
        this.cluster.hub().send(this.cluster.create("serial").message((_) -> check.run()));
        assertPasses(check);
    }

    private FutureTask<?> withEachKind(Consumer<DataSource> work) {
        return new FutureTask<>(
                () -> Stream.of(LazyConnections.values()).forEach((kind) -> kind.with(this.unpooled, work)), true);
    }

    private static FutureTask<?> castsIn(String callback, boolean readOnly) {
        FutureTask<?> check = casts(readOnly);
        checks.put(callback, check);
        return check;
    }

    /** The types do not depend on the database, and H2 meets the callbacks' timeouts. */
    private static FutureTask<?> casts(boolean readOnly) {
        DataSource target = new DriverManagerDataSource("jdbc:h2:mem:");
        for (LazyConnections kind : LazyConnections.values()) {
            // Establishes the types without the hub, and loads the classes.
            kind.inTransaction(target, readOnly, (source) -> assertType(kind, source));
        }
        return new FutureTask<>(
                () -> Stream.of(LazyConnections.values())
                    .forEach((kind) -> kind.inTransaction(target, readOnly, (source) -> assertType(kind, source))),
                true);
    }

    private static void assertType(LazyConnections kind, DataSource source) {
        Connection connection = DataSourceUtils.getConnection(source);
        switch (kind) {
            case NESTED ->
                assertThat(((ConnectionProxy) connection).getTargetConnection()).isInstanceOf(ConnectionProxy.class);
            case ADVISED -> assertThat(connection).isInstanceOf(Advised.class);
            case POOLED -> assertThat(connection).isInstanceOf(HikariProxyConnection.class);
        }
        assertThat(new JdbcTemplate(source).queryForObject("select 1", Integer.class)).isOne();
    }

    private static void runCheck(String callback) {
        Optional.ofNullable(checks.remove(callback)).ifPresent(Runnable::run);
    }

    private static void assertPasses(FutureTask<?> check) throws Exception {
        await().until(check::isDone);
        check.get();
    }

    @SuppressWarnings("serial")
    static class RetainingManager extends DataSourceTransactionManager {

        final Set<ConnectionHolder> open = new HashSet<>();

        RetainingManager(DataSource source) {
            super(source);
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
            super.doBegin(transaction, definition);
            this.open.add(((JdbcTransactionObjectSupport) transaction).getConnectionHolder());
        }

        @Override
        protected void doCleanupAfterCompletion(Object transaction) {
            this.open.remove(((JdbcTransactionObjectSupport) transaction).getConnectionHolder());
            super.doCleanupAfterCompletion(transaction);
        }

    }

    @Import({ Accounts.class, Source.class, Moving.class })
    static class Application {

    }

    static class Source implements ChildSource {

        @Override
        public Stream<ChildSpec> children() {
            runCheck("source");
            return Stream.empty();
        }

    }

    @HubProcess("casting")
    record Moving(ChildContext<Void> child) implements MessageReceiver<String>, Handover<String> {

        @Override
        public String receive(String message) {
            this.child.saveAndWait(message);
            return this.child.member().value();
        }

        @Override
        public String exportState() {
            runCheck("exportState");
            return "state";
        }

        @Override
        public void importState(String state) {
        }

    }

}
