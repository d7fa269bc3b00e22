package io.processhub.support;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Concurrent;
import io.processhub.MessageReceiver;
import org.jspecify.annotations.Nullable;

/** A test child that records the calls it receives, in order. */
public class Ledger implements ChildProcess<@Nullable Object>, MessageReceiver<Ledger.Entry>, LedgerApi {

    private final TestChildTypes workers;

    private final ReceivedCalls book;

    private final AtomicInteger concurrentCalls = new AtomicInteger();

    private final AtomicInteger maxConcurrentCalls = new AtomicInteger();

    public Ledger(TestChildTypes workers, ReceivedCalls book) {
        this.workers = workers;
        this.book = book;
    }

    /** A call, identified by child, caller and sequence number within that pair. */
    public record Entry(String key, String caller, long sequence) {
    }

    /** The calls recorded by all children on all members. Outlives the children. */
    public static final class ReceivedCalls {

        private final Map<String, Queue<Long>> entries = new ConcurrentHashMap<>();

        void write(Entry entry) {
            this.entries.computeIfAbsent(entry.key() + "/" + entry.caller(), (k) -> new ConcurrentLinkedQueue<>())
                .add(entry.sequence());
        }

        /** Return the sequence numbers that a child received from a caller, in order. */
        public List<Long> of(String key, String caller) {
            Queue<Long> written = this.entries.get(key + "/" + caller);
            return (written == null) ? List.of() : List.copyOf(written);
        }

    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws Exception {
        this.workers.runTracked(child, () -> Thread.sleep(Long.MAX_VALUE));
    }

    @Override
    public Object receive(Entry entry) {
        if (entry.sequence() < 0) {
            throw new IllegalArgumentException("sequence " + entry.sequence());
        }
        this.book.write(entry);
        return entry.sequence();
    }

    @Override
    public long add(Entry entry) {
        receive(entry);
        return entry.sequence();
    }

    @Override
    public CompletableFuture<Entry> later(Entry entry) {
        CompletableFuture<Entry> answer = new CompletableFuture<>();
        Thread.startVirtualThread(() -> answer.complete(entry));
        return answer;
    }

    @Override
    public int lengthen(List<String> lines) {
        lines.add("more");
        return lines.size();
    }

    @Override
    public CompletableFuture<Integer> measureConcurrency() throws InterruptedException {
        this.maxConcurrentCalls.accumulateAndGet(this.concurrentCalls.incrementAndGet(), Math::max);
        Thread.sleep(20);
        this.concurrentCalls.decrementAndGet();
        return CompletableFuture.completedFuture(this.maxConcurrentCalls.get());
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }

    @Override
    public Object unwritable() {
        return new Object() {
            @SuppressWarnings("unused")
            public Object getSecret() {
                throw new AssertionError("nobody may read this");
            }
        };
    }

    /**
     * A variant that restores the interrupt flag when it is stopped, as is conventional.
     */
    public static final class InterruptRestoring extends Ledger {

        private final TestChildTypes workers;

        private final CompletableFuture<?> called;

        public InterruptRestoring(TestChildTypes workers, ReceivedCalls book, CompletableFuture<?> called) {
            super(workers, book);
            this.workers = workers;
            this.called = called;
        }

        @Override
        public void run(ChildContext<@Nullable Object> child) throws Exception {
            this.workers.runTracked(child, () -> {
                try {
                    Thread.sleep(Long.MAX_VALUE);
                }
                catch (InterruptedException ex) {
                    Thread.currentThread().interrupt();
                }
            });
        }

        @Override
        public CompletableFuture<Integer> measureConcurrency() throws InterruptedException {
            this.called.complete(null);
            return super.measureConcurrency();
        }

    }

    /** A variant that accepts concurrent calls. */
    @Concurrent
    public static final class Parallel extends Ledger {

        public Parallel(TestChildTypes workers, ReceivedCalls book) {
            super(workers, book);
        }

    }

}
