package io.processhub.benchmarks.member;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * The console commands that deposit into durable wallets. Only one member may run them,
 * because they compare each balance with the number of acknowledged deposits.
 */
public final class Deposits {

    /** The entity type of the wallets that stay active. */
    public static final String ACTIVE = "active";

    /** The entity type of the wallets that are passivated after {@link #IDLE_SECONDS}. */
    public static final String PASSIVATING = "passivating";

    /** The idle timeout of a {@link #PASSIVATING} wallet. */
    public static final int IDLE_SECONDS = 2;

    private final BiFunction<String, String, Wallet> wallets;

    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    /** Create an instance that looks up wallets by entity type and ID. */
    public Deposits(BiFunction<String, String, Wallet> wallets) {
        this.wallets = wallets;
    }

    /**
     * Register {@code activate WALLETS CALLERS} and
     * {@code deposit WALLETS CALLERS MILLIS} for the active wallets, and
     * {@code deposit-once FIRST WALLETS CALLERS} for the others.
     */
    public void offer(Console console) {
        console.on("activate", (words) -> activate(ids("a", words.getFirst()), Integer.parseInt(words.get(1))))
            .on("deposit",
                    (words) -> new Callers((id) -> deposit(ACTIVE, id), ids("a", words.getFirst()))
                        .measure(Integer.parseInt(words.get(1)), Long.parseLong(words.get(2))))
            .on("deposit-once", (words) -> depositOnce(Integer.parseInt(words.getFirst()),
                    Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2))));
    }

    private static List<String> ids(String prefix, String count) {
        return IntStream.range(0, Integer.parseInt(count)).mapToObj((i) -> prefix + i).toList();
    }

    /** Deposit into each wallet once, and return the sum of the balances. */
    private long activate(List<String> ids, int callers) {
        return ids.stream().gather(Gatherers.mapConcurrent(callers, (id) -> deposit(ACTIVE, id))).reduce(0L, Long::sum);
    }

    private long deposit(String type, String id) {
        long before = this.acknowledged.getOrDefault(id, 0L);
        long balance = this.wallets.apply(type, id).deposit(1);
        if (balance <= before) {
            throw new IllegalStateException(
                    "Wallet " + id + " has a balance of " + balance + " after " + (before + 1) + " deposits");
        }
        this.acknowledged.merge(id, 1L, Long::sum);
        return balance;
    }

    /** Deposit into each wallet once, and return the median latency in nanoseconds. */
    private long depositOnce(int first, int count, int callers) {
        long[] nanos = IntStream.range(first, first + count).boxed().gather(Gatherers.mapConcurrent(callers, (i) -> {
            long began = System.nanoTime();
            deposit(PASSIVATING, "p" + i);
            return System.nanoTime() - began;
        })).mapToLong(Long::longValue).sorted().toArray();
        return nanos[nanos.length / 2];
    }

}
