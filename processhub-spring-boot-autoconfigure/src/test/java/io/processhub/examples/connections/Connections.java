package io.processhub.examples.connections;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** A member that executes the commands on its standard input. */
@EnableAutoConfiguration
@Import({ Readings.class, Feed.class, Trader.class, Connections.Burst.class })
public class Connections {

    private static final AtomicLong orders = new AtomicLong();

    private static volatile boolean ordering;

    public static void main(String[] args) {
        ProcessHubTemplate hub = SpringApplication.run(Connections.class, args).getBean(ProcessHubTemplate.class);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach((line) -> {
            List<String> words = List.of(line.split(" "));
            switch (words.get(1)) {
                case "fetch" ->
                    words.stream().skip(2).map((id) -> fetch(hub, id)).toList().forEach(CompletableFuture::join);
                case "order" -> {
                    ordering = true;
                    IntStream.range(0, 4)
                        .forEach((_) -> Thread.startVirtualThread(() -> order(hub.client(Trading.class, "quickfix"))));
                }
                default -> ordering = false;
            }
            System.out.println("Executed " + words.getFirst() + ".");
        });
    }

    /** A rebalance may already have moved the child here. */
    private static CompletableFuture<Void> fetch(ProcessHubTemplate hub, String id) {
        MemberId self = hub.localMember().id();
        return hub.move(id, self)
            .exceptionallyCompose((ex) -> (hub.find(id).orElseThrow().claimOf(self) != null) ? CompletableFuture.allOf()
                    : CompletableFuture.failedFuture(ex));
    }

    private static void order(Trading trader) {
        while (ordering) {
            // An exception ends the thread, and appears in the log.
            trader.order("o" + orders.incrementAndGet()).join();
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    interface Chunks {

        CompletionStage<Void> onChunk(long number, byte[] content);

    }

    /** Its client ignores the stages, and delivers 6 GB as fast as it can. */
    @HubProcess("burst")
    record Burst(ChildContext<Void> child, State<Long> cursor) implements ChildProcess<Void>, Chunks {

        static final int EVENTS = 100_000;

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            Chunks listener = child.self(Chunks.class);
            Thread.startVirtualThread(() -> LongStream.rangeClosed(1, EVENTS)
                .forEach((number) -> listener.onChunk(number, new byte[60_000])));
            child.awaitStop();
        }

        @Override
        public CompletionStage<Void> onChunk(long number, byte[] content) {
            if (this.cursor.update(0L, (last) -> last + 1) == EVENTS) {
                System.out.println("Stored event " + number + " in incarnation " + this.child.incarnation());
            }
            return null;
        }

    }

}
