package io.processhub.internal.execution.entity;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.MemoryBudget;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Passivates the idle entities of a member, and the least recently used ones beyond its
 * limits. It visits the entities only when one of them can be due. Thread-safe.
 */
final class ActiveEntities {

    /**
     * Each of this many active entities delays the next search for idle ones by one run.
     */
    private static final Size ENTITIES_PER_RUN = Size.of("ActiveEntities.ENTITIES_PER_RUN", 1000);

    private static final int MAX_SKIPPED_RUNS = 9;

    /** Each passivation needs a thread, and may write. More at once would delay calls. */
    private static final Size MAX_IDLE_PER_RUN = Size.of("ActiveEntities.MAX_IDLE_PER_RUN", 1000);

    private final int maxActive;

    private final MemoryBudget memory;

    private final Function<TimedChild, @Nullable AlarmTimer> alarms;

    private final Map<TimedChild, Passivation> entities = new ConcurrentHashMap<>();

    /** No entity becomes idle before this time, in milliseconds. */
    private final AtomicLong firstIdle = new AtomicLong(Long.MAX_VALUE);

    private Instant lastRun = Instant.MIN;

    private int skippedRuns;

    /**
     * The least recently used entities at the last search. They last for several runs, so
     * that each run passivates a few instead of one run delaying calls with many.
     */
    private final Deque<Candidate> candidates = new ArrayDeque<>();

    /** The entities that have been asked to passivate. */
    private final Set<TimedChild> ending = ConcurrentHashMap.newKeySet();

    ActiveEntities(int maxActive, MemoryBudget memory, Function<TimedChild, @Nullable AlarmTimer> alarms) {
        this.maxActive = maxActive;
        this.memory = memory;
        this.alarms = alarms;
    }

    void add(TimedChild incarnation, Passivation passivation) {
        this.entities.put(incarnation, passivation);
        this.firstIdle.accumulateAndGet(passivation.idleAt().toEpochMilli(), Math::min);
    }

    @Nullable Passivation get(TimedChild incarnation) {
        return this.entities.get(incarnation);
    }

    void remove(TimedChild incarnation) {
        this.entities.remove(incarnation);
        this.ending.remove(incarnation);
    }

    int size() {
        return this.entities.size();
    }

    /**
     * Do the periodic work.
     * @param alarmsFail whether an entity may be idle because its alarm has failed
     */
    synchronized void run(Instant now, boolean alarmsFail) {
        if (now.isBefore(this.lastRun) || alarmsFail) {
            this.firstIdle.set(Long.MIN_VALUE);
        }
        this.lastRun = now;
        boolean turn = this.skippedRuns++ >= Math.min(size() / ENTITIES_PER_RUN.get(), MAX_SKIPPED_RUNS);
        if (turn) {
            this.skippedRuns = (now.toEpochMilli() >= this.firstIdle.get() && passivateIdle(now)) ? MAX_SKIPPED_RUNS
                    : 0;
            // Candidates that have ended otherwise must not stay reachable.
            this.candidates.clear();
        }
        this.memory.recordPassivationRun(evict(now, turn || size() - ENTITIES_PER_RUN.get() > this.maxActive));
    }

    /** Passivate idle entities, and return whether more remain. */
    private boolean passivateIdle(Instant now) {
        this.firstIdle.set(Long.MAX_VALUE);
        long first = Long.MAX_VALUE;
        int left = MAX_IDLE_PER_RUN.get();
        for (Map.Entry<TimedChild, Passivation> entry : this.entities.entrySet()) {
            Passivation entity = entry.getValue();
            AlarmTimer alarm = this.alarms.apply(entry.getKey());
            first = Math.min(first, entity.idleAt().toEpochMilli());
            if (entity.isIdle(now, alarm) && !entity.isRequested() && request(entry.getKey(), entity, now)
                    && --left == 0) {
                first = Long.MIN_VALUE;
                break;
            }
        }
        this.firstIdle.accumulateAndGet(first, Math::min);
        return left == 0;
    }

    private boolean request(TimedChild incarnation, Passivation entity, Instant now) {
        return entity.request(now, this.alarms.apply(incarnation)) && this.ending.add(incarnation);
    }

    private record Candidate(long lastUsedNanos, TimedChild incarnation, Passivation entity) {
    }

    /** Passivate the least recently used entities until the rest is within the limits. */
    void evict(Instant now) {
        evict(now, true);
    }

    /** Return whether memory must be freed, but no entity can be passivated. */
    private synchronized boolean evict(Instant now, boolean searchIsDue) {
        this.ending.removeIf((entity) -> Optional.ofNullable(get(entity)).filter(Passivation::isEnding).isEmpty());
        // Entities end meanwhile. Reading these first errs toward passivating too few.
        long freed = this.ending.stream().mapToLong(ActiveEntities::footprint).sum();
        int leaving = this.ending.size();
        long bytes = this.memory.excess();
        int count = size() - leaving - this.maxActive;
        boolean maySearch = searchIsDue || bytes > 0;
        while ((count > 0 || freed < bytes) && (maySearch || !this.candidates.isEmpty())) {
            Candidate next = this.candidates.poll();
            if (next == null) {
                findCandidates();
                maySearch = false;
            }
            else if (next.lastUsedNanos() == next.entity().lastUsedNanos() && !next.entity().isRequested()) {
                long size = footprint(next.incarnation());
                if (request(next.incarnation(), next.entity(), now)) {
                    count--;
                    freed += size;
                }
            }
        }
        return bytes > 0 && freed == 0;
    }

    /** Sorts a snapshot of the times, because concurrent calls could change them. */
    private void findCandidates() {
        long nanos = Time.nanos();
        this.entities.entrySet()
            .stream()
            .map((entry) -> new Candidate(entry.getValue().lastUsedNanos(), entry.getKey(), entry.getValue()))
            .sorted(Comparator.comparingLong((candidate) -> candidate.lastUsedNanos() - nanos))
            .forEachOrdered(this.candidates::add);
    }

    private static long footprint(TimedChild entity) {
        ChildState state = entity.state().state();
        return (state != null) ? state.footprint() : 0;
    }

}
