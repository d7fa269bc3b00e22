package io.processhub.internal.storage.store;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.EntityStore.Entry;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the database has lost commits, as it does in a restore or an asynchronous
 * failover.
 * <p>
 * A database loses its most recent commits, so it is enough to look for this member's
 * last ones before each pause. This needs no writes, and reports nothing unless a state
 * was lost. Thread-safe.
 */
public final class RollbackDetector {

    /**
     * The idempotency key that records the removal of a row, which would otherwise look
     * like its loss.
     */
    public static final UUID REMOVAL = new UUID(0, 0);

    /**
     * The key that records when an erasure last deleted records of removals. It replaces
     * them for a member that was frozen or cut off, and identifies no entity.
     */
    public static final TransactionalStore.KeyId ERASURE = new TransactionalStore.KeyId(ChildKey.of("@erasure"),
            new UUID(0, 1));

    /** The version in the sample of a removed row. */
    private static final long DELETED = Long.MAX_VALUE;

    private static final int RETAINED = 16;

    private static final int MAX_SAMPLES = 1000;

    /** No failover or restore takes less time. */
    private static final long SAMPLE_INTERVAL = Duration.ofMillis(10).toNanos();

    private final ConditionalEntityStore entities;

    private final TransactionalStore database;

    private final InstantSource clock;

    private final Deque<Sample> writes = new ArrayDeque<>();

    /** These cover the writes of members that have left since. */
    private final Deque<Sample> loads = new ArrayDeque<>();

    private final Object checking = new Object();

    private final AtomicReference<Finding> finding = new AtomicReference<>(Finding.INTACT);

    /** What the checks have found. */
    public enum Finding {

        INTACT,

        /** The database has lost an epoch, but no data. */
        OUTDATED,

        LOST

    }

    /**
     * A row that the database has confirmed.
     *
     * @param content a hash of the content, or 0 if the row is empty
     */
    private record Sample(ChildKey row, long epoch, long version, int content, boolean written, long interval,
            long time) {
    }

    RollbackDetector(ConditionalEntityStore entities, TransactionalStore database, InstantSource clock) {
        this.entities = entities;
        this.database = database;
        this.clock = clock;
    }

    private static int hash(@Nullable StoredState state) {
        return (state != null && StateCopy.of(state).hasContent()) ? Arrays.hashCode(state.bytes()) | 1 : 0;
    }

    void confirmed(ChildKey row, StoredState state, boolean written) {
        Sample sample = new Sample(row, state.epoch(), state.version(), hash(state), written,
                Time.nanos() / SAMPLE_INTERVAL, this.clock.millis());
        synchronized (this) {
            Deque<Sample> samples = written ? this.writes : this.loads;
            if (samples.size() >= MAX_SAMPLES
                    || samples.size() > RETAINED && samples.getLast().interval() == sample.interval()) {
                samples.removeLast();
            }
            samples.add(sample);
        }
    }

    /** Record that a row must not return with the given epoch or an earlier one. */
    void deleted(ChildKey row, long epoch) {
        confirmed(row, new StoredState(0, epoch, DELETED, null), true);
    }

    private synchronized List<Sample> samples() {
        return Stream.concat(this.writes.stream(), this.loads.stream()).toList();
    }

    /** Stop looking for rows that this member removes. */
    synchronized void forget(Set<ChildKey> rows) {
        this.writes.removeIf((sample) -> rows.contains(sample.row()));
        this.loads.removeIf((sample) -> rows.contains(sample.row()));
    }

    /** Check now if a new epoch would hide a loss. This method blocks. */
    void beforeOpening(Set<ChildKey> rows) {
        if (!rows.isEmpty() && samples().stream().anyMatch((sample) -> rows.contains(sample.row()))) {
            check();
        }
    }

    /** Query the database, and return what has been found since the last call. */
    public Finding poll() {
        check();
        return this.finding.getAndSet(Finding.INTACT);
    }

    private void check() {
        synchronized (this.checking) {
            List<Sample> checked = samples();
            Map<ChildKey, Entry> rows = this.entities
                .readVersions(checked.stream().map(Sample::row).collect(Collectors.toSet()));
            Set<Sample> obsolete = new HashSet<>();
            Finding worst = Finding.INTACT;
            for (Sample sample : checked) {
                Entry row = rows.get(sample.row());
                if ((row == null) ? sample.version() != DELETED
                        : row.epoch() != sample.epoch() || row.version() < sample.version()) {
                    obsolete.add(sample);
                    worst = (worst == Finding.LOST) ? worst : worse(worst, judge(sample, row));
                }
            }
            this.finding.accumulateAndGet(worst, RollbackDetector::worse);
            prune(this.writes, Set.copyOf(checked), obsolete);
            prune(this.loads, Set.copyOf(checked), obsolete);
        }
    }

    private static Finding worse(Finding one, Finding other) {
        return (one.compareTo(other) > 0) ? one : other;
    }

    private Finding judge(Sample sample, @Nullable Entry row) {
        if (row != null && row.epoch() > sample.epoch()) {
            return Finding.INTACT;
        }
        // After a removal, an outdated member may also have created the row again with an
        // old epoch.
        if (this.database.findKeys(List.of(new TransactionalStore.KeyId(sample.row(), REMOVAL)))
            .values()
            .stream()
            .anyMatch((removal) -> removal.arguments() >= sample.epoch())) {
            return Finding.INTACT;
        }
        // A database that has lost the sample has also lost the erasures that followed
        // it.
        if (this.database.findKeys(List.of(ERASURE))
            .values()
            .stream()
            .anyMatch((last) -> last.receivedAt() >= sample.time())) {
            return Finding.OUTDATED;
        }
        // The removal of an empty row is no loss, unlike the stop of its child.
        boolean cleanup = sample.version() == DELETED && sample.epoch() != Long.MAX_VALUE;
        return (sample.written() && !cleanup && row != null || sample
            .content() != hash(StateRows.stateOf(this.entities.read(List.of(sample.row())).get(sample.row()))))
                    ? Finding.LOST : Finding.OUTDATED;
    }

    private synchronized void prune(Deque<Sample> samples, Set<Sample> checked, Set<Sample> obsolete) {
        samples.removeAll(obsolete);
        while (samples.size() > RETAINED && checked.contains(samples.getFirst())) {
            samples.removeFirst();
        }
    }

}
