package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Concurrent;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * An application whose children run whatever code a test supplies, within their calls.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ Accounts.Durable.class, Accounts.InMemory.class, Accounts.Ordinary.class, Accounts.Running.class,
        Accounts.Parallel.class, Accounts.Stateless.class, Accounts.Serial.class, Accounts.Expiring.class,
        Accounts.ExpiringInMemory.class, Accounts.Repository.class, Accounts.Env.class })
public class Accounts {

    private static final Map<String, Script> scripts = new ConcurrentHashMap<>();

    /** Register a script, and return the argument that runs it. */
    public static String script(Script script) {
        String name = UUID.randomUUID().toString();
        scripts.put(name, script);
        return name;
    }

    public interface Script {

        void run(Bean account) throws Refused;

    }

    public static class Refused extends Exception {

    }

    /** A state that can be modified in place. */
    public record Entries(List<Long> amounts) {

        public static final Entries NONE = new Entries(new ArrayList<>());

    }

    public interface Account {

        List<Long> amounts();

        long plain(String script) throws Refused;

        long transactional(String script) throws Refused;

        long requiresNew(String script) throws Refused;

        CompletableFuture<Long> next();

        CompletableFuture<Long> later(String before, String after) throws Refused;

    }

    public record Env(JdbcTemplate jdbc, PlatformTransactionManager manager, ObjectProvider<ProcessHubTemplate> hub,
            ObjectProvider<Repository> repository) {
    }

    /** Runs work as the method of another bean would. */
    public static class Repository {

        @Transactional
        public void required(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

    }

    public abstract static class Bean implements Account {

        private final @Nullable State<Entries> state;

        private final ChildContext<?> child;

        private final Env env;

        private final CompletableFuture<Long> next = new CompletableFuture<>();

        Bean(@Nullable State<Entries> state, ChildContext<?> child, Env env) {
            this.state = state;
            this.child = child;
            this.env = env;
        }

        public State<Entries> state() {
            return Objects.requireNonNull(this.state);
        }

        public ChildContext<?> child() {
            return this.child;
        }

        public PlatformTransactionManager manager() {
            return this.env.manager();
        }

        public Repository repository() {
            return this.env.repository().getObject();
        }

        public JdbcTemplate jdbc() {
            return this.env.jdbc();
        }

        public ProcessHubTemplate hub() {
            return this.env.hub().getObject();
        }

        public void add(long amount) {
            state().orElse(Entries.NONE).amounts().add(amount);
        }

        public void insert(long amount) {
            jdbc().update("insert into ledger values (?, ?)", this.child.key().value(), amount);
        }

        /** Add an amount to both the state and the table. */
        public void book(long amount) {
            add(amount);
            insert(amount);
        }

        public void transaction(Propagation propagation, Consumer<TransactionStatus> work) {
            new TransactionTemplate(this.env.manager(), new DefaultTransactionDefinition(propagation.value()))
                .executeWithoutResult(work);
        }

        @Override
        public CompletableFuture<Long> next() {
            return this.next;
        }

        public void wakeAt(Instant time, Script script) {
            scripts.put(this.child.key().value(), script);
            this.child.setAlarm(time);
        }

        @Override
        public List<Long> amounts() {
            return (this.state != null) ? this.state.orElse(Entries.NONE).amounts() : List.of();
        }

        @Override
        public long plain(String script) throws Refused {
            scripts.get(script).run(this);
            return amounts().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        @Transactional
        public long transactional(String script) throws Refused {
            return plain(script);
        }

        @Override
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public long requiresNew(String script) throws Refused {
            return plain(script);
        }

        @Override
        public CompletableFuture<Long> later(String before, String after) throws Refused {
            plain(before);
            return CompletableFuture.supplyAsync(() -> {
                try {
                    return plain(after);
                }
                catch (Refused ex) {
                    throw new CompletionException(ex);
                }
            }, Thread::startVirtualThread);
        }

        public void onAlarm() throws Refused {
            plain(this.child.key().value());
        }

    }

    @HubProcess(value = "durable", idleTimeout = "1000h", pipelined = true)
    static class Durable extends Bean implements AlarmListener {

        Durable(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @HubProcess(value = "memory", idleTimeout = "1000h", durable = false)
    static class InMemory extends Bean implements AlarmListener {

        InMemory(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @HubProcess("ordinary")
    static class Ordinary extends Bean implements AlarmListener {

        Ordinary(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @Concurrent
    @HubProcess(value = "parallel", idleTimeout = "1000h")
    static class Parallel extends Bean implements AlarmListener {

        Parallel(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @HubProcess(value = "expiring", idleTimeout = "1m", retention = "10d")
    static class Expiring extends Bean implements AlarmListener {

        Expiring(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @HubProcess(value = "expiring-memory", idleTimeout = "1m", retention = "10d", durable = false)
    static class ExpiringInMemory extends Bean implements AlarmListener {

        ExpiringInMemory(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @HubProcess(value = "serial", idleTimeout = "1000h")
    static class Serial extends Bean implements AlarmListener {

        Serial(State<Entries> state, ChildContext<Void> child, Env env) {
            super(state, child, env);
        }

    }

    @HubProcess("stateless")
    static class Stateless extends Bean {

        Stateless(ChildContext<Void> child, Env env) {
            super(null, child, env);
        }

    }

    @HubProcess("running")
    static class Running extends Bean implements AlarmListener, ChildProcess<String> {

        Running(State<Entries> state, ChildContext<String> child, Env env) {
            super(state, child, env);
        }

        @Override
        public void run(ChildContext<String> child) throws Refused, InterruptedException {
            if (child.isActive()) {
                plain(child.args());
            }
            child.sleep(Duration.ofDays(1));
        }

    }

}
