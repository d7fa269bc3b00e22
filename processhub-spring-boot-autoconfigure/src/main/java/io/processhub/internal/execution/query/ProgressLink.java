package io.processhub.internal.execution.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildKey;
import io.processhub.Json;
import io.processhub.internal.core.protocol.ProgressExchange;
import io.processhub.internal.core.protocol.ProgressExchange.Report;
import io.processhub.internal.core.protocol.ProgressExchange.Snapshot;
import io.processhub.internal.execution.progress.ClaimStatus;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of progress with one node, which may be the local one. At most one batch
 * of snapshots is unacknowledged, so a slow node skips values instead of filling a queue.
 * Thread-safe, but only one thread at a time may call {@link #next()}.
 */
final class ProgressLink {

    private static final Size BATCH_LENGTH = Size.of("ProgressLink.BATCH_LENGTH", 256 * 1024);

    /** The approximate length of a snapshot or a report, without its value. */
    private static final int OVERHEAD = 64;

    /** Even with large values, one round trip serves this many children. */
    private static final int MIN_BATCH_SIZE = 8;

    private static final Duration REPEAT_AFTER = Duration.ofSeconds(3);

    private final String node;

    private final ProgressBoard board;

    private final ProgressWatches watches;

    private final Map<ChildKey, Interest> interests = new ConcurrentHashMap<>();

    /** The children that need a snapshot, longest waiting first. */
    private final SequencedSet<ChildKey> outdated = new LinkedHashSet<>();

    private final Set<ChildKey> unannounced = new HashSet<>();

    /** Random, so that the numbers of a restarted hub differ from its earlier ones. */
    private long batch = ThreadLocalRandom.current().nextLong(1L << 48);

    private List<Snapshot> unacknowledged = List.of();

    /** The work in the unacknowledged batch, by its ID. */
    private Map<String, WorkHandle> batchWork = Map.of();

    private long sentAt;

    private boolean sendsBatch;

    private long received;

    private boolean owesAcknowledgment;

    ProgressLink(String node, ProgressBoard board, ProgressWatches watches) {
        this.node = node;
        this.board = board;
        this.watches = watches;
    }

    /** Record that a local subscription has begun, has ended or is renewed. */
    synchronized void announce(ChildKey key) {
        this.unannounced.add(key);
    }

    /** Record a change of local work, and return whether there is something to send. */
    boolean changed(WorkHandle work) {
        Interest interest = this.interests.get(work.key());
        if (interest == null) {
            return false;
        }
        if (!work.isRunning()) {
            interest.lastEnded.set(work);
        }
        synchronized (this) {
            return (this.outdated.add(work.key()) && this.unacknowledged.isEmpty()) || this.sendsBatch;
        }
    }

    /** Handle a message, whose subscriptions last until the given time. */
    void receive(ProgressExchange exchange, long expiry) {
        boolean fresh;
        synchronized (this) {
            exchange.ended().forEach(this::remove);
            for (ChildKey key : exchange.watched()) {
                this.interests.computeIfAbsent(key, (_) -> new Interest()).expiry = expiry;
                this.outdated.add(key);
            }
            if (exchange.acknowledged() == this.batch) {
                dropBatch();
            }
            // Only a message causes a repetition, so a frozen node is sent nothing more.
            this.sendsBatch |= !this.unacknowledged.isEmpty() && Time.since(this.sentAt).compareTo(REPEAT_AFTER) > 0;
            fresh = exchange.batch() != this.received;
        }
        if (!exchange.snapshots().isEmpty()) {
            if (fresh) {
                exchange.snapshots().forEach((snapshot) -> this.watches.receive(this.node, snapshot));
            }
            synchronized (this) {
                this.received = exchange.batch();
                this.owesAcknowledgment = true;
            }
        }
    }

    private void remove(ChildKey key) {
        this.interests.remove(key);
        this.outdated.remove(key);
    }

    synchronized void dropExpired() {
        this.interests.values().removeIf((interest) -> Time.hasPassed(interest.expiry));
        this.outdated.retainAll(this.interests.keySet());
        if (this.interests.isEmpty()) {
            dropBatch();
        }
    }

    private void dropBatch() {
        this.unacknowledged = List.of();
        this.batchWork = Map.of();
    }

    /** Return what to send now, if anything. */
    @Nullable ProgressExchange next() {
        Map<String, WorkHandle> included = new HashMap<>();
        List<Snapshot> snapshots = takeSnapshots(included);
        synchronized (this) {
            if (!snapshots.isEmpty()) {
                this.batch++;
                this.unacknowledged = snapshots;
                this.batchWork = included;
                this.sendsBatch = true;
            }
            // The next change or message sends a batch that has waited for the lease.
            boolean sends = this.sendsBatch
                    && this.batchWork.values().stream().noneMatch((work) -> work.claim() == ClaimStatus.UNCONFIRMED);
            if (!sends && !this.owesAcknowledgment && this.unannounced.isEmpty()) {
                return null;
            }
            List<ChildKey> watched = new ArrayList<>();
            List<ChildKey> ended = new ArrayList<>();
            this.unannounced.forEach((key) -> (this.watches.keys().contains(key) ? watched : ended).add(key));
            ProgressExchange exchange = new ProgressExchange(watched, ended, this.batch,
                    sends ? this.unacknowledged.stream().map(this::markRevoked).toList() : List.of(), this.received);
            this.sentAt = sends ? Time.nanos() : this.sentAt;
            this.unannounced.clear();
            this.sendsBatch &= !sends;
            this.owesAcknowledgment = false;
            return exchange;
        }
    }

    /** Applied at each sending, because a batch can be older than an eviction. */
    private Snapshot markRevoked(Snapshot snapshot) {
        return new Snapshot(snapshot.key(), snapshot.reports().stream().map((report) -> {
            WorkHandle work = this.batchWork.get(report.workId());
            return (work != null && work.claim() == ClaimStatus.REVOKED) ? report.lost() : report;
        }).toList());
    }

    /** Holds no lock, because children must not wait while values are serialized. */
    private List<Snapshot> takeSnapshots(Map<String, WorkHandle> included) {
        List<Snapshot> snapshots = new ArrayList<>();
        long length = 0;
        // A child that changes meanwhile waits for the next batch.
        for (int left = countSendable(); left > 0
                && (length < BATCH_LENGTH.get() || snapshots.size() < MIN_BATCH_SIZE); left--) {
            ChildKey key = pollOutdated();
            Interest interest = (key != null) ? this.interests.get(key) : null;
            if (key != null && interest != null) {
                List<Report> reports = interest.report(this.board.runningOf(key), included);
                snapshots.add(new Snapshot(key, reports));
                length += OVERHEAD + reports.stream().mapToLong(ProgressLink::lengthOf).sum();
            }
        }
        return snapshots;
    }

    private static int lengthOf(Report report) {
        Json json = report.json();
        return OVERHEAD + ((json != null) ? json.text().length() : 0);
    }

    private synchronized int countSendable() {
        return this.unacknowledged.isEmpty() ? this.outdated.size() : 0;
    }

    private synchronized @Nullable ChildKey pollOutdated() {
        return this.outdated.isEmpty() ? null : this.outdated.removeFirst();
    }

    /** The node's subscription to one child. */
    private static final class Interest {

        /** The work that was last reported as running. Used only by the sender. */
        private final Set<WorkHandle> reported = new TreeSet<>(Comparator.comparingLong(WorkHandle::number));

        /** Shows work that has begun and ended between two snapshots. */
        private final AtomicReference<@Nullable WorkHandle> lastEnded = new AtomicReference<>();

        private long expiry;

        List<Report> report(List<WorkHandle> running, Map<String, WorkHandle> included) {
            this.reported.addAll(running);
            Optional.ofNullable(this.lastEnded.get()).ifPresent(this.reported::add);
            List<Report> reports = new ArrayList<>();
            for (WorkHandle work : List.copyOf(this.reported)) {
                Report report = work.report();
                reports.add(report);
                included.put(report.workId(), work);
                if (!report.isRunning()) {
                    this.reported.remove(work);
                    this.lastEnded.compareAndSet(work, null);
                }
            }
            return reports;
        }

    }

}
