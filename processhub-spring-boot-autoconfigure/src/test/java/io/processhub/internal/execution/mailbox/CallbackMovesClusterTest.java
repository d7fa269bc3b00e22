package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Moves of a child whose client keeps calling back. */
@Tag("calls")
@Tag("handover")
@Tag("extended")
class CallbackMovesClusterTest {

    @Test
    void repliesOvertakeTheCallsThatAMoveHoldsAndAFloodDoesNotProlongIt() {
        try (ClusterTestKit cluster = TestApplications.kit(TestApplications.Plain.class, Exchange.class).start(2)) {
            cluster.hub().start(ChildSpec.of("exchange", Exchange.class)).join().orThrow();
            Orders orders = cluster.hub().client(Orders.class, "exchange");
            AtomicBoolean ordering = new AtomicBoolean(true);
            AtomicInteger executed = new AtomicInteger();
            List<CompletableFuture<Void>> callers = IntStream.range(0, 4)
                .mapToObj((_) -> CompletableFuture.runAsync(() -> {
                    while (ordering.get()) {
                        get(orders.order());
                        executed.incrementAndGet();
                    }
                }, Thread::startVirtualThread))
                .toList();

            for (int move = 0; move < 3; move++) {
                int before = executed.get();
                await().until(() -> executed.get() > before + 20);
                move(cluster, "exchange");
            }
            ordering.set(false);
            callers.forEach(TestApplications::get);
        }
    }

    @Test
    void hotSwapWithoutHandoverDisconnectsAtTheSuccessorsFirstHeartbeat() {
        try (ClusterTestKit cluster = TestApplications.kit(TestApplications.Plain.class, Ticker.class)
            .properties("processhub.migration.strategy=hot-swap", "processhub.migration.hot-swap.handover=false")
            .start(2)) {
            cluster.hub().start(ChildSpec.of("ticker", Ticker.class)).join().orThrow();
            await().until(() -> Ticker.history.size() == 1);
            move(cluster, "ticker");
            await().until(() -> Ticker.history.size() == 3);
            assertThat(Ticker.history).containsExactly("connected", "connected", "closed");
        }
    }

    private static void move(ClusterTestKit cluster, String id) {
        TestMember holder = cluster.awaitRunning(id);
        TestMember other = cluster.members().stream().filter((member) -> member != holder).findAny().orElseThrow();
        get(cluster.hub().move(id, other.hub().localMember().id()));
        cluster.awaitRunningElsewhere(id, holder);
    }

    /**
     * Its handshake takes a while, and its client then delivers events without a pause.
     */
    @HubProcess(value = "ticker", heartbeatTimeout = "2m")
    record Ticker(ChildContext<Void> child) implements ChildProcess<Void>, Runnable {

        static final List<String> history = new CopyOnWriteArrayList<>();

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            child.sleep(Duration.ofSeconds(1));
            history.add("connected");
            Runnable listener = child.self(Runnable.class);
            try (AutoCloseable _ = () -> history.add("closed")) {
                while (child.isActive()) {
                    listener.run();
                    child.sleep(Duration.ofMillis(10));
                }
            }
        }

        @Override
        public void run() {
            this.child.heartbeat();
        }

    }

    interface Orders {

        CompletableFuture<Integer> order();

    }

    interface Listener {

        void onReply(CompletableFuture<Integer> order);

        void onQuote();

    }

    /**
     * Its client sends quotes without a pause, and replies to each order after a while.
     */
    @HubProcess("exchange")
    static class Exchange implements ChildProcess<Void>, Orders, Listener {

        private final BlockingQueue<CompletableFuture<Integer>> sent = new LinkedBlockingQueue<>();

        private volatile boolean closed;

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            Listener listener = child.self(Listener.class);
            Thread reader = Thread.startVirtualThread(() -> {
                while (!this.closed) {
                    IntStream.range(0, 5).forEach((_) -> listener.onQuote());
                    Stream.ofNullable(this.sent.poll()).forEach(listener::onReply);
                }
            });
            try (AutoCloseable _ = () -> {
                this.closed = true;
                reader.join();
            }) {
                child.awaitStop();
            }
        }

        @Override
        public CompletableFuture<Integer> order() {
            CompletableFuture<Integer> order = new CompletableFuture<>();
            this.sent.add(order);
            return order;
        }

        @Override
        public void onReply(CompletableFuture<Integer> order) {
            order.complete(1);
        }

        @Override
        public void onQuote() {
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }

    }

}
