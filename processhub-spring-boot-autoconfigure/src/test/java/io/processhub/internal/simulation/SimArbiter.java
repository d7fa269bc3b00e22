package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * A simulated database arbiter with its own clock. It can be slow or unreachable for some
 * or all members, can commit a write whose response is lost, and can be deposed by a
 * failover.
 */
final class SimArbiter {

    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    /** The round trips that open a connection. */
    private static final int LOGIN_ROUND_TRIPS = 5;

    private final Scheduler scheduler;

    private final SimClock clock;

    private final Map<SimNode, Instant> cutOff = new HashMap<>();

    private Instant awayUntil = Instant.MIN;

    private boolean slow;

    private boolean slowCommits;

    private boolean stallsTouches;

    private Instant stalledUntil = Instant.MIN;

    private boolean calm;

    private final Row row = new Row();

    private final Map<SimNode, FormerPrimary> formerPrimaries = new HashMap<>();

    private @Nullable VoterSet before;

    private long replacements;

    private long requests;

    private Duration offset = Duration.ZERO;

    private boolean ignoresWrites;

    private Instant restoredAt = Instant.EPOCH;

    private Duration latency = Duration.ZERO;

    /** When each member's connections for reads and for writes are open. */
    private final Map<SimNode, Instant> readers = new HashMap<>();

    private final Map<SimNode, Instant> writers = new HashMap<>();

    SimArbiter(Scheduler scheduler, SimClock clock) {
        this.scheduler = scheduler;
        this.clock = clock;
    }

    boolean isVoter(SimNode node) {
        return this.row.voters != null && this.row.voters.hasVoter(node.id());
    }

    /** Return how often the voter set has been replaced. */
    long replacements() {
        return this.replacements;
    }

    /**
     * Return the number of requests that members have sent, except the periodic reads.
     */
    long requests() {
        return this.requests;
    }

    /** Step the database's clock forward, or back if the duration is negative. */
    void stepClock(Duration step) {
        this.offset = this.offset.plus(step);
    }

    /** Let every write succeed without changing the row, as a row-level policy can. */
    void ignoreWrites(boolean ignore) {
        this.ignoresWrites = ignore;
    }

    /** Return how far the database's clock is ahead of the simulated time, or zero. */
    int clockLeadMillis() {
        return (int) Math.max(0, Duration.between(this.scheduler.now(), now()).toMillis());
    }

    private Instant now() {
        return this.clock.now().plus(this.offset);
    }

    void query(SimNode node, Effect.CallArbiter question) {
        query(node, question, node::signal);
    }

    void query(SimNode node, Effect.CallArbiter question, Consumer<CoordinatorInput.ArbiterResponse> receiver) {
        this.requests++;
        Instant now = this.scheduler.now();
        Duration commit = (question.number() < 0 || this.calm) ? Duration.ZERO
                : (now.isBefore(this.stalledUntil) && (this.stallsTouches || !question.touches()))
                        ? Duration.between(now, this.stalledUntil)
                        : this.slowCommits ? this.scheduler.millis(1000, 3000) : Duration.ZERO;
        execute(node, question, commit.plus(login(this.writers, node)), TIMEOUT, receiver);
    }

    /** Return how long a request waits for its connection. */
    private Duration login(Map<SimNode, Instant> connections, SimNode node) {
        Instant now = this.scheduler.now();
        Instant open = connections.computeIfAbsent(node, (_) -> now.plus(this.latency.multipliedBy(LOGIN_ROUND_TRIPS)));
        return open.isAfter(now) ? Duration.between(now, open) : Duration.ZERO;
    }

    /** Delay every response. A write takes two round trips, and a read takes one. */
    void setLatency(Duration latency) {
        this.latency = latency;
    }

    void read(SimNode node) {
        execute(node, new Effect.CallArbiter(-1, null, Duration.ZERO), login(this.readers, node), TIMEOUT,
                (response) -> node.signal(new CoordinatorInput.ArbiterRead(response.arbiterRecord())));
    }

    private void execute(SimNode node, Effect.CallArbiter question, Duration commit, Duration timeout,
            Consumer<CoordinatorInput.ArbiterResponse> receiver) {
        int slowest = (this.slow && !this.calm) ? 1200 : 20;
        Duration there = this.scheduler.millis(0, slowest).plus(commit);
        Duration back = this.scheduler.millis(0, slowest)
            .plus(this.latency.multipliedBy((question.number() < 0) ? 1 : 2));
        boolean[] answered = { false };
        Consumer<CoordinatorInput.ArbiterResponse> once = (response) -> {
            if (!answered[0]) {
                answered[0] = true;
                receiver.accept(response);
            }
        };
        Runnable fail = () -> once.accept(new CoordinatorInput.ArbiterResponse(null, "no response"));
        // A connection that is cut fails after a second, or hangs until the timeout.
        Runnable lose = () -> this.scheduler.after((this.slow && !this.calm) ? timeout : Duration.ofSeconds(1), fail);
        this.scheduler.after(there, () -> {
            if (isAway(node)) {
                lose.run();
                return;
            }
            this.formerPrimaries.values()
                .removeIf((server) -> this.calm || !this.scheduler.now().isBefore(server.until()));
            FormerPrimary former = this.formerPrimaries.get(node);
            if (former != null && changes(former.row(), question)) {
                if (former.kind() == Deposed.SHOWS) {
                    decide(former.row(), question);
                }
                this.scheduler.after((former.kind() == Deposed.HANGS) ? timeout : back, fail);
                return;
            }
            ArbiterRecord ruling = decide((former != null) ? former.row() : this.row, question);
            this.scheduler.after(back, () -> {
                if (isAway(node)) {
                    lose.run();
                }
                else {
                    once.accept(new CoordinatorInput.ArbiterResponse(ruling, null));
                }
            });
        });
        if (there.plus(back).compareTo(timeout) > 0) {
            this.scheduler.after(timeout, fail);
        }
    }

    /** Make each commit take one to three seconds. Reads stay fast. */
    void slowCommits(boolean slowCommits) {
        this.slowCommits = slowCommits;
    }

    /** Delay all commits until the end of the duration, as a stopped standby does. */
    void stallCommits(Duration duration) {
        this.stalledUntil = this.scheduler.now().plus(duration);
        this.stallsTouches = true;
    }

    /**
     * Like {@link #stallCommits}, for a stall that begins between a touch and an
     * eviction.
     */
    void stallAllButTouches(Duration duration) {
        stallCommits(duration);
        this.stallsTouches = false;
    }

    /** Execute a request on a server. */
    private @Nullable ArbiterRecord decide(Row row, Effect.CallArbiter question) {
        boolean writes = changes(row, question);
        VoterSet next = question.next();
        if (writes && question.touches()) {
            row.confirmedAt = row.confirmedAt.plusMillis(1);
        }
        else if (writes) {
            row.seen = next == null;
            row.timeout = question.timeout();
            row.confirmedAt = now();
        }
        if (writes && next != null) {
            this.before = (row == this.row) ? row.voters : this.before;
            this.replacements += (row == this.row) ? 1 : 0;
            row.voters = next;
        }
        VoterSet voters = row.voters;
        if (voters == null) {
            return null;
        }
        ArbiterRecord read = new ArbiterRecord(voters, row.seen, row.confirmedAt, now(), row.timeout, writes,
                Duration.ZERO);
        return (voters.voters().isEmpty() && !writes)
                ? read.unrestoredFor(Duration.between(this.restoredAt, this.scheduler.now())) : read;
    }

    private boolean changes(Row row, Effect.CallArbiter question) {
        long number = (row.voters == null) ? 0 : row.voters.term().ballot();
        return !this.ignoresWrites && question.number() >= 0 && isCurrent(question.number(), number)
                && (question.confirmedAt() == null || question.confirmedAt().equals(row.confirmedAt));
    }

    /**
     * Promote the synchronous standby. The former primary still answers reads, and each
     * member reaches it until the database's name has moved for that member.
     */
    void depose(Deposed kind, Map<SimNode, Duration> nameDelays) {
        Row copy = new Row();
        copy.set(this.row);
        nameDelays.forEach((node, delay) -> this.formerPrimaries.put(node,
                new FormerPrimary(copy, kind, this.scheduler.now().plus(delay))));
    }

    /** What a former primary does with a write. */
    enum Deposed {

        /** It rejects the write, because it is read-only. */
        REJECTS,

        /** The commit never ends. */
        HANGS,

        /** The commit is never acknowledged, but later reads show it. */
        SHOWS

    }

    private record FormerPrimary(Row row, Deposed kind, Instant until) {
    }

    /** The arbiter's row on one server. */
    private static final class Row {

        private @Nullable VoterSet voters;

        private boolean seen;

        private Instant confirmedAt = Instant.MIN;

        private Duration timeout = Duration.ZERO;

        void set(Row other) {
            this.voters = other.voters;
            this.seen = other.seen;
            this.confirmedAt = other.confirmedAt;
            this.timeout = other.timeout;
        }

    }

    /**
     * Check the expected record number of a compare-and-set. A {@link Mutant} overrides
     * this method.
     */
    private static boolean isCurrent(long named, long present) {
        return named == present;
    }

    private boolean isAway(SimNode node) {
        Instant now = this.scheduler.now();
        return !this.calm
                && (now.isBefore(this.awayUntil) || now.isBefore(this.cutOff.getOrDefault(node, Instant.MIN)));
    }

    /** Make the database unreachable for all members. */
    void outage(Duration duration) {
        this.awayUntil = this.scheduler.now().plus(duration);
    }

    /** Make the database unreachable for one member. */
    void cut(SimNode node, Duration duration) {
        this.cutOff.put(node, this.scheduler.now().plus(duration));
    }

    void slow(boolean slow) {
        this.slow = slow;
    }

    /**
     * Fail over to a replica that lacks the latest record.
     * @return {@code false} if faults have been disabled
     */
    boolean failOver() {
        if (!this.calm) {
            this.row.voters = this.before;
            this.restoredAt = this.scheduler.now();
            this.row.timeout = Duration.ZERO;
            this.row.seen = true;
        }
        return !this.calm;
    }

    /**
     * Take a backup, and return the action that restores it.
     * @param noticed whether the arbiter's witness shows the restore, as it must
     */
    Runnable backUp(boolean noticed) {
        Row backup = new Row();
        backup.set(this.row);
        return () -> {
            this.row.set(backup);
            this.restoredAt = noticed ? this.scheduler.now() : this.restoredAt;
        };
    }

    /** Restore a backup that was taken before any member ran. */
    void restoreEmptyBackup() {
        this.row.voters = null;
    }

    /** Disable all faults. */
    void calm() {
        this.slow = false;
        this.calm = true;
    }

}
