package io.processhub.benchmarks.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.processhub.HubMessage;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubOperations;
import io.processhub.benchmarks.member.Console;
import io.processhub.benchmarks.member.Journal;
import io.processhub.benchmarks.report.Figure;
import io.processhub.benchmarks.sql.SqlMember.Purse;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Creates backlogs and calls on a {@link SqlMember}, and records what the callers
 * experience.
 */
final class Load {

    private final ProcessHubOperations hub;

    private final JdbcTemplate jdbc;

    private final Queue<Long> latencies = new ConcurrentLinkedQueue<>();

    private final AtomicLong failures = new AtomicLong();

    private final AtomicLong slowestMessage = new AtomicLong();

    private final List<Thread> threads = new ArrayList<>();

    private volatile boolean calling;

    Load(ProcessHubOperations hub, JdbcTemplate jdbc) {
        this.hub = hub;
        this.jdbc = jdbc;
    }

    void offer(Console console) {
        console
            .on("backlog",
                    (words) -> backlog(words.get(0), words.get(1), Integer.parseInt(words.get(2)),
                            Integer.parseInt(words.get(3))))
            .on("callers",
                    (words) -> repeat(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)),
                            () -> call(words.get(0))))
            .on("fresh-messages", (_) -> repeat(1, 500, this::sendFresh))
            .on("arrivals",
                    (words) -> arrivals(words.get(0), Long.parseLong(words.get(1)), Long.parseLong(words.get(2))))
            .on("results", (_) -> results());
    }

    /** Make many messages due at once, by copying one that was sent normally. */
    private int backlog(String workload, String prefix, int count, int receivers) {
        String template = this.hub.send(
                HubMessage.toEntity(Purse.class, prefix, workload.equals("ledger") ? Purse::bookSlowly : Purse::deposit)
                    .after(Duration.ofDays(1)));
        String same = "hub_id, sender, method, args, context, status, attempts, sent_at, queue, retry_at, poll_queue";
        return this.jdbc.update(
                "with template as (delete from PROCESSHUB_MESSAGE where slot = ? returning *) insert into PROCESSHUB_MESSAGE (slot, id, receiver, inbox, ready_at, due_at, poll_at, "
                        + same
                        + ") select md5(id || n), md5(id || n), target, left(encode(sha256(concat(length(hub_id), ' ', hub_id, target)::bytea), 'hex'), 32), sent_at, sent_at, sent_at, "
                        + same + " from template, generate_series(1, ?) n, concat(receiver, n % ?) target",
                template, count, receivers);
    }

    private int repeat(int count, int pauseMillis, Runnable action) {
        this.calling = true;
        for (int i = 0; i < count; i++) {
            this.threads.add(Thread.startVirtualThread(() -> {
                while (this.calling) {
                    action.run();
                    LockSupport.parkNanos(Duration.ofMillis(pauseMillis).toNanos());
                }
            }));
        }
        return count;
    }

    /**
     * Start calls at a fixed rate without waiting for their replies, and return how many
     * were started. As with the accept queue of a server, at most 100 wait for their
     * thread to run.
     */
    private long arrivals(String workload, long perSecond, long seconds) {
        long begin = System.nanoTime();
        long started = 0;
        Semaphore unstarted = new Semaphore(100);
        for (long elapsed = 0; elapsed < seconds * 1_000_000_000; elapsed = System.nanoTime() - begin) {
            if (started < perSecond * elapsed / 1_000_000_000 && unstarted.tryAcquire()) {
                Thread.startVirtualThread(() -> {
                    unstarted.release();
                    call(workload);
                });
                started++;
            }
            else {
                LockSupport.parkNanos(1_000_000);
            }
        }
        return started;
    }

    private static String anyId() {
        return "a" + ThreadLocalRandom.current().nextInt(1000);
    }

    private void call(String workload) {
        long begin = Journal.now();
        try {
            Purse purse = this.hub.entity(Purse.class, anyId());
            switch (workload) {
                case "ledger" -> purse.book();
                case "transfer" -> purse.transfer(anyId());
                default -> purse.deposit();
            }
            this.latencies.add(Journal.now() - begin);
        }
        catch (ProcessHubException ex) {
            this.failures.incrementAndGet();
        }
    }

    private void sendFresh() {
        long begin = Journal.now();
        String id = "fresh" + begin;
        try {
            this.hub.send(Purse.class, id, Purse::deposit);
            while (this.calling && this.hub.entities(Purse.class, SqlMember.Funds.class).find(id).isEmpty()) {
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
            this.slowestMessage.accumulateAndGet(Journal.now() - begin, Math::max);
        }
        catch (RuntimeException ex) {
            this.failures.incrementAndGet();
        }
    }

    /**
     * Stop the callers. Return the completed and the failed calls, their p99, and the
     * slowest fresh message in milliseconds.
     */
    private String results() throws InterruptedException {
        this.calling = false;
        for (Thread thread : this.threads) {
            thread.join();
        }
        this.threads.clear();
        double[] millis = this.latencies.stream().mapToDouble((micros) -> micros / 1000.0).toArray();
        this.latencies.clear();
        return millis.length + " " + this.failures.getAndSet(0) + " "
                + ((millis.length > 0) ? Figure.quantile(millis, 0.99) : 0) + " "
                + this.slowestMessage.getAndSet(0) / 1000;
    }

}
