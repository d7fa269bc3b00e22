package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.processhub.internal.protocol.ArbiterRecord;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * A simulated database arbiter with its own clock. It can be slow or unreachable for some
 * or all members, and can commit a write whose response is lost.
 */
final class SimArbiter {

    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    private final Scheduler scheduler;

    private final SimClock clock;

    private final Map<SimNode, Instant> cutOff = new HashMap<>();

    private Instant awayUntil = Instant.MIN;

    private boolean slow;

    private boolean slowCommits;

    private Instant stalledUntil = Instant.MIN;

    private boolean calm;

    private @Nullable VoterSet last;

    private @Nullable VoterSet before;

    private boolean seen;

    private Instant confirmedAt = Instant.MIN;

    private Duration timeout = Duration.ZERO;

    private long replacements;

    private long requests;

    private Duration offset = Duration.ZERO;

    private boolean ignoresWrites;

    SimArbiter(Scheduler scheduler, SimClock clock) {
        this.scheduler = scheduler;
        this.clock = clock;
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
                : now.isBefore(this.stalledUntil) ? Duration.between(now, this.stalledUntil)
                        : this.slowCommits ? this.scheduler.millis(1000, 3000) : Duration.ZERO;
        execute(node, question, commit, TIMEOUT, receiver);
    }

    void read(SimNode node) {
        execute(node, new Effect.CallArbiter(-1, null, Duration.ZERO), Duration.ZERO, READ_TIMEOUT,
                (response) -> node.signal(new CoordinatorInput.ArbiterRead(response.arbiterRecord())));
    }

    private void execute(SimNode node, Effect.CallArbiter question, Duration commit, Duration timeout,
            Consumer<CoordinatorInput.ArbiterResponse> receiver) {
        int slowest = (this.slow && !this.calm) ? 1200 : 20;
        Duration there = this.scheduler.millis(0, slowest).plus(commit);
        Duration back = this.scheduler.millis(0, slowest);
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
            ArbiterRecord ruling = decide(question);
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
    }

    private @Nullable ArbiterRecord decide(Effect.CallArbiter question) {
        VoterSet present = this.last;
        long number = (present == null) ? 0 : present.term().ballot();
        VoterSet next = question.next();
        boolean current = !this.ignoresWrites && isCurrent(question.number(), number);
        if (current && next != null && isUnchanged(question.confirmedAt())) {
            this.before = present;
            this.last = next;
            this.seen = false;
            this.timeout = question.timeout();
            this.confirmedAt = now();
            this.replacements++;
        }
        else if (current && next == null) {
            this.seen = true;
            this.timeout = question.timeout();
            this.confirmedAt = now();
        }
        VoterSet now = this.last;
        return (now == null) ? null : new ArbiterRecord(now, this.seen, this.confirmedAt, now(), this.timeout);
    }

    private boolean isUnchanged(@Nullable Instant expected) {
        return expected == null || expected.equals(this.confirmedAt);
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
            this.last = this.before;
            this.timeout = Duration.ZERO;
            this.seen = true;
        }
        return !this.calm;
    }

    /** Restore a backup that was taken before any member ran. */
    void restoreEmptyBackup() {
        this.last = null;
    }

    /** Disable all faults. */
    void calm() {
        this.slow = false;
        this.calm = true;
    }

}
