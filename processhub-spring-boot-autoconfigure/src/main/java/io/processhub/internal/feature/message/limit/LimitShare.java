package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.Allowance;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much of a cluster-wide limit this member uses.
 * <p>
 * The members share a table with one {@link Usage} each. A member takes permits by
 * replacing the table with a compare-and-set. It always writes its whole usage, so a lost
 * or unconfirmed write is corrected by the next one. The rate is a second set of permits,
 * which each member returns by its own clock, so that no clocks are compared.
 * <p>
 * This class performs no I/O and reads no clock; times are in nanoseconds. It is not
 * thread-safe.
 */
final class LimitShare {

    /**
     * How long other waiting members have to take a permit that this one has returned.
     */
    private static final long YIELD = Duration.ofMillis(15).toNanos();

    /** A node that has just joined may be unknown here for a moment. */
    private static final long MIN_ABSENCE = Duration.ofSeconds(2).toNanos();

    private static final long MAX_LATENESS = Duration.ofSeconds(3).toNanos();

    /** Bounds the threads of a member if only the rate is limited. */
    private static final int MAX_RUNNING = 256;

    private final String self;

    private int maxConcurrent;

    /** How many messages may start within the window, or 0 for any number. */
    private int maxRecent;

    private long window;

    private final List<Slot> permits = new ArrayList<>();

    private final Map<String, Long> absentSince = new HashMap<>();

    /** The durations of the latest messages. */
    private final long[] durations = new long[15];

    private int ended;

    /** Their median, which a few slow first messages do not change. */
    private long usual;

    private @Nullable Long returnedAt;

    /**
     * What one member uses.
     *
     * @param recent the starts that count against the rate
     * @param waiting whether the member wants more permits
     */
    record Usage(int running, int recent, boolean waiting) {

        static final Usage NONE = new Usage(0, 0, false);

    }

    /** A table, and the number of permits that this member has once it is written. */
    record Proposal(Map<String, Usage> table, int permits) {
    }

    /** The right to attempt one message. */
    static final class Slot {

        private @Nullable Long startedAt;

        private @Nullable Long endedAt;

        private long usual;

    }

    LimitShare(String self, Allowance allowance) {
        this.self = self;
        setAllowance(allowance);
    }

    void setAllowance(Allowance limit) {
        this.maxConcurrent = limit.maxConcurrent();
        this.maxRecent = (limit.maxPerSecond() > 0) ? Math.max(1, (int) limit.maxPerSecond()) : 0;
        this.window = (this.maxRecent > 0) ? (long) (this.maxRecent * 1e9 / limit.maxPerSecond()) : 0;
    }

    /**
     * Return the table with this member's usage, including the permits that it may take.
     * @param allKnown whether every node has introduced its member. Otherwise an unknown
     * member keeps its permits for as long as it would keep its claims.
     */
    Proposal propose(Map<String, Usage> stored, int wanted, Set<String> members, boolean allKnown, long now) {
        Map<String, Usage> table = new TreeMap<>(stored);
        Usage published = Objects.requireNonNullElse(table.remove(this.self), Usage.NONE);
        removeDeparted(table, members, allKnown ? MIN_ABSENCE : MembershipView.SILENCE.toNanos(), now);
        Usage own = usage(now);
        int free = (this.maxConcurrent > 0) ? this.maxConcurrent - own.running() - sum(table, Usage::running)
                : MAX_RUNNING - own.running();
        if (this.maxRecent > 0) {
            free = Math.min(free, this.maxRecent - own.recent() - sum(table, Usage::recent));
        }
        boolean returns = own.running() < published.running() || own.recent() < published.recent();
        int taken = yields(table, returns, now) ? 0 : Math.clamp(free, 0, wanted);
        Usage next = new Usage(own.running() + taken, (this.maxRecent > 0) ? own.recent() + taken : 0, wanted > taken);
        if (!next.equals(Usage.NONE)) {
            table.put(this.self, next);
        }
        return new Proposal(table, taken);
    }

    private static int sum(Map<String, Usage> table, ToIntFunction<Usage> part) {
        return table.values().stream().mapToInt(part).sum();
    }

    private void removeDeparted(Map<String, Usage> table, Set<String> members, long absence, long now) {
        this.absentSince.keySet().removeIf((member) -> members.contains(member) || !table.containsKey(member));
        table.keySet()
            .removeIf((member) -> !members.contains(member)
                    && now - this.absentSince.computeIfAbsent(member, (_) -> now) > Math.max(absence, this.window));
    }

    /** Without this, the member that returns a permit would always take it again. */
    private boolean yields(Map<String, Usage> others, boolean returns, long now) {
        if (this.returnedAt == null && returns) {
            this.returnedAt = now;
        }
        if (this.returnedAt != null
                && (now - this.returnedAt >= YIELD || others.values().stream().noneMatch(Usage::waiting))) {
            this.returnedAt = null;
        }
        return this.returnedAt != null;
    }

    Usage usage(long now) {
        this.permits.removeIf((permit) -> permit.endedAt != null && !isRecent(permit, now));
        return new Usage((int) this.permits.stream().filter((permit) -> permit.endedAt == null).count(),
                (int) this.permits.stream().filter((permit) -> isRecent(permit, now)).count(), false);
    }

    /**
     * A partner counts a request when it arrives, which may be at any time during the
     * message. The window of a quick message therefore begins at its end. For a slow one,
     * it begins as much later as the message is slower than usual, as on a new member.
     */
    private boolean isRecent(Slot permit, long now) {
        if (this.maxRecent == 0 || permit.startedAt == null) {
            return this.maxRecent > 0 && permit.endedAt == null;
        }
        return untilReturn(permit, permit.startedAt, now) > 0;
    }

    private long untilReturn(Slot permit, long startedAt, long now) {
        long duration = Objects.requireNonNullElse(permit.endedAt, now) - startedAt;
        long lateness = Math.min(duration, this.window / 10 + Math.clamp(duration - permit.usual, 0, MAX_LATENESS));
        return lateness + this.window - (now - startedAt);
    }

    /** Return how long it is at least until a start no longer counts against the rate. */
    long untilNextReturn(long now) {
        long soonest = Long.MAX_VALUE;
        for (Slot permit : this.permits) {
            if (this.maxRecent > 0 && permit.startedAt != null) {
                long left = untilReturn(permit, permit.startedAt, now);
                soonest = (left > 0 || permit.endedAt != null) ? Math.min(soonest, left) : soonest;
            }
        }
        return soonest;
    }

    /** Return whether the table lists a member that has left, and is removed later. */
    boolean awaitsRemoval() {
        return !this.absentSince.isEmpty();
    }

    /** Record a permit of a proposal that has been written. */
    Slot take() {
        Slot permit = new Slot();
        this.permits.add(permit);
        return permit;
    }

    /**
     * Record that the method begins. An unused permit does not count against the rate.
     */
    void start(Slot permit, long now) {
        permit.startedAt = now;
        permit.usual = this.usual;
    }

    void end(Slot permit, long now) {
        if (permit.endedAt == null && permit.startedAt != null) {
            this.durations[this.ended] = now - permit.startedAt;
            this.ended = (this.ended + 1) % this.durations.length;
            this.usual = LongStream.of(this.durations).sorted().toArray()[this.durations.length / 2];
        }
        permit.endedAt = Objects.requireNonNullElse(permit.endedAt, now);
    }

    static String encode(Map<String, Usage> table) {
        return table.entrySet()
            .stream()
            .map((entry) -> entry.getValue().running() + " " + entry.getValue().recent() + " "
                    + entry.getValue().waiting() + " " + entry.getKey())
            .collect(Collectors.joining("\n"));
    }

    static Map<String, Usage> decode(@Nullable String text) {
        return Objects.toString(text, "")
            .lines()
            .map((line) -> line.split(" ", 4))
            .collect(Collectors.toMap((fields) -> fields[3], (fields) -> new Usage(Integer.parseInt(fields[0]),
                    Integer.parseInt(fields[1]), Boolean.parseBoolean(fields[2]))));
    }

}
