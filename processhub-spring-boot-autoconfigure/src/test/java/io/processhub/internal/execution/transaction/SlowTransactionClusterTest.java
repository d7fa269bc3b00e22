package io.processhub.internal.execution.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.HubMessage;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.support.Outlasting;
import io.processhub.support.TestDatabase;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests how {@code on-blocked} treats the hub's steps within a child's transaction. */
@Tag("transactions")
@Tag("messages")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowTransactionClusterTest {

    private final TestDatabase database = TestDatabase.postgres();

    private final AccountCluster cluster = new AccountCluster(this.database.url(), List.of(Accounts.class),
            "processhub.calls.blocked-after=3s", "processhub.calls.on-blocked=interrupt");

    @AfterAll
    void stop() {
        this.cluster.close();
        this.database.close();
    }

    @Test
    void slowStepsOutlastTwoBlockedMethods() {
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        Handle blocked = this.cluster.create("ordinary");
        List<SlowTransaction> slow = beginAll(response::join);

        for (int i = 0; i < 2; i++) {
            CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
            call(blocked, (_) -> {
                Outlasting.CLEAR_FLAG.awaitInterrupt();
                interrupted.complete(true);
            });
            await().until(interrupted::isDone);
        }
        response.complete(true);

        assertThat(slow).filteredOn((each) -> each.interrupted.join()).extracting((each) -> each.delayed).isEmpty();
        await().until(() -> slow.stream().allMatch((each) -> each.committed));
    }

    @Test
    void stepsThatNeverEndAreStillInterrupted() {
        List<SlowTransaction> hanging = beginAll(Outlasting.JOIN::awaitInterrupt);

        await().until(() -> hanging.stream().allMatch((each) -> each.interrupted.getNow(false)));
    }

    @Test
    void onlyTheFailuresOfInterruptedMethodsNameTheProperty() {
        Accounts.Script hang = (account) -> account.jdbc().execute("select pg_sleep(60)");
        Handle receiver = this.cluster.create("durable");
        Handle callee = this.cluster.create("ordinary");
        this.cluster.hub()
            .send(HubMessage.toChild(Accounts.Account.class, receiver.id(),
                    (account) -> account.transactional(script(hang))));

        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> callee.call().transactional(script(hang)))
            .withMessageContaining("processhub.calls.on-blocked");
        await().untilAsserted(() -> assertThat(this.cluster.jdbc()
            .queryForList("select last_error from PROCESSHUB_MESSAGE where receiver = ?", String.class, receiver.id()))
            .singleElement()
            .asString()
            .contains("processhub.calls.on-blocked"));
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> callee.call().transactional(script((account) -> account.jdbc().execute("select 1 / 0"))))
            .withMessageContaining("division by zero")
            .withMessageNotContaining("on-blocked");
    }

    @Test
    void applicationsListenerIsNoPartOfTheWaitAndItsFailureEndsIt() {
        TransactionManagerObserver observer = new TransactionManagerObserver(() -> null, () -> Duration.ofMinutes(10));
        CompletableFuture<Boolean> marked = new CompletableFuture<>();
        DataSourceTransactionManager manager = new DataSourceTransactionManager(new SlowTransaction(this.database.url(),
                Step.CONNECT, () -> await().until(observer::areConnectionsScarce)));
        manager.addListener(new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                marked.complete(StoreWait.isWaiting(Thread.currentThread()));
                throw new IllegalStateException("Expected");
            }
        });
        observer.postProcessAfterInitialization(manager, "failing");

        call(this.cluster.create("ordinary"), (_) -> manager.getTransaction(null));

        await().until(marked::isDone);
        await().until(() -> !observer.areConnectionsScarce());
        assertThat(marked).isCompletedWithValue(false);
    }

    private List<SlowTransaction> beginAll(Runnable delay) {
        List<SlowTransaction> all = Stream.of(Step.values())
            .map((step) -> new SlowTransaction(this.database.url(), step, delay))
            .toList();
        all.forEach((each) -> call(this.cluster.create("ordinary"), each::run));
        await().until(() -> all.stream().allMatch((each) -> each.reached));
        return all;
    }

    private static void call(Handle to, Accounts.Script work) {
        Thread.startVirtualThread(new FutureTask<>(() -> to.call().plain(script(work))));
    }

    private enum Step {

        CONNECT, JOIN, WRITE

    }

    /** A transaction with its own data source, which delays one step. */
    private static final class SlowTransaction extends DriverManagerDataSource {

        private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        private final Step delayed;

        private final Runnable delay;

        private volatile boolean changed;

        private volatile boolean reached;

        private volatile boolean committed;

        SlowTransaction(String url, Step delayed, Runnable delay) {
            super(url);
            this.delayed = delayed;
            this.delay = delay;
        }

        void run(Accounts.Bean account) {
            DataSourceTransactionManager manager = new DataSourceTransactionManager(this);
            new TransactionManagerObserver(() -> null, () -> Duration.ofMinutes(10))
                .postProcessAfterInitialization(manager, "slow");
            new TransactionTemplate(manager).executeWithoutResult((_) -> {
                account.add(1);
                this.changed = true;
            });
            this.committed = true;
        }

        @Override
        public Connection getConnection() throws SQLException {
            enter(Step.CONNECT);
            ProxyFactory proxy = new ProxyFactory(super.getConnection());
            proxy.addAdvice((MethodInterceptor) (call) -> {
                if (call.getMethod().getName().endsWith("Statement")) {
                    enter(this.changed ? Step.WRITE : Step.JOIN);
                }
                return call.proceed();
            });
            return (Connection) proxy.getProxy();
        }

        private void enter(Step step) {
            if (step == this.delayed && !this.reached) {
                this.reached = true;
                this.delay.run();
                this.interrupted.complete(Thread.currentThread().isInterrupted());
            }
        }

    }

}
