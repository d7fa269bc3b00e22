package io.processhub.internal.entity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.processhub.internal.state.ChildState;
import io.processhub.internal.state.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Passivates the idle entities of a member, and the least recently used ones beyond its
 * limits. It visits the entities only when one of them can be due. Thread-safe.
 */
final class ActiveEntities {

    /**
     * Each of this many active entities delays the next search for idle ones by one run.
     */
    private static final int ENTITIES_PER_RUN = 1000;

    private static final int MAX_SKIPPED_RUNS = 9;

    /** Each passivation needs a thread, and may write. More at once would delay calls. */
    private static final int MAX_IDLE_PER_RUN = 1000;

    private final int maxActive;

    private final MemoryBudget memory;

    private final Function<TimedChild, @Nullable AlarmTimer> alarms;

    private final Map<TimedChild, Passivation> entities = new ConcurrentHashMap<>();

    /** No entity becomes idle before this time, in milliseconds. */
    private final AtomicLong firstIdle = new AtomicLong(Long.MAX_VALUE);

    private Instant lastRun = Instant.MIN;

    private int skippedRuns;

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
        boolean turn = this.skippedRuns++ >= Math.min(size() / ENTITIES_PER_RUN, MAX_SKIPPED_RUNS);
        if (turn) {
            this.skippedRuns = (now.toEpochMilli() >= this.firstIdle.get() && passivateIdle(now)) ? MAX_SKIPPED_RUNS
                    : 0;
        }
        if (turn || size() - ENTITIES_PER_RUN > this.maxActive || this.memory.excess() > 0) {
            evict(now);
        }
    }

    /** Passivate idle entities, and return whether more remain. */
    private boolean passivateIdle(Instant now) {
        this.firstIdle.set(Long.MAX_VALUE);
        long first = Long.MAX_VALUE;
        int left = MAX_IDLE_PER_RUN;
        for (Map.Entry<TimedChild, Passivation> entry : this.entities.entrySet()) {
            Passivation entity = entry.getValue();
            AlarmTimer alarm = this.alarms.apply(entry.getKey());
            first = Math.min(first, entity.idleAt().toEpochMilli());
            if (entity.isIdle(now, alarm) && !entity.isRequested() && entity.request(now, alarm) && --left == 0) {
                first = Long.MIN_VALUE;
                break;
            }
        }
        this.firstIdle.accumulateAndGet(first, Math::min);
        return left == 0;
    }

    private record Candidate(long idleNanos, TimedChild incarnation, Passivation entity) {
    }

    /** Passivate the least recently used entities until the rest is within the limits. */
    synchronized void evict(Instant now) {
        long bytes = this.memory.excess();
        if (bytes == 0 && size() <= this.maxActive) {
            this.memory.setExhausted(false);
            return;
        }
        // Sort a snapshot of the idle times, because concurrent calls could change them
        // during the sort.
        long nanos = System.nanoTime();
        List<Candidate> candidates = new ArrayList<>(size());
        long freed = 0;
        for (Map.Entry<TimedChild, Passivation> entry : this.entities.entrySet()) {
            if (entry.getValue().isRequested()) {
                freed += footprint(entry.getKey());
            }
            else {
                candidates
                    .add(new Candidate(nanos - entry.getValue().lastUsedNanos(), entry.getKey(), entry.getValue()));
            }
        }
        int count = candidates.size() - this.maxActive;
        if (count > 0 || freed < bytes) {
            candidates.sort(Comparator.comparingLong(Candidate::idleNanos).reversed());
        }
        for (int i = 0; i < candidates.size() && (count > 0 || freed < bytes); i++) {
            Candidate candidate = candidates.get(i);
            long size = footprint(candidate.incarnation());
            if (candidate.entity().request(now, this.alarms.apply(candidate.incarnation()))) {
                count--;
                freed += size;
            }
        }
        this.memory.setExhausted(bytes > 0 && freed == 0);
    }

    private static long footprint(TimedChild entity) {
        ChildState state = entity.state().state();
        return (state != null) ? state.footprint() : 0;
    }

}
