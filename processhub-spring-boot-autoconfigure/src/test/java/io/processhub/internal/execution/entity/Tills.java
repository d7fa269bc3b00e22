package io.processhub.internal.execution.entity;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.ReceiverContext;
import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Concurrent;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.H2Databases;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose children keep their state in the way that a new user would. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ Tills.Durable.class, Tills.InMemory.class, Tills.Merging.class, Tills.Parallel.class, Tills.Appending.class,
        Tills.Ordinary.class, Tills.Running.class, Tills.Maximum.class })
class Tills {

    static final Wallets.Probe probe = new Wallets.Probe();

    /** The children whose next mail fails. */
    static final Set<String> mailFails = ConcurrentHashMap.newKeySet();

    @Bean
    Clock clock() {
        return probe;
    }

    /** Lets a test hold up a deletion just before it executes. */
    @Bean
    ObservationHandler<Observation.Context> slowHandler() {
        return new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof ReceiverContext<?>;
            }

            @Override
            public void onStart(Observation.Context context) {
                probe.reach("receive");
            }
        };
    }

    static Till till(ProcessHubTemplate hub, String type, String id, CallOptions options) {
        return isEntity(type) ? hub.entity(Till.class, id, options.withEntityType(type))
                : hub.client(Till.class, id, options);
    }

    static boolean isEntity(String type) {
        return !Set.of("ordinary", "running", "maximum").contains(type);
    }

    record Cash(long cents) {
    }

    interface Till {

        long cents();

        long add(long cents);

        CompletableFuture<Long> addLater(long cents);

        void addUnsaved(long cents);

        void addInTransaction(long cents);

        void checkpointInTransaction(long cents, boolean commit);

        void wakeAt(Instant time);

        boolean hasAlarm();

    }

    abstract static class Drawer implements Till, Handover<Cash>, AlarmListener {

        private final ChildContext<Void> child;

        long cents;

        Drawer(ChildContext<Void> child) {
            this.child = child;
        }

        private void mail() {
            if (mailFails.remove(this.child.key().value().replaceAll(".*/", ""))) {
                throw new IllegalStateException("the mail server is down");
            }
        }

        public synchronized long cents() {
            return this.cents;
        }

        public synchronized long add(long cents) {
            this.cents += cents;
            mail();
            this.child.save(exportState());
            return this.cents;
        }

        public CompletableFuture<Long> addLater(long cents) {
            return CompletableFuture.supplyAsync(() -> add(cents), Thread::startVirtualThread);
        }

        public synchronized void addUnsaved(long cents) {
            this.cents += cents;
        }

        public void addInTransaction(long cents) {
            new TransactionTemplate(new JdbcTransactionManager(H2Databases.inMemory()))
                .executeWithoutResult((_) -> add(cents));
        }

        public void checkpointInTransaction(long cents, boolean commit) {
            new TransactionTemplate(new JdbcTransactionManager(H2Databases.inMemory()))
                .executeWithoutResult((status) -> {
                    this.child.checkpoint(new Cash(cents));
                    if (!commit) {
                        status.setRollbackOnly();
                    }
                });
        }

        @Override
        public void wakeAt(Instant time) {
            this.child.setAlarm(time);
            mail();
        }

        public boolean hasAlarm() {
            return this.child.alarm().isPresent();
        }

        public void onAlarm() {
            this.child.setAlarm(probe.instant().plus(Duration.ofDays(1000)));
            add(1);
        }

        public synchronized Cash exportState() {
            return new Cash(this.cents);
        }

        public synchronized void importState(Cash cash) {
            this.cents = cash.cents();
        }

    }

    @HubProcess(value = "durable", idleTimeout = "10m")
    static class Durable extends Drawer {

        Durable(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess(value = "memory", idleTimeout = "10m", durable = false)
    static class InMemory extends Drawer {

        InMemory(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess(value = "merging", idleTimeout = "10m", durable = false)
    static class Merging extends Drawer {

        Merging(ChildContext<Void> child) {
            super(child);
        }

        public Cash merge(Cash mine, Cash theirs) {
            return new Cash(Math.max(mine.cents(), theirs.cents()));
        }

    }

    @Concurrent
    @HubProcess(value = "parallel", idleTimeout = "10m")
    static class Parallel extends Drawer {

        Parallel(ChildContext<Void> child) {
            super(child);
        }

    }

    /** Expects to import only into a new bean, like code that calls {@code addAll}. */
    @HubProcess(value = "appending", idleTimeout = "10m")
    static class Appending extends Drawer {

        Appending(ChildContext<Void> child) {
            super(child);
        }

        public synchronized void importState(Cash cash) {
            this.cents += cash.cents();
        }

    }

    @HubProcess(value = "ordinary", durable = false)
    static class Ordinary extends Drawer {

        Ordinary(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess(value = "maximum", durable = false)
    static class Maximum extends Merging {

        Maximum(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess("running")
    static class Running extends Drawer implements ChildProcess<Void> {

        Running(ChildContext<Void> child) {
            super(child);
        }

        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

}
