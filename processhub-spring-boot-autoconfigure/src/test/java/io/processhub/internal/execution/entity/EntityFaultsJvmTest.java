package io.processhub.internal.execution.entity;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

import io.processhub.support.JvmCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Entities on three JVMs and PostgreSQL, checked from outside. The members log to
 * {@code target/entity-faults}.
 */
@Tag("entities")
@Tag("transactions")
@Tag("quorum")
@Tag("long")
class EntityFaultsJvmTest {

    private static final int WALLETS = 1000;

    @AutoClose
    private final Bank bank;

    EntityFaultsJvmTest() throws IOException {
        this.bank = new Bank("entity-faults", List.of(), "bank.idle=300ms");
    }

    @Test
    void everyAcknowledgedDepositIsAppliedExactlyOnce() throws Exception {
        this.bank.start();
        Ledger ledger = new Ledger();
        AtomicBoolean running = new AtomicBoolean(true);
        CompletableFuture<Void> callers = this.bank.callers((client, caller) -> {
            Random random = new Random(caller);
            for (int i = 0; running.get(); i++) {
                ledger.deposit(client, random.nextInt(WALLETS), caller + "-" + i, random.nextLong(1, 1L << 40));
            }
        });
        ledger.awaitProgress("the start");
        eventually().until(() -> this.bank.ask(0, "deactivations") > 0);
        for (int kill = 0; kill < Bank.SIZE; kill++) {
            this.bank.kill(kill);
            ledger.awaitProgress("a kill");
            this.bank.start();
            ledger.awaitProgress("a restart");
        }
        this.bank.isolate(0);
        eventually().until(() -> this.bank.ask(1, "members") == 2);
        ledger.awaitProgress("a partition");
        this.bank.heal();
        ledger.awaitProgress("the healing");
        this.bank.freeze(1, Duration.ofSeconds(12));
        this.bank.awaitConnected();
        ledger.awaitProgress("a freeze");
        this.bank.postgres.kill();
        this.bank.postgres.restart();
        ledger.awaitProgress("a database restart");
        this.bank.postgres.kill();
        this.bank.kill(0, 1, 2);
        this.bank.postgres.restart();
        this.bank.start();
        ledger.awaitProgress("a kill of the database and all members");
        running.set(false);
        callers.join();
        assertThat(ledger.audit()).isEmpty();
    }

    /** A deposit, and its position in the wallet's history according to the reply. */
    private record Deposit(long cents, long position) {
    }

    private final class Ledger {

        private final Map<Integer, Queue<Deposit>> wallets = new ConcurrentHashMap<>();

        private final AtomicLong acknowledged = new AtomicLong();

        void deposit(JvmCluster.Client client, int wallet, String key, long cents) {
            String reply = client.call("deposit wallet " + wallet + " " + key + " " + cents);
            this.wallets.computeIfAbsent(wallet, (_) -> new ConcurrentLinkedQueue<>())
                .add(new Deposit(cents, Long.parseLong(reply.split(" ")[0])));
            this.acknowledged.incrementAndGet();
        }

        void awaitProgress(String fault) {
            long begin = System.nanoTime();
            long target = this.acknowledged.get() + 1000;
            eventually().alias("deposits after " + fault).until(() -> this.acknowledged.get() >= target);
            System.out.printf("%d deposits, %d ms after %s%n", target, (System.nanoTime() - begin) / 1_000_000, fault);
        }

        /** Return the wallets whose balance or replies contradict the deposits. */
        List<String> audit() {
            Queue<String> wrong = new ConcurrentLinkedQueue<>();
            List<Map.Entry<Integer, Queue<Deposit>>> all = List.copyOf(this.wallets.entrySet());
            EntityFaultsJvmTest.this.bank.forEach(0, all.size(), (client, i) -> {
                Queue<Deposit> deposits = all.get(i).getValue();
                String expected = deposits.size() + " " + deposits.stream().mapToLong(Deposit::cents).sum();
                String actual = client.call("balance wallet " + all.get(i).getKey());
                List<Long> positions = deposits.stream().map(Deposit::position).sorted().toList();
                if (!actual.equals(expected)
                        || !positions.equals(LongStream.rangeClosed(1, deposits.size()).boxed().toList())) {
                    wrong.add("wallet " + all.get(i).getKey() + ": " + actual + " instead of " + expected + ", "
                            + positions);
                }
            });
            return List.copyOf(wrong);
        }

    }

}
