package io.processhub.shop;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import io.processhub.shop.Shop.Balance;
import io.processhub.support.JvmCluster;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Repeats each request with its key until it is acknowledged, and compares the shop with
 * these acknowledgments.
 */
final class Books {

    private final Map<String, Balance> balances = new ConcurrentHashMap<>();

    private final Map<String, String> orders = new ConcurrentHashMap<>();

    final AtomicInteger transfers = new AtomicInteger();

    final AtomicInteger refunds = new AtomicInteger();

    final AtomicInteger rejections = new AtomicInteger();

    void expect(String wallet, long cents) {
        this.balances.compute(wallet, (_, old) -> ((old != null) ? old : Balance.ZERO).plus(cents));
    }

    void deposit(JvmCluster.Client client, String wallet, String key, long cents) {
        assertThat(client.call("deposit " + wallet + " " + key + " " + cents)).isEqualTo("ok");
        expect(wallet, cents);
    }

    /**
     * Deposit with a voucher that causes an exception ("invalid") or violates a
     * constraint ("used").
     */
    void failToDeposit(JvmCluster.Client client, String wallet, String key, String voucher) {
        assertThat(client.call("deposit " + wallet + " " + key + " 100 " + voucher)).isEqualTo("rejected");
        this.balances.putIfAbsent(wallet, Balance.ZERO);
        this.rejections.incrementAndGet();
    }

    void transfer(JvmCluster.Client client, String from, String to, String key, long cents) {
        client.call("transfer " + from + " " + key + " " + cents + " " + to);
        boolean refused = Shop.PlainWallet.refuses(cents);
        expect(from, -cents);
        expect(refused ? from : to, cents);
        this.balances.putIfAbsent(to, Balance.ZERO);
        this.refunds.addAndGet(refused ? 1 : 0);
        this.transfers.incrementAndGet();
    }

    void checkOut(JvmCluster.Client client, String cart) {
        this.orders.put(cart, client.call("check-out " + cart + " first"));
    }

    /**
     * Return the contradictions. Transfers add up to zero in the expected balances, so
     * the total is checked as well.
     */
    List<String> audit(JvmCluster cluster, JdbcTemplate jdbc) {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        Map<String, Balance> ledger = jdbc
            .query("select wallet, count(*), sum(cents) from ledger group by wallet",
                    (row, _) -> Map.entry(row.getString(1), new Balance(row.getLong(2), row.getLong(3))))
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        List<String> wallets = List.copyOf(this.balances.keySet());
        cluster.forEach(0, wallets.size(), (client, i) -> {
            String wallet = wallets.get(i);
            String actual = client.call("balance " + wallet);
            if (!actual.equals(this.balances.get(wallet).toString())) {
                wrong.add(wallet + " contradicts the acknowledgments: " + actual + ", " + this.balances.get(wallet));
            }
            if (!wallet.contains("plain") && !actual.equals(ledger.getOrDefault(wallet, Balance.ZERO).toString())) {
                wrong.add(wallet + " contradicts its ledger: " + actual + ", " + ledger.get(wallet));
            }
        });
        List<String> carts = List.copyOf(this.orders.keySet());
        cluster.forEach(0, carts.size(), (client, i) -> {
            if (!client.call("check-out " + carts.get(i) + " again").equals(this.orders.get(carts.get(i)))) {
                wrong.add(carts.get(i) + " has lost its order");
            }
        });
        Map<String, Long> placed = jdbc.queryForList("select cart from orders", String.class)
            .stream()
            .collect(Collectors.groupingBy((cart) -> cart, Collectors.counting()));
        carts.stream()
            .filter((cart) -> placed.getOrDefault(cart, 0L) != 1)
            .forEach((cart) -> wrong.add(cart + " has not exactly one order: " + placed.get(cart)));
        return List.copyOf(wrong);
    }

    @Override
    public String toString() {
        return "%d wallets, %s transfers, %s refunds, %s rejected deposits, %d carts".formatted(this.balances.size(),
                this.transfers, this.refunds, this.rejections, this.orders.size());
    }

}
