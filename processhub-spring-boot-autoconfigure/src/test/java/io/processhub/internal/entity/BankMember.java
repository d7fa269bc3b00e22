package io.processhub.internal.entity;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.ProcessHubTemplate;
import io.processhub.ScheduledRun;
import io.processhub.State;
import io.processhub.internal.hub.LocalHub;
import io.processhub.support.CommandServer;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A member in its own JVM. */
@EnableAutoConfiguration
@Import({ BankMember.Wallet.class, BankMember.StateWallet.class, BankMember.Mirror.class })
final class BankMember {

    private static final LongAdder deactivations = new LongAdder();

    private BankMember() {
    }

    /** The count and the sum of a wallet's deposits. */
    record Balance(long deposits, long cents) {

        /** A computed value, which is not stored. */
        public boolean isEmpty() {
            return this.deposits == 0;
        }
    }

    interface WalletApi {

        Balance deposit(long cents);

        Balance balance();

    }

    @HubProcess(value = "wallet", idleTimeout = "${bank.idle}")
    static class Wallet implements WalletApi, Handover<Balance>, ChildLifecycle {

        private final ChildContext<Void> child;

        private Balance balance = new Balance(0, 0);

        Wallet(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public Balance deposit(long cents) {
            this.balance = new Balance(this.balance.deposits() + 1, this.balance.cents() + cents);
            this.child.save(this.balance);
            return this.balance;
        }

        @Override
        public Balance balance() {
            return this.balance;
        }

        @Override
        public Balance exportState() {
            return this.balance;
        }

        @Override
        public void importState(Balance state) {
            this.balance = state;
        }

        @Override
        public void onDeactivate() {
            deactivations.increment();
        }

    }

    /**
     * A wallet with a {@link State}, which repeats each deposit in a message to its
     * mirror.
     */
    @HubProcess(value = "state-wallet", idleTimeout = "${bank.idle}")
    record StateWallet(State<Balance> state, ChildContext<Void> child, ProcessHubTemplate hub) implements WalletApi {
        @Override
        public Balance deposit(long cents) {
            Balance next = new Balance(balance().deposits() + 1, balance().cents() + cents);
            this.state.set(next);
            this.hub.send(MirrorApi.class, this.child.entityId(), (mirror) -> mirror.add(new Balance(1, cents)));
            return next;
        }

        @Override
        public Balance balance() {
            return this.state.orElse(new Balance(0, 0));
        }
    }

    interface MirrorApi {

        Balance add(Balance more);

    }

    @HubProcess(value = "mirror", idleTimeout = "${bank.idle}")
    static class Mirror implements MirrorApi {

        private final State<Balance> state;

        Mirror(State<Balance> state) {
            this.state = state;
        }

        @Override
        @Transactional
        public Balance add(Balance more) {
            return this.state.update(new Balance(0, 0),
                    (old) -> new Balance(old.deposits() + more.deposits(), old.cents() + more.cents()));
        }

    }

    /** Records each run outside the hub. Each bean of this class is one schedule. */
    record Ticker(JdbcTemplate jdbc) {

        @HubScheduled(name = "tick-#{@numbers.incrementAndGet()}", cron = "* * * * * *")
        void tick(ScheduledRun run) {
            this.jdbc.update("insert into ticks values (?, ?, ?, ?)", run.name(), run.scheduledTime().toEpochMilli(),
                    System.currentTimeMillis(), run.epoch());
        }

        static void register(GenericApplicationContext context) {
            context.registerBean("numbers", AtomicInteger.class);
            for (int i = 0; i < Integer.getInteger("bank.schedules", 0); i++) {
                context.registerBean("ticker-" + i, Ticker.class);
            }
        }

    }

    static void main(String[] arguments) throws IOException {
        CommandServer.run(
                new SpringApplicationBuilder(BankMember.class)
                    .initializers((starting) -> Ticker.register((GenericApplicationContext) starting)),
                arguments, BankMember::execute);
    }

    private static String execute(String[] words, ConfigurableApplicationContext context) {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        return switch (words[0]) {
            case "deposit" ->
                text(hub.entity(WalletApi.class, words[2], CallOptions.idempotent(words[3]).withEntityType(words[1]))
                    .deposit(Long.parseLong(words[4])));
            case "balance" ->
                text(hub.entity(WalletApi.class, words[2], CallOptions.defaults().withEntityType(words[1])).balance());
            case "mirror" -> text(hub.entity(MirrorApi.class, words[1]).add(new Balance(0, 0)));
            case "deactivations" -> deactivations.toString();
            case "active" -> String.valueOf(context.getBean(LocalHub.class).activeEntities());
            case "heap" -> {
                System.gc();
                yield String.valueOf(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
            }
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private static String text(Balance balance) {
        return balance.deposits() + " " + balance.cents();
    }

}
