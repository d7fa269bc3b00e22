package io.processhub.benchmarks.member;

import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.tcp.TcpServerConnection;
import com.hazelcast.internal.util.counters.Counter;
import io.processhub.CallOptions;

import org.springframework.beans.DirectFieldAccessor;

/** The console commands that count what an operation sends over the network. */
public final class Traffic {

    private final HazelcastInstance hazelcast;

    private final BiFunction<String, CallOptions, Long> deposit;

    private final Consumer<String> read;

    private final ToLongFunction<String> book;

    /**
     * Create the commands for one entity type.
     * @param deposit makes a confirmed write to the entity with the given ID
     * @param read calls the entity without changing it
     * @param book deposits in a transaction with one statement
     */
    public Traffic(HazelcastInstance hazelcast, BiFunction<String, CallOptions, Long> deposit, Consumer<String> read,
            ToLongFunction<String> book) {
        this.hazelcast = hazelcast;
        this.deposit = deposit;
        this.read = read;
        this.book = book;
    }

    /**
     * Register {@code traffic}, which returns the packets and database round trips so
     * far, {@code bytes}, {@code repeat OPERATION COUNT} and {@code delay MILLIS}.
     */
    public void offer(Console console) {
        console
            .on("traffic",
                    (_) -> written("normalFramesWritten", "priorityFramesWritten") + " " + DatabaseLink.roundTrips())
            .on("bytes", (_) -> written("bytesWritten"))
            .on("delay", (words) -> DatabaseLink.delayBy(Duration.ofMillis(Long.parseLong(words.getFirst()))))
            .on("repeat", (words) -> repeat(words.getFirst(), Integer.parseInt(words.get(1))));
    }

    private long repeat(String operation, int count) {
        long balances = 0;
        for (int i = 0; i < count; i++) {
            String active = "t" + i % 20;
            String unique = UUID.randomUUID().toString();
            switch (operation) {
                case "read" -> this.read.accept(active);
                case "write" -> balances += this.deposit.apply(active, CallOptions.defaults());
                case "keyed" -> balances += this.deposit.apply(active, CallOptions.idempotent(unique));
                case "ledger" -> balances += this.book.applyAsLong(active);
                case "first" -> balances += this.deposit.apply(unique, CallOptions.defaults());
                default -> throw new IllegalArgumentException("Unknown operation: " + operation);
            }
        }
        return balances;
    }

    /**
     * Return the sum of the given counters over Hazelcast's open connections.
     */
    private long written(String... counters) {
        long sum = 0;
        for (ServerConnection connection : ((HazelcastInstanceProxy) this.hazelcast).getOriginal().node.getServer()
            .getConnections()) {
            DirectFieldAccessor pipeline = new DirectFieldAccessor(
                    ((TcpServerConnection) connection).getChannel().outboundPipeline());
            for (String field : counters) {
                sum += ((Counter) Objects.requireNonNull(pipeline.getPropertyValue(field))).get();
            }
        }
        return sum;
    }

}
