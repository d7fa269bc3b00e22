package io.processhub.internal.entity;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.processhub.support.JvmCluster;
import io.processhub.support.LongRun;
import io.processhub.support.PreviousRelease;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Upgrades members of the previous release under keyed calls and messages. Even wallets
 * are a {@code Handover}, and odd ones have a {@code State}. The members log to
 * {@code target/rolling-upgrade}.
 */
@Tag("upgrades")
@Tag("entities")
@Tag("transactions")
@Tag("messages")
@Tag("extended")
@Tag("scaled")
class RollingUpgradeJvmTest {

    private static final int WALLETS = 100;

    private final List<Deposit> deposits = new CopyOnWriteArrayList<>();

    private record Deposit(int wallet, long cents, String command, String reply) {
    }

    @Test
    void noDepositOrKeyIsLost() throws Exception {
        upgradeFrom(PreviousRelease.build(PreviousRelease.COMMIT));
    }

    @Test
    @Tag("weekly")
    void noDepositOrKeyIsLostBesideTheOldestCompatibleRelease() throws Exception {
        upgradeFrom(PreviousRelease.build("3044e2e6"));
    }

    private void upgradeFrom(Path released) throws Exception {
        Path current = PreviousRelease.current();
        try (Bank bank = new Bank("rolling-upgrade", List.of(), "bank.idle=2s")) {
            Map<Path, List<String>> classPaths = Map.of(current, TestJvm.classPath(), released,
                    PreviousRelease.replaceIn(TestJvm.classPath(), released));
            bank.useClassPath(classPaths.get(released));
            bank.start();
            AtomicBoolean running = new AtomicBoolean(true);
            CompletableFuture<Void> callers = bank.callers((client, caller) -> deposit(client, caller, running));
            awaitProgress(callers);
            // The short form rolls back in the middle of the upgrade, and the long form
            // also after it.
            List<Map.Entry<Integer, Path>> steps = List.of(Map.entry(0, current), Map.entry(1, current),
                    Map.entry(0, released), Map.entry(2, current), Map.entry(0, current), Map.entry(1, released),
                    Map.entry(0, released), Map.entry(2, released));
            for (Map.Entry<Integer, Path> step : steps.subList(0, LongRun.size(3, steps.size()))) {
                bank.stop(step.getKey());
                bank.useClassPath(classPaths.get(step.getValue()));
                bank.start();
                assertThat(Path.of(URI.create(bank.send(step.getKey(), "library")))).isEqualTo(step.getValue());
                eventually()
                    .until(() -> IntStream.of(bank.running()).allMatch((member) -> bank.ask(member, "active") > 0));
                awaitProgress(callers);
            }
            running.set(false);
            callers.join();
            bank.kill(bank.running());
            bank.useClassPath(classPaths.get(current));
            bank.start(2);
            eventually().until(() -> bank.jdbc.queryForList("select id from processhub_message").isEmpty());
            bank.forEach(0, this.deposits.size(), this::repeat);
            bank.forEach(0, WALLETS, (client, wallet) -> {
                LongSummaryStatistics expected = this.deposits.stream()
                    .filter((deposit) -> deposit.wallet() == wallet)
                    .mapToLong(Deposit::cents)
                    .summaryStatistics();
                assertThat(client.call("balance " + name(wallet)))
                    .isEqualTo(expected.getCount() + " " + expected.getSum());
                if (wallet % 2 == 1) {
                    assertThat(client.call("mirror " + wallet))
                        .isEqualTo(expected.getCount() + " " + expected.getSum());
                }
            });
        }
    }

    private static String name(int wallet) {
        return ((wallet % 2 == 0) ? "wallet " : "state-wallet ") + wallet;
    }

    private void deposit(JvmCluster.Client client, int caller, AtomicBoolean running) {
        Random random = new Random(caller);
        for (int i = 0; running.get(); i++) {
            int wallet = random.nextInt(WALLETS);
            long cents = random.nextLong(1, 1L << 40);
            String command = "deposit " + name(wallet) + " " + caller + "-" + i + " " + cents;
            this.deposits.add(new Deposit(wallet, cents, command, client.call(command)));
            repeat(client, random.nextInt(this.deposits.size()));
            // Pause, so that wallets are also passivated.
            LockSupport.parkNanos(Duration.ofMillis(random.nextInt(LongRun.size(6000, 2000))).toNanos());
        }
    }

    private void repeat(JvmCluster.Client client, int index) {
        Deposit deposit = this.deposits.get(index);
        assertThat(client.call(deposit.command())).as(deposit.command()).isEqualTo(deposit.reply());
    }

    private void awaitProgress(CompletableFuture<Void> callers) {
        int target = this.deposits.size() + LongRun.size(100, 400);
        eventually().until(() -> this.deposits.size() >= target || callers.isDone());
        assertThat(callers).isNotDone();
        System.out.println(target + " deposits");
    }

}
