package io.processhub.internal.execution.entity;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

import io.processhub.CallOptions;
import io.processhub.ChildLifecycle;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.ProcessHubTemplate;
import io.processhub.ScheduledRun;
import io.processhub.State;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.CommandServer;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** A member in its own JVM. */
@EnableAutoConfiguration
@Import(BankMember.Wallet.class)
final class BankMember {

    private static final LongAdder deactivations = new LongAdder();

    private BankMember() {
    }

    /** The count and the sum of a wallet's deposits. */
    record Balance(long deposits, long cents) {

    }

    interface WalletApi {

        Balance deposit(long cents);

        Balance balance();

    }

    @HubProcess(value = "wallet", idleTimeout = "${bank.idle}")
    record Wallet(State<Balance> state) implements WalletApi, ChildLifecycle {

        @Override
        public Balance deposit(long cents) {
            return this.state.update(new Balance(0, 0), (old) -> new Balance(old.deposits() + 1, old.cents() + cents));
        }

        @Override
        public Balance balance() {
            return this.state.orElse(new Balance(0, 0));
        }

        @Override
        public void onDeactivate() {
            deactivations.increment();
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
            case "deactivations" -> deactivations.toString();
            case "active" -> String.valueOf(context.getBean(LocalHub.class).inspector().activeEntities());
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
