package io.processhub.internal.execution.transaction;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import javax.sql.DataSource;

import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.IdempotencyConflictException;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.support.H2Databases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** A call is one transaction, on every database. */
@Tag("transactions")
@Tag("state")
abstract class TransactionContract {

    private final AccountCluster cluster;

    TransactionContract(AccountCluster cluster) {
        this.cluster = cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory", "ordinary", "running", "parallel" })
    void callThatThrowsChangesNothing(String type) throws Refused {
        Handle account = this.cluster.create(type);
        account.call().plain(script((a) -> a.add(1)));
        assertThatThrownBy(() -> account.call().plain(script((a) -> {
            a.add(2);
            a.child().setAlarm(Instant.parse("2999-01-01T00:00:00Z"));
            throw new IllegalStateException("halfway");
        }))).hasMessageContaining("halfway");
        account.call().plain(script((a) -> assertThat(a.child().alarm()).isEmpty()));
        account.assertState(1L);
        assertThat(Accounts.Entries.NONE.amounts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory", "ordinary" })
    void keyRemembersRepliesAndBusinessExceptionsButNotOtherFailures(String type) throws Refused {
        Handle account = this.cluster.create(type);
        AtomicInteger runs = new AtomicInteger();
        String flaky = script((a) -> {
            a.add(5);
            assertThat(runs.incrementAndGet()).isGreaterThan(1);
        });
        String refusing = script((a) -> {
            a.add(runs.incrementAndGet());
            throw new Refused();
        });
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> account.keyed("a").plain(flaky))
            .matches((ex) -> ex.isRetrySafe() && !ex.wasNotExecuted());
        for (int i = 0; i < 2; i++) {
            assertThat(account.keyed("a").plain(flaky)).isEqualTo(5);
            assertThatThrownBy(() -> account.keyed("b").plain(refusing)).isInstanceOf(Refused.class);
            assertThatThrownBy(() -> account.keyed("a").plain(refusing))
                .isInstanceOf(IdempotencyConflictException.class);
            account.call().plain(script((a) -> a.state().clear()));
            account.assertState();
        }
        assertThat(runs).hasValue(3);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "ordinary" })
    void stateAndSqlAgreeWhateverTheRollbackRules(String type) throws Refused {
        Handle account = this.cluster.create(type);
        account.call().transactional(script((a) -> a.book(1)));
        account.call().requiresNew(script((a) -> a.book(2)));
        assertThatThrownBy(() -> account.call().transactional(script((a) -> a.book(1))))
            .hasMessageContaining("DuplicateKey");
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            a.book(3);
            throw new Refused();
        }))).isInstanceOf(Refused.class);
        assertThatThrownBy(() -> account.call().requiresNew(script((a) -> {
            a.book(4);
            throw new IllegalStateException("ignored");
        }))).hasMessageContaining("ignored");
        account.call().transactional(script((a) -> {
            a.book(5);
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        }));
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            a.book(6);
            a.transaction(Propagation.REQUIRED, TransactionStatus::setRollbackOnly);
        }))).hasMessageContaining("UnexpectedRollback");
        account.assertBooked(1L, 2L);
    }

    @Test
    void stateFollowsInnerTransactions() throws Refused {
        Handle account = this.cluster.create("durable");
        account.call().plain(script((a) -> {
            a.transaction(Propagation.REQUIRED, (_) -> a.book(1));
            a.transaction(Propagation.REQUIRED, (status) -> {
                a.book(-1);
                status.setRollbackOnly();
            });
        }));
        account.call().transactional(script((a) -> {
            a.book(2);
            a.transaction(Propagation.NESTED, (status) -> {
                a.book(-2);
                status.setRollbackOnly();
            });
            a.transaction(Propagation.NESTED, (_) -> a.book(3));
        }));
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            a.transaction(Propagation.REQUIRES_NEW, (_) -> a.book(4));
            a.book(-4);
            throw new Refused();
        }))).isInstanceOf(Refused.class);
        account.call()
            .plain(script((a) -> new TransactionTemplate(new JdbcTransactionManager(a.jdbc().getDataSource()))
                .executeWithoutResult((status) -> {
                    a.book(-5);
                    status.setRollbackOnly();
                })));
        account.assertBooked(1L, 2L, 3L, 4L);
    }

    @Test
    void independentTransactionCommitsNeitherTheStateNorTheKey() throws Refused {
        Handle account = this.cluster.create("durable");
        AtomicInteger runs = new AtomicInteger();
        String audited = script((a) -> {
            a.add(7);
            a.transaction(Propagation.REQUIRES_NEW, (_) -> a.insert(runs.incrementAndGet()));
            assertThat(runs).hasValue(2);
        });
        assertThatThrownBy(() -> account.keyed("k").transactional(audited)).isInstanceOf(ChildCallException.class);
        assertThat(account.keyed("k").transactional(audited)).isEqualTo(7);
        assertThat(account.rows()).containsExactly(1L, 2L);
    }

    @Test
    void changeThatCannotShareTheTransactionIsRejected() {
        Handle account = this.cluster.create("durable");
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            a.book(1);
            a.transaction(Propagation.REQUIRES_NEW, (_) -> a.book(2));
        }))).hasMessageContaining("REQUIRES_NEW");
        assertThatThrownBy(() -> account.call()
            .transactional(script((a) -> a.transaction(Propagation.NOT_SUPPORTED, (_) -> a.state().clear()))))
            .hasMessageContaining("NOT_SUPPORTED");
        TransactionTemplate elsewhere = new TransactionTemplate(new JdbcTransactionManager(H2Databases.inMemory()));
        assertThatThrownBy(() -> account.call().plain(script((a) -> elsewhere.executeWithoutResult((_) -> a.add(3)))))
            .hasMessageContaining("the hub's database");
        account.assertBooked();
        Handle inMemory = this.cluster.create("memory");
        assertThatThrownBy(() -> inMemory.call().transactional(script((a) -> a.book(1))))
            .hasMessageContaining("processhub.durability.store");
        inMemory.assertBooked();
    }

    @Test
    void replyIsCommittedWithTheSql() throws Refused {
        Handle account = this.cluster.create("durable");
        AtomicInteger stored = new AtomicInteger();
        account.keyed("k").transactional(script((a) -> {
            a.book(424242);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    stored.set(a.jdbc()
                        .queryForList("select id from PROCESSHUB_KEY where reply = ?",
                                (Object) "=424242".getBytes(StandardCharsets.UTF_8))
                        .size());
                }
            });
        }));
        assertThat(stored).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void replacedInstanceCannotCommitItsSql(boolean changesState) {
        Handle account = this.cluster.create("durable");
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> account.call().transactional(script((a) -> {
                a.insert(1);
                if (changesState) {
                    a.add(1);
                }
                CompletableFuture.runAsync(() -> a.jdbc()
                    .update("update PROCESSHUB_ENTITY set epoch = epoch + 1 where hub_id = 'default' and child_key = ?",
                            account.id()))
                    .join();
            })))
            .matches((ex) -> ex.reason() == ChildCallException.Reason.CHILD_STOPPED);
        account.assertBooked();
    }

    @Test
    void runLoopAndCallsLoseNoUpdates() throws Refused {
        Handle account = this.cluster.start("running", script(
                (a) -> LongStream.range(0, 30).forEach((i) -> a.transaction(Propagation.REQUIRED, (_) -> a.book(i)))));
        for (long i = 30; i < 60; i++) {
            long amount = i;
            account.call().transactional(script((a) -> a.book(amount)));
        }
        await().untilAsserted(() -> assertThat(account.call().amounts()).hasSize(60)
            .containsExactlyInAnyOrderElementsOf(account.rows()));
    }

    @Test
    void staleWriteOutsideACallIsRejected() {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Handle account = this.cluster.start("running", script((a) -> {
            Accounts.Entries read = a.state().orElse(Accounts.Entries.NONE);
            a.hub().client(Accounts.Account.class, a.child().key().value()).plain(script((same) -> same.add(1)));
            failure.complete(catchThrowable(() -> a.state().set(read)));
        }));
        assertThat(failure.join()).hasMessageContaining("another thread has changed");
        account.awaitState(1L);
    }

    @Test
    void callersThatHoldAllConnectionsDoNotStallTransactionalCalls() throws Exception {
        CyclicBarrier exhausted = new CyclicBarrier(8);
        Handle shared = this.cluster.create("parallel");
        List<Callable<Long>> callers = IntStream.range(0, 8).<Callable<Long>>mapToObj((i) -> () -> {
            try (Connection _ = this.cluster.kit().members().get(i % 2).bean(DataSource.class).getConnection()) {
                exhausted.await();
                return shared.call().transactional(script((a) -> a.book(i)));
            }
        }).toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Long> caller : threads.invokeAll(callers)) {
                caller.get();
            }
        }
        assertThat(shared.call().amounts()).hasSize(8).containsExactlyInAnyOrderElementsOf(shared.rows());
    }

    @Test
    void futureIsExecutedOncePerKey() throws Refused {
        Handle account = this.cluster.create("durable");
        String before = script((a) -> a.add(1));
        String after = script((a) -> a.state()
            .update(Accounts.Entries.NONE, (old) -> new Accounts.Entries(List.of(old.amounts().getFirst(), 2L))));
        assertThat(account.keyed("k").later(before, after).join()).isEqualTo(3);
        account.move();
        assertThat(account.keyed("k").later(before, after).join()).isEqualTo(3);
        account.assertState(1L, 2L);
    }

    @Test
    void storedStateIsPlainJsonAndItsAlarmTakesEffectOnce() throws Refused {
        Handle account = this.cluster.create("durable");
        AtomicInteger runs = new AtomicInteger();
        account.keyed("k").plain(script((a) -> {
            a.add(1);
            a.wakeAt(this.cluster.clock().instant().plusSeconds(5), (woken) -> {
                woken.add(2);
                assertThat(runs.incrementAndGet()).isGreaterThan(1);
            });
        }));
        account.move();
        assertThat(this.cluster.jdbc()
            .queryForObject("select content from PROCESSHUB_ENTITY where child_key = ?", byte[].class, account.id()))
            .asString()
            .isEqualTo("{\"amounts\":[1]}");
        this.cluster.hub().stop(account.id()).join();
        this.cluster.advanceUntil(() -> runs.get() == 2);
        account.assertState(1L, 2L);
        account.call().plain(script((a) -> assertThat(a.child().alarm()).isEmpty()));
    }

    @Tag("extended")
    @Test
    void keyOutlastsAMoveUntilItExpiresOrItsEntityIsDeleted() throws Refused {
        Handle account = this.cluster.create("durable");
        String add = script((a) -> a.add(1));
        account.keyed("first").plain(add);
        account.move();
        assertThat(account.keyed("first").plain(add)).isEqualTo(1);
        this.cluster.clock().advance(Duration.ofHours(25));
        assertThat(account.keyed("first").plain(add)).isEqualTo(2);
        await().until(() -> this.cluster.jdbc().queryForList("select id from PROCESSHUB_KEY").size() == 1);
        account.delete();
        assertThat(account.keyed("first").plain(add)).isEqualTo(1);
    }

    @Test
    void stoppedChildLeavesNoState() throws Refused {
        Handle account = this.cluster.create("ordinary");
        account.call().plain(script((a) -> a.add(1)));
        String rows = "select 1 from PROCESSHUB_ENTITY where content is not null and child_key like '%" + account.id()
                + "'";
        assertThat(this.cluster.jdbc().queryForList(rows)).hasSize(1);
        this.cluster.hub().stop(account.id()).join();
        this.cluster.hub().start(ChildSpec.of(account.id(), "ordinary", null)).join().orThrow();
        account.assertState();
        await().until(() -> this.cluster.jdbc().queryForList(rows).isEmpty());
    }

    @Test
    void valueCannotBeReusedAfterARollback() {
        Handle account = this.cluster.create("durable");
        assertThatThrownBy(() -> account.call().plain(script((a) -> {
            List<Long> amounts = a.amounts();
            a.transaction(Propagation.REQUIRED, (status) -> {
                amounts.add(1L);
                status.setRollbackOnly();
            });
            a.transaction(Propagation.REQUIRED, (_) -> {
                amounts.add(2L);
                a.insert(2);
            });
        }))).hasMessageContaining("Read the state again");
        account.assertBooked();
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void futureThatAnotherCallCompletesSharesThatCallsOutcome(boolean commits) {
        Handle account = this.cluster.create("durable");
        CompletableFuture<Long> waiting = account.call().next();
        Throwable failure = catchThrowable(() -> account.call().plain(script((a) -> {
            a.add(1);
            a.next().complete(1L);
            assertThat(commits).isTrue();
        })));
        assertThat(waiting.handle((_, ex) -> ex == null).join()).isEqualTo(failure == null).isEqualTo(commits);
    }

    @Test
    void threadThatOnlyWritesHasNoConflicts() {
        this.cluster.start("running", script((a) -> {
            a.state().set(Accounts.Entries.NONE);
            a.hub().client(Accounts.Account.class, a.child().key().value()).plain(script((same) -> same.add(1)));
            a.state().set(new Accounts.Entries(List.of(2L)));
        })).awaitState(2L);
    }

    @Test
    void rejectionAfterACommittedChangeIsNotReportedAsABusinessException() {
        Handle account = this.cluster.create("durable");
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> account.call().plain(script((a) -> {
            a.transaction(Propagation.REQUIRED, (_) -> a.book(1));
            throw new Refused();
        }))).withMessageContaining("already committed");
        account.assertBooked(1L);
    }

}
