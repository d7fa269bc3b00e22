package io.processhub.internal.entity;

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
import io.processhub.support.LongRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Entities on three JVMs and PostgreSQL, checked from outside. The members log to
 * {@code target/entity-faults}. Run the full size with {@code -Dprocesshub.long=1}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class EntityFaultsJvmTest {

    private static final int WALLETS = LongRun.size(200, 1000);

    private static final int ALARMS = LongRun.size(200, 10_000);

    private final Bank bank;

    EntityFaultsJvmTest() throws IOException {
        this.bank = new Bank("entity-faults", List.of(), "bank.idle=300ms");
    }

    @BeforeEach
    void start() throws IOException {
        this.bank.start();
    }

    @AfterAll
    void stop() {
        this.bank.close();
    }

    @Test
    void everyAcknowledgedDepositIsAppliedExactlyOnce() throws Exception {
        Ledger ledger = new Ledger("wallet");
        AtomicBoolean running = new AtomicBoolean(true);
        CompletableFuture<Void> callers = this.bank.callers((client, caller) -> {
            Random random = new Random(caller);
            for (int i = 0; running.get(); i++) {
                ledger.deposit(client, random.nextInt(WALLETS), caller + "-" + i, random.nextLong(1, 1L << 40));
            }
        });
        ledger.awaitProgress("the start");
        eventually().until(() -> this.bank.ask(0, "deactivations") > 0);
        for (int kill = 0; kill < LongRun.size(0, 5); kill++) {
            this.bank.kill(kill % Bank.SIZE);
            ledger.awaitProgress("a kill");
            this.bank.start();
            ledger.awaitProgress("a restart");
        }
        this.bank.isolate(0);
        eventually().until(() -> this.bank.ask(1, "members") == 2);
        ledger.awaitProgress("a partition");
        this.bank.heal();
        ledger.awaitProgress("the healing");
        this.bank.freeze(1, Duration.ofSeconds(LongRun.size(2, 12)));
        this.bank.awaitConnected();
        ledger.awaitProgress("a freeze");
        if (LongRun.size(0, 1) > 0) {
            this.bank.postgres.kill();
            this.bank.postgres.restart();
            ledger.awaitProgress("a database restart");
            this.bank.kill(0, 1, 2);
            this.bank.start();
            ledger.awaitProgress("a kill of all members");
        }
        // A checkpoint is acknowledged while the database rejects it, and dies with its
        // member.
        Ledger control = new Ledger("checkpoint-wallet");
        this.bank.forEach(0, 3, (client, wallet) -> control.deposit(client, wallet, "before", 1));
        this.bank.jdbc.execute(
                "alter table PROCESSHUB_ENTITY add constraint outage check (child_key not like '@entity/checkpoint-wallet/%') not valid");
        this.bank.forEach(0, 3, (client, wallet) -> control.deposit(client, wallet, "during", 1));
        this.bank.postgres.kill();
        this.bank.kill(0, 1, 2);
        this.bank.postgres.restart();
        eventually().ignoreExceptions()
            .untilAsserted(() -> this.bank.jdbc.execute("alter table PROCESSHUB_ENTITY drop constraint outage"));
        this.bank.start();
        ledger.awaitProgress("a kill of the database and all members");
        running.set(false);
        callers.join();
        assertThat(ledger.audit()).isEmpty();
        assertThat(control.audit()).as("the audit notices when save is replaced by checkpoint").hasSize(3);
    }

    @Test
    void noAlarmIsMissedWhenAMemberIsKilled() throws IOException {
        long window = LongRun.size(3000, 60_000);
        long first = System.currentTimeMillis() + LongRun.size(3000, 60_000);
        this.bank.forEach(0, ALARMS, (client, i) -> client.call("remind " + i + " " + (first + window * i / ALARMS)));
        eventually().until(() -> reminded() >= ALARMS / 2);
        // The oldest member polls for alarms.
        this.bank.kill(this.bank.oldest());
        eventually().until(() -> reminded() == ALARMS);
        List<Long> late = this.bank.jdbc.queryForList("select min(late_millis) from reminded group by id order by 1",
                Long.class);
        assertThat(late.getFirst()).isNotNegative();
        System.out.printf("%d alarms, %d deliveries; late by %d ms (median), %d ms (maximum)%n", ALARMS,
                this.bank.jdbc.queryForList("select 1 from reminded").size(), late.get(ALARMS / 2), late.getLast());
    }

    private int reminded() {
        return this.bank.jdbc.queryForList("select count(distinct id) from reminded", Integer.class).getFirst();
    }

    /** A deposit, and its position in the wallet's history according to the reply. */
    private record Deposit(long cents, long position) {
    }

    private final class Ledger {

        private final String type;

        private final Map<Integer, Queue<Deposit>> wallets = new ConcurrentHashMap<>();

        private final AtomicLong acknowledged = new AtomicLong();

        Ledger(String type) {
            this.type = type;
        }

        void deposit(JvmCluster.Client client, int wallet, String key, long cents) {
            String reply = client.call("deposit " + this.type + " " + wallet + " " + key + " " + cents);
            this.wallets.computeIfAbsent(wallet, (_) -> new ConcurrentLinkedQueue<>())
                .add(new Deposit(cents, Long.parseLong(reply.split(" ")[0])));
            this.acknowledged.incrementAndGet();
        }

        void awaitProgress(String fault) {
            long begin = System.nanoTime();
            long target = this.acknowledged.get() + LongRun.size(200, 3000);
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
                String actual = client.call("balance " + this.type + " " + all.get(i).getKey());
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
