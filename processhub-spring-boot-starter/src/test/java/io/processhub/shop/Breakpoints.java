package io.processhub.shop;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.StateBinding;
import jakarta.persistence.EntityManager;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;

import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Suspends or breaks a child's transaction at an exact point. Each breakpoint is hit
 * once.
 */
final class Breakpoints implements TransactionExecutionListener {

    enum Kind {

        /** Suspend after the application's SQL, before the hub has written the state. */
        BEFORE_WRITE,

        /** Suspend between the hub's write and the commit. */
        AFTER_WRITE,

        /** Suspend between the commit and the reply. */
        AFTER_COMMIT,

        /** Throw an exception after the hub's write. */
        EXCEPTION,

        /** Lose the connection before the database receives the COMMIT. */
        LOST_COMMIT,

        /** Lose the connection after the database has executed the COMMIT. */
        LOST_ACKNOWLEDGMENT

    }

    private record Breakpoint(Kind kind, String prefix) {
    }

    private static final ThreadLocal<Long> versionBeforeWrite = new ThreadLocal<>();

    private final Queue<Breakpoint> armed = new ConcurrentLinkedQueue<>();

    private final Queue<String> hits = new ConcurrentLinkedQueue<>();

    private final EntityManager entities;

    private final JdbcTemplate jdbc;

    private volatile CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    private volatile boolean idle;

    private Breakpoints(EntityManager entities, JdbcTemplate jdbc) {
        this.entities = entities;
        this.jdbc = jdbc;
    }

    /**
     * Adds the listener after the hub's, which writes the state. A listener bean would
     * come before it.
     */
    @Configuration(proxyBeanMethods = false)
    static class Registration {

        final Breakpoints breakpoints;

        Registration(PlatformTransactionManager manager, EntityManager entities, JdbcTemplate jdbc) {
            this.breakpoints = new Breakpoints(entities, jdbc);
            ((ConfigurableTransactionManager) manager).addListener(this.breakpoints);
        }

    }

    /**
     * Apply to the next transaction that inserts rows for a child with this ID prefix.
     */
    void arm(Kind kind, String prefix) {
        this.armed.add(new Breakpoint(kind, prefix));
    }

    /** Return the IDs of the children that have hit a breakpoint. */
    List<String> hits() {
        return List.copyOf(this.hits);
    }

    void resume() {
        CompletableFuture<Boolean> waiting = this.resumed;
        this.armed.clear();
        this.hits.clear();
        this.resumed = new CompletableFuture<>();
        waiting.complete(true);
        this.idle = false;
    }

    void awaitResume(String id) {
        CompletableFuture<Boolean> signal = this.resumed;
        this.hits.add(id);
        signal.join();
    }

    /** Suspend a transaction, but keep the database from ending it as idle. */
    private void holdLocks(String id) {
        CompletableFuture<Boolean> signal = this.resumed;
        this.hits.add(id);
        while (!signal.copy().completeOnTimeout(false, 1, TimeUnit.SECONDS).join() && !this.idle) {
            this.jdbc.execute("select 1");
        }
        signal.join();
    }

    /** Let the idle timeout of the suspended transactions begin. */
    void becomeIdle() {
        this.idle = true;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        versionBeforeWrite.remove();
        StateBinding child = CurrentWork.child();
        if (failure != null || child == null || this.armed.isEmpty()) {
            return;
        }
        long version = version(child);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

            private boolean inserted;

            @Override
            public void beforeCommit(boolean readOnly) {
                Session session = Breakpoints.this.entities.unwrap(Session.class);
                this.inserted = session.getStatistics().getEntityCount() > 0;
                versionBeforeWrite.set(version);
                if (this.inserted && !find(Kind.BEFORE_WRITE, child).isEmpty()) {
                    session.flush();
                    if (version(child) == version && take(Kind.BEFORE_WRITE, child)) {
                        awaitResume(child.key().value());
                    }
                }
            }

            @Override
            public void afterCommit() {
                if (this.inserted && take(Kind.AFTER_COMMIT, child)) {
                    awaitResume(child.key().value());
                }
            }

        });
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        StateBinding child = CurrentWork.child();
        Long before = versionBeforeWrite.get();
        if (child == null || before == null || version(child) == before) {
            return;
        }
        if (take(Kind.AFTER_WRITE, child)) {
            holdLocks(child.key().value());
            return;
        }
        if (take(Kind.EXCEPTION, child)) {
            this.hits.add(child.key().value());
            throw new IllegalStateException("Injected failure");
        }
        for (Kind kind : List.of(Kind.LOST_COMMIT, Kind.LOST_ACKNOWLEDGMENT)) {
            if (take(kind, child)) {
                // CommitRelay recognizes this statement.
                this.jdbc.execute("select '" + kind + "'");
                this.hits.add(child.key().value());
                return;
            }
        }
    }

    /**
     * Read the state's version within the transaction, which shows whether the hub has
     * written it.
     */
    private long version(StateBinding child) {
        return (child.row() != null) ? this.jdbc.queryForObject(
                "select coalesce(max(version), 0) from PROCESSHUB_ENTITY where hub_id = 'shop' and child_key = ?",
                Long.class, child.row().key().value()) : 0;
    }

    private List<Breakpoint> find(Kind kind, StateBinding child) {
        return this.armed.stream()
            .filter((point) -> point.kind() == kind && child.key().value().startsWith(point.prefix()))
            .toList();
    }

    private boolean take(Kind kind, StateBinding child) {
        return find(kind, child).stream().anyMatch(this.armed::remove);
    }

}
