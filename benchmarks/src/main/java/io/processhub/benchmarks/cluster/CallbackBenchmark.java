package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubOperations;
import io.processhub.State;
import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Compares callbacks through {@code self} with a queue that {@code run} polls, and with
 * plain threads outside the hub. Each event commits a row and a cursor on PostgreSQL. The
 * three take turns in one member.
 */
public final class CallbackBenchmark {

    public static final Map<String, String> DEFAULTS = Map.of("children", "1,8,200", "millis", "2000", "warmups", "5");

    private static final LongAdder stored = new LongAdder();

    private CallbackBenchmark() {
    }

    public static void measure(Options options, Report report) throws IOException, InterruptedException {
        report.begin("callbacks");
        try (Postgres database = new Postgres();
                ConfigurableApplicationContext context = SingleMember.start(database.url(), Beans.class)) {
            context.getBean(JdbcTemplate.class).execute("create table event (number bigint)");
            context.getBean(JdbcTemplate.class).execute("create table feed (id int primary key, position bigint)");
            List<String> types = new ArrayList<>(List.of("queue", "self", "threads"));
            for (int children : options.numbers("children")) {
                for (int run = -options.number("warmups"); run < options.number("runs"); run++) {
                    report.noteLoad();
                    Map<String, Double> rates = new TreeMap<>();
                    for (String type : types) {
                        int millis = options.number("millis");
                        rates.put(type,
                                type.equals("threads") ? rateOfThreads(context.getBean(Store.class), children, millis)
                                        : rate(context.getBean(ProcessHubOperations.class), type, children, millis));
                    }
                    if (run >= 0) {
                        rates.forEach((type, rate) -> report.add("events", type, children, "/s", rate));
                        report.add("events", "self / queue", children, "",
                                rates.getOrDefault("self", 0.0) / rates.getOrDefault("queue", 0.0));
                        report.add("events", "self / threads", children, "",
                                rates.getOrDefault("self", 0.0) / rates.getOrDefault("threads", 0.0));
                    }
                    Collections.reverse(types);
                }
            }
        }
    }

    private static double rate(ProcessHubOperations hub, String type, int children, int millis)
            throws InterruptedException {
        List<String> ids = IntStream.range(0, children).mapToObj((number) -> type + number).toList();
        hub.startAll(ids.stream().map((id) -> ChildSpec.of(id, type, null)).toList()).join().orThrow();
        double rate = rate(millis);
        ids.stream().map(hub::stop).toList().forEach((stop) -> stop.join().orThrow());
        return rate;
    }

    private static double rateOfThreads(Store store, int threads, int millis) throws InterruptedException {
        store.jdbc().update("insert into feed select generate_series(1, ?), 0 on conflict do nothing", threads);
        AtomicBoolean running = new AtomicBoolean(true);
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.rangeClosed(1, threads).forEach((feed) -> executor.execute(() -> {
                for (long event = 1; running.get(); event++) {
                    store.add(feed, event);
                }
            }));
            try {
                return rate(millis);
            }
            finally {
                running.set(false);
            }
        }
    }

    private static double rate(int millis) throws InterruptedException {
        long before = stored.sum();
        long start = System.nanoTime();
        Thread.sleep(millis);
        return (stored.sum() - before) * 1e9 / (System.nanoTime() - start);
    }

    private interface Listener {

        void onEvent(long event) throws InterruptedException;

    }

    /** Deliver events as fast as they are accepted, until the listener throws. */
    private static AutoCloseable connect(Listener listener) {
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        var _ = CompletableFuture.runAsync(() -> {
            try {
                for (long event = 1;; event++) {
                    listener.onEvent(event);
                }
            }
            catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
        }, (task) -> reader.complete(Thread.startVirtualThread(task)));
        return reader.join()::interrupt;
    }

    record Store(JdbcTemplate jdbc, TransactionTemplate transactions) {

        void add(State<Long> cursor, long event) {
            add(event, () -> cursor.set(event));
        }

        void add(int feed, long event) {
            add(event, () -> this.jdbc.update("update feed set position = ? where id = ?", event, feed));
        }

        private void add(long event, Runnable advanceCursor) {
            this.transactions.executeWithoutResult((_) -> {
                this.jdbc.update("insert into event values (?)", event);
                advanceCursor.run();
            });
            stored.increment();
        }

    }

    @HubProcess("queue")
    record Queued(State<Long> cursor, Store store) implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            BlockingQueue<Long> events = new LinkedBlockingQueue<>(1000);
            try (var _ = connect(events::put)) {
                while (child.isActive()) {
                    Long event = events.poll(1, TimeUnit.SECONDS);
                    if (event != null) {
                        this.store.add(this.cursor, event);
                    }
                }
            }
        }

    }

    @HubProcess("self")
    record Called(State<Long> cursor, Store store) implements ChildProcess<Void>, LongConsumer {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            try (var _ = connect(child.self(LongConsumer.class)::accept)) {
                child.awaitStop();
            }
        }

        @Override
        public void accept(long event) {
            this.store.add(this.cursor, event);
        }

    }

    @Import({ Store.class, Queued.class, Called.class })
    static class Beans {

        @Bean
        JdbcTemplate jdbc(HikariDataSource database) {
            return new JdbcTemplate(database);
        }

        @Bean
        TransactionTemplate transactions(JdbcTransactionManager manager) {
            return new TransactionTemplate(manager);
        }

    }

}
