package io.processhub.internal.execution.entity;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.Concurrent;
import io.processhub.Handover;
import io.processhub.HubProcess;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** An application with entities. All its members in one JVM share a {@link Probe}. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ Wallets.Wallet.class, Wallets.Cart.class, Wallets.Account.class, Wallets.Pot.class })
class Wallets {

    static volatile Probe probe = new Probe();

    @Bean
    Probe clock() {
        return probe;
    }

    /** The clock of the application, and what its children have done. */
    static final class Probe extends Clock {

        final Queue<String> events = new ConcurrentLinkedQueue<>();

        final Map<String, CompletableFuture<Void>> blockers = new ConcurrentHashMap<>();

        final AtomicInteger alarmFailures = new AtomicInteger();

        volatile boolean activationFails;

        private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

        void advance(Duration duration) {
            this.now = this.now.plus(duration);
        }

        long count(String event) {
            return this.events.stream().filter(event::equals).count();
        }

        /** Record an event, and wait if the test has blocked it. */
        void reach(String event) {
            CompletableFuture<Void> blocker = this.blockers.remove(event);
            this.events.add(event);
            if (blocker != null) {
                blocker.join();
            }
        }

        CompletableFuture<Void> block(String event) {
            return this.blockers.computeIfAbsent(event, (_) -> new CompletableFuture<>());
        }

        @Override
        public Instant instant() {
            return this.now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

    }

    record Balance(long cents, String note) {
    }

    static class InsufficientFunds extends Exception {

        final long missing;

        InsufficientFunds(long missing) {
            super(missing + " cents are missing");
            this.missing = missing;
        }

    }

    static final class Frozen extends InsufficientFunds {

        final List<String> reasons;

        Frozen(List<String> reasons) {
            super(0);
            this.reasons = reasons;
        }

    }

    interface Money {

        long balance();

        long deposit(long cents);

        CompletableFuture<Long> depositLater(long cents);

        /** Unlike {@link #depositLater}, this deposits before the next call begins. */
        CompletableFuture<Long> depositAsync(long cents);

        long depositAndWait(long cents);

        long withdraw(long cents) throws InsufficientFunds;

        long addUnsaved(long cents);

        void annotate(String note);

        void wakeAt(Instant time);

        void cancel();

        long epoch();

        Thread.State startThread();

    }

    interface WalletApi extends Money {

    }

    interface CartApi extends Money {

    }

    interface PotApi extends Money {

    }

    abstract static class Purse implements Money, Handover<Balance>, AlarmListener, ChildLifecycle {

        private final ChildContext<?> child;

        private final Probe probe;

        private final String name;

        private Thread started = Thread.currentThread();

        private Balance balance = new Balance(0, "");

        Purse(ChildContext<?> child, Probe probe) {
            this.child = child;
            this.probe = probe;
            this.name = child.key().value().replace("@entity/", "");
        }

        @Override
        public void onActivate() {
            if (this.probe.activationFails) {
                throw new IllegalStateException("the rates are not loaded");
            }
            this.started = Thread.currentThread();
            this.probe.reach("activate " + this.name);
        }

        @Override
        public void onDeactivate() {
            this.probe.reach("deactivate " + this.name);
        }

        @Override
        public void onAlarm() {
            this.probe.reach("alarm " + this.name);
            if (this.probe.alarmFailures.getAndDecrement() > 0) {
                throw new IllegalStateException("the bank is closed");
            }
            deposit(1000);
        }

        @Override
        public synchronized long balance() {
            return this.balance.cents();
        }

        @Override
        public long deposit(long cents) {
            long total = addAndSave(cents);
            this.probe.reach("deposit " + this.name);
            return total;
        }

        private synchronized long addAndSave(long cents) {
            addUnsaved(cents);
            this.child.save(this.balance);
            return balance();
        }

        @Override
        public CompletableFuture<Long> depositLater(long cents) {
            return CompletableFuture.supplyAsync(() -> deposit(cents), Thread::startVirtualThread);
        }

        @Override
        public CompletableFuture<Long> depositAsync(long cents) {
            return CompletableFuture.completedFuture(deposit(cents));
        }

        @Override
        public long depositAndWait(long cents) {
            addUnsaved(cents);
            this.child.saveAndWait(this.balance);
            this.probe.reach("saved " + this.name);
            return balance();
        }

        @Override
        public long withdraw(long cents) throws InsufficientFunds {
            if (cents < 0) {
                throw new Frozen(List.of("audit"));
            }
            if (cents > balance()) {
                throw new InsufficientFunds(cents - balance());
            }
            return deposit(-cents);
        }

        @Override
        public synchronized long addUnsaved(long cents) {
            this.balance = new Balance(this.balance.cents() + cents, this.balance.note());
            return balance();
        }

        @Override
        public void annotate(String note) {
            this.balance = new Balance(balance() + 1, note);
            this.child.save(this.balance);
        }

        @Override
        public void wakeAt(Instant time) {
            this.child.setAlarm(time);
        }

        @Override
        public void cancel() {
            this.child.cancelAlarm();
        }

        @Override
        public long epoch() {
            return this.child.epoch();
        }

        @Override
        public Thread.State startThread() {
            return this.started.getState();
        }

        @Override
        public synchronized Balance exportState() {
            return this.balance;
        }

        @Override
        public synchronized void importState(Balance state) {
            this.balance = state;
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "${wallet.idle:10m}")
    static class Wallet extends Purse implements WalletApi {

        Wallet(ChildContext<Void> child, Probe probe) {
            super(child, probe);
        }

    }

    @HubProcess(value = "cart", idleTimeout = "10m", durable = false)
    static class Cart extends Purse implements CartApi {

        Cart(ChildContext<Void> child, Probe probe) {
            super(child, probe);
        }

    }

    @Concurrent
    @HubProcess(value = "pot", idleTimeout = "10m")
    static class Pot extends Purse implements PotApi {

        Pot(ChildContext<Void> child, Probe probe) {
            super(child, probe);
        }

    }

    /** Has no run method, but is not an entity. */
    @HubProcess("account")
    static class Account extends Purse {

        record Args(long opening) {
        }

        Account(ChildContext<Args> child, Probe probe) {
            super(child, probe);
            addUnsaved(child.args().opening());
        }

    }

}
