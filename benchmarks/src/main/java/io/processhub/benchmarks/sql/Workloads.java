package io.processhub.benchmarks.sql;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.ProcessHubOperations;
import io.processhub.benchmarks.member.Callers;
import io.processhub.benchmarks.member.Console;
import io.processhub.benchmarks.member.Journal;
import io.processhub.benchmarks.report.Figure;
import io.processhub.benchmarks.sql.SqlMember.Purse;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The measurements of a {@link SqlMember}. */
record Workloads(ProcessHubOperations hub, JdbcTemplate jdbc, TransactionTemplate transactions) {

    private static final List<String> IDS = IntStream.range(0, 1000).mapToObj((i) -> "a" + i).toList();

    private static final long IDLE_NANOS = Duration.ofMillis(5).toNanos();

    void offer(Console console) {
        console.on("prepare", (_) -> prepare())
            .on("rate",
                    (words) -> new Callers((id) -> deposit(words.get(0), words.get(1), id), idsOf(words.get(1)))
                        .measure(64, Long.parseLong(words.get(2))))
            .on("latency", (words) -> latency(Integer.parseInt(words.getFirst())))
            .on("fill", (_) -> fill());
    }

    private int prepare() {
        this.jdbc.execute(
                "create table purse (id text primary key, cents bigint); create table ledger (cents bigint); create table posting (id bigint primary key); create table request (id text primary key, reply bigint)");
        IDS.forEach((id) -> this.jdbc.update("insert into purse values (?, 0)", id));
        return IDS.stream()
            .gather(Gatherers.mapConcurrent(16, (id) -> this.hub.entity(Purse.class, id).deposit()))
            .toList()
            .size();
    }

    /** A single ID is on the other member, because a local one is twice as fast. */
    private List<String> idsOf(String workload) {
        if (!List.of("one", "keyed").contains(workload)) {
            return IDS;
        }
        return List.of(IDS.stream()
            .filter((id) -> this.hub.entity(Purse.class, id).processId() != ProcessHandle.current().pid())
            .findFirst()
            .orElseThrow());
    }

    private long deposit(String system, String workload, String existing) {
        String unique = Long.toString(ThreadLocalRandom.current().nextLong());
        String id = workload.equals("new") ? unique : existing;
        if (system.equals("sql")) {
            return this.transactions.execute((_) -> depositInSql(workload, id, unique));
        }
        Purse purse = this.hub.entity(Purse.class, id,
                workload.equals("keyed") ? CallOptions.idempotent(unique) : CallOptions.defaults());
        return workload.equals("ledger") ? purse.book() : purse.deposit();
    }

    private long depositInSql(String workload, String id, String key) {
        List<Long> found = this.jdbc.query("select cents from purse where id = ? for update",
                (row, _) -> row.getLong(1), id);
        long next = found.isEmpty() ? 1 : found.getFirst() + 1;
        this.jdbc.update(found.isEmpty() ? "insert into purse (cents, id) values (?, ?)"
                : "update purse set cents = ? where id = ?", next, id);
        if (workload.equals("keyed")) {
            this.jdbc.update("insert into request values (?, ?)", key, next);
        }
        if (workload.equals("ledger")) {
            this.jdbc.update("insert into ledger values (1)");
        }
        return next;
    }

    /**
     * Return the median microseconds of a confirmed call, and from a message's commit to
     * its execution. The two alternate.
     */
    private String latency(int count) {
        double[] calls = new double[count];
        double[] messages = new double[count];
        for (int i = 0; i < count; i++) {
            String id = IDS.get(i % IDS.size());
            Purse purse = this.hub.entity(Purse.class, id);
            LockSupport.parkNanos(IDLE_NANOS);
            long begin = Journal.now();
            purse.deposit();
            long confirmed = Journal.now();
            calls[i] = (double) (confirmed - begin);
            long committed = send(id);
            long executed;
            do {
                LockSupport.parkNanos(IDLE_NANOS);
                executed = purse.lastDepositAt();
            }
            while (executed < confirmed);
            messages[i] = (double) (executed - committed);
        }
        return Figure.quantile(calls, 0.5) + " " + Figure.quantile(messages, 0.5);
    }

    /** Send a message, and return when it was committed. */
    private long send(String id) {
        AtomicLong committed = new AtomicLong();
        this.transactions.executeWithoutResult((_) -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    committed.set(Journal.now());
                }
            });
            this.hub.send(Purse.class, id, Purse::deposit);
        });
        return committed.get();
    }

    /**
     * Give each entity a thousand delayed messages, by copying one that was sent
     * normally.
     */
    private int fill() {
        IDS.forEach(
                (id) -> this.hub.send(HubMessage.toEntity(Purse.class, id, Purse::deposit).after(Duration.ofDays(1))));
        String same = "hub_id, sender, receiver, method, args, context, status, attempts, sent_at, queue, ready_at, inbox, due_at, retry_at, poll_queue, poll_at";
        int copied = this.jdbc.update("insert into PROCESSHUB_MESSAGE (slot, id, " + same
                + ") select concat(seq, '-', n), concat(seq, '-', n), " + same
                + " from PROCESSHUB_MESSAGE, generate_series(1, 999) n where due_at > 0");
        this.jdbc.execute("checkpoint");
        return IDS.size() + copied;
    }

}
