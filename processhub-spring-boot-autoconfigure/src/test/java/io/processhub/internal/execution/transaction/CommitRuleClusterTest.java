package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.execution.transaction.Combination.Fault;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Checks the commit rule on real Spring proxies, with methods other than a synchronous
 * transactional one.
 */
@Tag("transactions")
@Tag("messages")
@Tag("entities")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("variation")
class CommitRuleClusterTest {

    private static final String NOTHING = script((_) -> {
    });

    private AccountCluster cluster;

    String database() {
        return H2Databases.url();
    }

    /** Return how many combinations with a fault to run. */
    int sampleSize(Fault fault) {
        return (fault == Fault.KILLED) ? 0 : LongRun.size(5, 50);
    }

    @BeforeAll
    void start() {
        this.cluster = new AccountCluster(database(), List.of(Accounts.class, AdvisedAccounts.class));
    }

    @AfterAll
    void stop() {
        this.cluster.close();
    }

    @Tag("extended")
    @TestFactory
    @Tag("scaled")
    Stream<DynamicTest> combinationsFollowTheRule() {
        List<Combination> all = new ArrayList<>(Combination.all());
        Collections.shuffle(all, new Random(Seeds.one()));
        return Stream.of(Fault.values())
            .flatMap((fault) -> all.stream().filter((plan) -> plan.fault() == fault).limit(sampleSize(fault)))
            .map((plan) -> DynamicTest.dynamicTest(plan.toString(), new CombinationRun(this.cluster, plan)::verify));
    }

    @Test
    void messageThatFailsAfterATransactionIsADeadLetterAndChangesNothing() {
        Handle account = this.cluster.create("none");
        this.cluster.hub().send(account.message((a) -> {
            a.add(1);
            a.repository().requiresNew(() -> a.insert(1));
            throw new IllegalStateException("halfway");
        }));
        await().until(() -> !account.inbox().contains("PENDING"));
        account.assertState();
        assertThat(this.cluster.jdbc()
            .queryForObject("select last_error from PROCESSHUB_MESSAGE where receiver = ? and status = 'DEAD'",
                    String.class, account.id()))
            .contains("halfway");
    }

    @Test
    void keyCoversAnInnerTransactionWhateverTheMethodHasDoneBefore() throws Refused {
        Handle account = this.cluster.create("none");
        AtomicInteger runs = new AtomicInteger();
        String succeedsOnce = script((a) -> {
            a.repository().requiresNew(() -> a.insert(runs.incrementAndGet()));
            assertThat(runs).hasValue(1);
            a.add(1);
        });
        account.keyed("first").plain(succeedsOnce);
        List<Throwable> failures = Stream
            .generate(() -> catchThrowable(() -> account.keyed("second").plain(succeedsOnce)))
            .limit(3)
            .toList();
        assertThat(account.rows()).containsExactly(1L, 2L);
        assertThat(failures).allMatch((failure) -> failure.getMessage().contains("already committed"));
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void onlyTheLastAttemptOfARetriedMethodTakesEffect(boolean reactive) throws Refused {
        Handle account = this.cluster.create("retry");
        AtomicInteger attempts = new AtomicInteger();
        String flaky = script((a) -> {
            a.add(attempts.incrementAndGet());
            a.hub().send(account.message((same) -> same.add(0)).after(Duration.ofDays(1000)));
            Assert.state(attempts.get() == 3, "not yet");
        });
        if (reactive) {
            account.advised(CallOptions.defaults()).mono(NOTHING, flaky, false).block();
        }
        else {
            account.advised(CallOptions.defaults()).execute(flaky);
        }
        account.assertState(3L);
        assertThat(account.inbox()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void acknowledgedWritesOfAsynchronousResultsAreNotLost(boolean reactive) throws Exception {
        Handle account = this.cluster.create("none");
        AdvisedAccounts.Api api = account.advised(CallOptions.defaults());
        CyclicBarrier allHaveRead = new CyclicBarrier(8);
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        for (long i = 0; i < 8; i++) {
            List<Long> next = new ArrayList<>(List.of(i));
            String read = script((a) -> next.addAll(a.amounts()));
            String write = script((a) -> {
                assertThat(catchThrowable(allHaveRead::await)).isNull();
                a.state().set(new Entries(next));
            });
            replies.add(reactive ? api.mono(read, write, true).toFuture() : api.later(read, write));
        }
        await().until(() -> replies.stream().allMatch(Future::isDone));
        assertThat(replies).filteredOn(CompletableFuture::isCompletedExceptionally)
            .hasSize(7)
            .allMatch((reply) -> reply.exceptionNow().getMessage().contains("State.update"));
        assertThat(account.call().amounts()).hasSize(1);
    }

    @Test
    void singleAsynchronousResultMayWriteRepeatedly() throws Refused {
        Handle account = this.cluster.create("none");
        account.call().later(NOTHING, script((a) -> {
            a.state().set(new Entries(List.of(1L)));
            Entries read = a.state().get();
            read.amounts().add(2L);
            a.state().set(read);
        })).join();
        account.assertState(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void changeInPlaceOnAnotherThreadFailsTheCall(boolean readByMethod) {
        Handle account = this.cluster.create("none");
        AtomicReference<List<Long>> early = new AtomicReference<>();
        assertThatThrownBy(() -> account.call().later(script((a) -> early.set(a.amounts())), script((a) -> {
            List<Long> late = a.amounts();
            (readByMethod ? early.get() : late).add(1L);
        })).join()).hasMessageContaining("changed in place");
    }

    @ParameterizedTest
    @ValueSource(strings = { "none", "transactional", "memory" })
    void alarmMayWaitForTheDeletionOfItsEntity(String type) throws Refused {
        Handle account = this.cluster.create(type);
        AtomicInteger runs = new AtomicInteger();
        account.call().plain(script((a) -> {
            a.add(1);
            a.wakeAt(this.cluster.clock().instant(), (woken) -> {
                runs.incrementAndGet();
                account.delete();
                Assert.state(runs.get() > 1, "the first attempt must delete nothing");
            });
        }));
        this.cluster.advanceUntil(() -> runs.get() >= 2);
        account.assertState();
        account.call().plain(script((a) -> assertThat(a.child().alarm()).isEmpty()));
        assertThat(runs).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(strings = { "none", "transactional" })
    void messageMayDeleteItsReceiverAndStillSend(String type) throws Refused {
        Handle account = this.cluster.create(type);
        Handle heir = this.cluster.create(type);
        account.call().plain(script((a) -> a.add(1)));
        this.cluster.hub()
            .send(HubMessage.toChild(AdvisedAccounts.Api.class, account.id(), (api) -> api.execute(script((a) -> {
                account.delete();
                a.hub().send(heir.message((other) -> other.add(1)));
            }))));
        heir.awaitState(1L);
        account.assertState();
        assertThat(account.inbox()).isEmpty();
    }

    @Test
    void changeInATransactionThatJoinsAnEndedOneIsStored() throws Refused {
        Handle account = this.cluster.create("none");
        account.call()
            .transactional(script(
                    (a) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            a.transaction(Propagation.REQUIRED, (_) -> {
                                a.add(1);
                                a.hub().send(account.message((same) -> same.add(2)));
                            });
                            // A pool without auto-commit does this when the connection is
                            // returned.
                            a.jdbc().execute("rollback");
                        }
                    })));
        account.awaitState(1L, 2L);
        account.assertState(1L, 2L);
    }

    @Test
    void asynchronousListenerCannotOverwriteALaterCall() throws Refused {
        Handle account = this.cluster.create("none");
        account.call().amounts();
        CompletableFuture<Long> later = new CompletableFuture<>();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        this.cluster.kit()
            .awaitRunning(account.id())
            .context()
            .publishEvent(new AdvisedAccounts.LaterSignal(account.id(), script(Accounts.Bean::amounts), script((a) -> {
                later.join();
                failure.complete(catchThrowable(() -> a.state().set(Entries.NONE)));
            })));
        later.complete(account.call().plain(script((a) -> a.add(1))));
        assertThat(failure.join()).hasMessageContaining("State.update");
        account.assertState(1L);
    }

    private void sendThrough(MethodInterceptor aspect, Handle account, String script) {
        AdvisedAccounts.ASPECTS.put(script, aspect);
        this.cluster.hub()
            .send(HubMessage.toChild(AdvisedAccounts.Api.class, account.id(), (api) -> api.execute(script)));
        this.cluster.advanceUntil(() -> !account.inbox().contains("PENDING"));
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({ "none, false", "transactional, false", "transactional, true" })
    void messageIsRetriedIfItsFailureIsHidden(String type, boolean rollbackOnly) {
        Handle account = this.cluster.create(type);
        AtomicInteger runs = new AtomicInteger();
        sendThrough((call) -> {
            var _ = catchThrowable(call::proceed);
            return null;
        }, account, script((a) -> {
            a.add(runs.incrementAndGet());
            if (runs.get() == 1) {
                Assert.state(rollbackOnly, "once");
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }));
        account.assertState(2L);
    }

    @Test
    void fallbackThatChangesTheChildCompletesTheMessage() {
        Handle account = this.cluster.create("transactional");
        sendThrough((call) -> {
            assertThatThrownBy(call::proceed).hasMessage("always");
            ((Accounts.Bean) call.getThis()).add(2);
            return null;
        }, account, script((a) -> {
            a.add(1);
            throw new IllegalStateException("always");
        }));
        account.assertState(2L);
    }

    @Test
    void transactionOfAnAuditAspectDoesNotPreventARetry() {
        Handle account = this.cluster.create("transactional");
        AtomicInteger runs = new AtomicInteger();
        sendThrough((call) -> {
            Accounts.Bean bean = (Accounts.Bean) call.getThis();
            bean.transaction(Propagation.REQUIRED, (_) -> bean.insert(runs.get()));
            return call.proceed();
        }, account, script((a) -> {
            a.add(runs.incrementAndGet());
            Assert.state(runs.get() > 1, "once");
        }));
        account.assertState(2L);
        assertThat(account.rows()).containsExactly(0L, 1L);
    }

    @Test
    void messageThatFailsOnTheThreadOfAnAspectIsNotRepeated() {
        Handle account = this.cluster.create("none");
        sendThrough((call) -> {
            throw CompletableFuture.supplyAsync(() -> catchThrowable(call::proceed), Thread::startVirtualThread).join();
        }, account, script((a) -> {
            a.state().update(Entries.NONE, (entries) -> {
                entries.amounts().add(1L);
                return entries;
            });
            throw new IllegalStateException("always");
        }));
        account.assertState(1L);
        assertThat(account.inbox()).containsExactly("DEAD");
    }

    @Test
    void keyCoversATransactionOnTheThreadOfTheResult() {
        Handle account = this.cluster.create("none");
        String fails = script((a) -> {
            // Reading waits until the method has returned.
            a.amounts();
            a.transaction(Propagation.REQUIRED, (_) -> a.insert(1));
            throw new IllegalStateException("always");
        });
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> account.keyed("key").later(NOTHING, fails).join())
                .hasMessageContaining("after a commit");
        }
        assertThat(account.rows()).containsExactly(1L);
    }

    @Test
    void keyOfTheDeletingCallOutlivesTheEntity() throws Refused {
        Handle account = this.cluster.create("none");
        String closes = script((a) -> {
            a.insert(1);
            account.delete();
        });
        for (int i = 0; i < 3; i++) {
            account.keyed("close").transactional(closes);
        }
        assertThat(account.rows()).containsExactly(1L);
    }

    @Test
    void messageThatReportsARollbackIsDelivered() {
        Handle account = this.cluster.create("none");
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    a.hub().send(account.message((same) -> same.add(2)));
                }
            });
            a.add(1);
            throw new IllegalStateException("always");
        }))).hasMessageContaining("always");
        account.awaitState(2L);
    }

}
