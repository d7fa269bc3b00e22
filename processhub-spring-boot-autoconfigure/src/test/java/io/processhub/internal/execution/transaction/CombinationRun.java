package io.processhub.internal.execution.transaction;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.execution.transaction.Combination.Fault;
import io.processhub.internal.execution.transaction.Combination.Point;
import io.processhub.test.TestMember;
import org.assertj.core.util.Throwables;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingConsumer;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Executes one {@link Combination} on a cluster, and compares what is stored with the
 * rule.
 */
final class CombinationRun {

    private final AccountCluster cluster;

    private final Combination plan;

    private final Handle receiver;

    private final AtomicBoolean struck = new AtomicBoolean();

    private final AtomicLong rowNumber = new AtomicLong();

    private final CompletableFuture<Boolean> faultApplied = new CompletableFuture<>();

    private final String method = script(this::method);

    private final String continuation = script(this::continuation);

    private volatile Accounts.@Nullable Bean killed;

    CombinationRun(AccountCluster cluster, Combination plan) {
        this.cluster = cluster;
        this.plan = plan;
        this.receiver = cluster.create("none");
    }

    static void append(Accounts.Bean account, long number) {
        account.state()
            .update(Entries.NONE,
                    (old) -> new Entries(Stream.concat(old.amounts().stream(), Stream.of(number)).toList()));
    }

    private void change(Accounts.Bean account, long number) {
        append(account, number);
        account.hub().send(this.receiver.message((_) -> {
        }).after(Duration.ofDays(1000)));
    }

    private void method(Accounts.Bean account) throws Refused {
        change(account, 1);
        pass(account, Point.BEFORE_INNER);
        if (this.plan.inner() != Combination.Inner.NONE) {
            innerTransaction(account);
        }
        pass(account, Point.AFTER_INNER);
        change(account, 3);
        pass(account, Point.BEFORE_RETURN);
        if (this.plan.isTransactional()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    unchecked(account, (same) -> pass(same, Point.AFTER_COMMIT));
                }
            });
        }
    }

    private void innerTransaction(Accounts.Bean account) {
        Combination.Inner kind = this.plan.inner();
        TransactionTemplate template = new TransactionTemplate(account.manager());
        template.setReadOnly(kind == Combination.Inner.READ_ONLY);
        template.setPropagationBehavior(
                ((kind == Combination.Inner.ROLLED_BACK) ? Propagation.NESTED : Propagation.REQUIRED).value());
        Runnable work = () -> template.executeWithoutResult((status) -> {
            if (!template.isReadOnly()) {
                account.insert(this.rowNumber.incrementAndGet());
            }
            if (kind == Combination.Inner.SQL_AND_CHANGE || kind == Combination.Inner.ROLLED_BACK) {
                change(account, 2);
            }
            unchecked(account, (same) -> pass(same, Point.WITHIN_INNER));
            if (kind == Combination.Inner.ROLLED_BACK) {
                status.setRollbackOnly();
            }
        });
        if (kind == Combination.Inner.REQUIRES_NEW) {
            account.repository().requiresNew(work);
        }
        else {
            work.run();
        }
    }

    private void continuation(Accounts.Bean account) throws Refused {
        // Reading waits until the method has returned.
        account.amounts();
        pass(account, Point.IN_RESULT);
        append(account, 4);
        pass(account, Point.END_OF_RESULT);
    }

    private static void unchecked(Accounts.Bean account, Accounts.Script script) {
        ThrowingConsumer.of(script::run, IllegalStateException::new).accept(account);
    }

    private void pass(Accounts.Bean account, Point point) throws Refused {
        // A killed JVM would not run Spring's retries.
        Assert.state(!account.equals(this.killed), "killed");
        if (point != this.plan.point() || this.struck.getAndSet(true)) {
            return;
        }
        String id = account.child().key().value();
        switch (this.plan.fault()) {
            case EXCEPTION -> throw new IllegalStateException("injected");
            case BUSINESS_EXCEPTION -> throw new Refused();
            case REPLACED ->
                this.faultApplied
                    .completeAsync(() -> this.cluster.jdbc()
                        .update("update PROCESSHUB_ENTITY set epoch = epoch + 1 where child_key like ?", "%" + id) == 1,
                            Thread::startVirtualThread)
                    .join();
            case KILLED -> {
                this.killed = account;
                TestMember holder = this.cluster.kit().awaitRunning(id);
                this.faultApplied.completeAsync(() -> {
                    this.cluster.kit().kill(holder);
                    return true;
                }, (task) -> new Thread(task).start());
                await().dontCatchUncaughtExceptions().until(() -> !account.child().isActive());
                throw new IllegalStateException("killed");
            }
        }
    }

    private @Nullable Throwable call(Handle child) {
        AdvisedAccounts.Api api = child.advised((this.plan.entry() == Combination.Entry.KEYED_CALL)
                ? CallOptions.idempotent("key") : CallOptions.defaults());
        return catchThrowable(() -> {
            switch (this.plan.result()) {
                case VOID -> api.execute(this.method);
                case FUTURE -> api.later(this.method, this.continuation).join();
                case MONO -> api.mono(this.method, this.continuation, true).block();
            }
        });
    }

    private Handle startRunning() {
        AtomicBoolean begun = new AtomicBoolean();
        AtomicBoolean ended = new AtomicBoolean();
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        Handle child = this.cluster.start("running", script((account) -> {
            if (started.join() && !begun.getAndSet(true)) {
                var _ = catchThrowable(this.plan.isTransactional()
                        ? () -> account.transaction(Propagation.REQUIRED, (_) -> unchecked(account, this::method))
                        : () -> method(account));
                ended.set(true);
            }
        }));
        started.complete(true);
        await().untilTrue(ended);
        return child;
    }

    void verify() throws Refused {
        Combination.Expected expected = this.plan.expected();
        Handle child = (this.plan.entry() == Combination.Entry.RUN) ? startRunning()
                : this.cluster.create(this.plan.advice().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        Throwable failure = this.plan.hasCaller() ? call(child) : null;
        trigger(child);
        this.cluster.advanceUntil(() -> this.plan.point() == Point.NOWHERE || this.struck.get());
        assertThat(this.plan.throwsException() || this.faultApplied.join()).isTrue();
        if (this.plan.fault() == Fault.KILLED) {
            this.cluster.kit().join();
        }
        if (this.plan.hasCaller() && this.plan.throwsException()) {
            assertThat(failure != null).as("fails: %s", failure).isEqualTo(expected.fails);
            if (failure != null) {
                assertThat(Throwables.getStackTrace(failure).contains("already committed"))
                    .as("reports a commit: %s", failure)
                    .isEqualTo(expected.reportsCommit);
            }
        }
        else if (this.plan.hasCaller() && failure == null) {
            assertThat(expected.changes).as("acknowledged")
                .endsWith((this.plan.result() == Combination.Result.VOID) ? 3L : 4L);
        }
        if (this.plan.entry() == Combination.Entry.KEYED_CALL) {
            Throwable again = call(child);
            assertThat(again == null).as("the repeated call succeeds: %s", again).isEqualTo(expected.complete);
        }
        this.cluster.advanceUntil(() -> !child.inbox().contains("PENDING") && isIdle(child));
        assertStored(child, expected);
        this.cluster.hub().stop(child.id()).join();
    }

    private void trigger(Handle child) throws Refused {
        switch (this.plan.entry()) {
            case MESSAGE -> this.cluster.hub()
                .send(HubMessage.toChild(AdvisedAccounts.Api.class, child.id(), (api) -> api.execute(this.method)));
            case ALARM -> child.call()
                .plain(script(
                        (account) -> account.wakeAt(this.cluster.clock().instant().plusSeconds(1), this::method)));
            case LISTENER -> {
                child.call().amounts();
                this.cluster.kit()
                    .awaitRunning(child.id())
                    .context()
                    .publishEvent(new AdvisedAccounts.Signal(child.id(), this.method));
            }
            case CALL, KEYED_CALL, RUN -> {
            }
        }
    }

    /**
     * A keyed call waits for the earlier work, and is retried if its instance has been
     * replaced.
     */
    private static boolean isIdle(Handle child) throws Refused {
        AtomicBoolean idle = new AtomicBoolean();
        child.keyed(UUID.randomUUID().toString())
            .plain(script((account) -> idle.set(account.child().alarm().isEmpty())));
        return idle.get();
    }

    private void assertStored(Handle child, Combination.Expected expected) {
        byte[] content = this.cluster.jdbc()
            .queryForObject("select content from PROCESSHUB_ENTITY where child_key like ?", byte[].class,
                    "%" + child.id());
        assertThat((content != null) ? new String(content, StandardCharsets.UTF_8).replaceAll("\\D", "") : "")
            .as("stored state")
            .isEqualTo(expected.changes.stream().map(String::valueOf).collect(Collectors.joining()));
        assertThat(child.call().amounts()).as("state").isEqualTo(expected.changes);
        assertThat(child.rows()).as("rows").hasSize(expected.rows);
        assertThat(this.receiver.inbox()).as("sent messages")
            .hasSameSizeAs(expected.changes.stream().filter((change) -> change < 4).toList());
        assertThat(child.inbox()).as("dead letters")
            .hasSize((this.plan.entry() == Combination.Entry.MESSAGE && !expected.complete) ? 1 : 0);
    }

}
