package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.cluster.discovery.MemberTable.Entry;
import io.processhub.internal.cluster.discovery.MemberTable.Row;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps this member's row in a {@link MemberTable}, and finds out which other members are
 * alive. A member counts as alive only after its row was seen to <em>change</em>. The
 * rows of dead members, and those in a copy of the database, never do, however recent
 * they look. Each beat writes the whole row, which repairs a table that was restored from
 * a backup. Thread-safe.
 */
final class TableHeartbeat implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(TableHeartbeat.class);

    /**
     * The number of beats without a change after which a member no longer counts as
     * alive. A beat takes an interval and the time of its statements.
     */
    private static final int MISSED_BEATS = 3;

    private static final Duration STALE = Duration.ofMinutes(1);

    private static final Size MAX_DELETIONS = Size.of("TableHeartbeat.MAX_DELETIONS", 500);

    private final String id = UUID.randomUUID().toString();

    private final MemberTable table;

    private final Duration interval;

    /** A beat blocks, and busy children must not delay it. */
    private final Scheduler scheduler = new Scheduler("processhub-heartbeat");

    private volatile boolean closed;

    /** When the first beat since the last successful one began. */
    private volatile @Nullable Long waitingSince;

    /** When each live member was first seen outside this member's cluster. */
    private final Map<String, Long> outsideSince = new HashMap<>();

    /** The members that have been in this member's cluster. */
    private final Set<String> met = ConcurrentHashMap.newKeySet();

    private volatile Map<String, Peer> peers = Map.of();

    private boolean written;

    private @Nullable Entry lastWritten;

    private boolean joined;

    private volatile boolean foundStale;

    private volatile Duration latency = Duration.ZERO;

    /**
     * Another member's row, and the {@link Time#nanos()} at which this member first read
     * that version of it.
     *
     * @param period the nanoseconds since it first read the previous version, or 0
     */
    record Peer(Row row, long since, boolean alive, long period) {
    }

    TableHeartbeat(MemberTable table, Duration interval) {
        this.table = table;
        this.interval = interval;
    }

    /**
     * Run a task, which should call {@link #beat}, at each interval until this object is
     * closed.
     */
    void repeat(Runnable task) {
        Job.every(this.interval, "update this member's row", () -> {
            try {
                task.run();
            }
            catch (RuntimeException ex) {
                log.debug("Failed to update this member's row; will retry.", ex);
            }
        }).start(this.scheduler, this.interval);
    }

    /** Write this member's row, read the others, and delete the stale ones. */
    synchronized void beat(String address, String node, boolean callOnly, String certificates) {
        if (this.closed) {
            return;
        }
        this.written = true;
        this.joined |= !node.isEmpty();
        long begin = Time.nanos();
        this.waitingSince = Objects.requireNonNullElse(this.waitingSince, begin);
        update(writeAndRead(new Entry(this.id, address, node, callOnly, certificates)));
        this.waitingSince = null;
        this.latency = Duration.ofNanos(Time.nanos() - begin);
        List<String> stale = peers().stream()
            .filter((peer) -> peer.row().age().abs().compareTo(STALE) > 0)
            .map((peer) -> peer.row().entry().id())
            .limit(MAX_DELETIONS.get())
            .toList();
        this.foundStale |= !stale.isEmpty();
        // Until this member has joined, others that start need this sign of a restore.
        if (!stale.isEmpty() && !node.isEmpty()) {
            this.table.delete(stale);
        }
    }

    /**
     * Commit a change before reading, so that two members cannot both miss the other's.
     */
    private List<Row> writeAndRead(Entry entry) {
        List<Row> rows = entry.equals(this.lastWritten) ? this.table.refresh(entry) : List.of();
        if (rows.stream().anyMatch((row) -> row.entry().id().equals(this.id))) {
            return rows;
        }
        this.table.write(entry);
        this.lastWritten = entry;
        return this.table.read();
    }

    synchronized void read() {
        update(this.table.read());
    }

    private void update(List<Row> rows) {
        // A restore must not hide the members that this one is about to join.
        Map<String, Peer> found = new HashMap<>(this.peers);
        found.values().removeIf((peer) -> this.joined || isOverdue(peer));
        for (Row row : rows) {
            Peer before = this.peers.get(row.entry().id());
            found.put(row.entry().id(),
                    (before == null || before.row().seenAt() != row.seenAt())
                            ? new Peer(row, Time.nanos(), before != null,
                                    (before != null) ? Time.nanos() - before.since() : 0)
                            : new Peer(row, before.since(), before.alive() && !isOverdue(before), before.period()));
        }
        found.remove(this.id);
        this.peers = found;
    }

    /** Read the other rows, or keep the previous ones if that fails. */
    void tryRead() {
        try {
            read();
        }
        catch (RuntimeException ex) {
            log.debug("Failed to read the rows of the other members.", ex);
        }
    }

    private boolean isOverdue(Peer peer) {
        return Time.nanos() - peer.since() > MISSED_BEATS * Math.max(this.interval.toNanos(), peer.period());
    }

    /** Return how long the statements of this member's last beat took. */
    Duration latency() {
        return this.latency;
    }

    /**
     * Return whether the table had rows that a running member would have deleted. Either
     * no member runs, or the table has just been restored.
     */
    boolean hasFoundStaleRows() {
        return this.foundStale;
    }

    /**
     * Return whether a worker's row is so recent that the next beat may show it to be
     * alive.
     */
    boolean hasUndecidedWorkers() {
        Duration proof = this.interval.multipliedBy(3).dividedBy(2).plus(this.latency.multipliedBy(2));
        return peers().stream()
            .anyMatch((peer) -> !peer.alive() && !peer.row().entry().callOnly() && !peer.row().entry().node().isEmpty()
                    && peer.row().age().abs().compareTo(proof) < 0 && Time.since(peer.since()).compareTo(proof) < 0);
    }

    /** Return the other rows of the last successful read. */
    Collection<Peer> peers() {
        return this.peers.values();
    }

    /**
     * Return the addresses of the workers that have kept running outside a cluster for
     * the given time.
     */
    List<String> outsiders(HazelcastInstance hazelcast, Duration grace) {
        // Health checks must not wait for a beat, which holds this object's lock.
        synchronized (this.outsideSince) {
            return findOutsiders(hazelcast, grace);
        }
    }

    private List<String> findOutsiders(HazelcastInstance hazelcast, Duration grace) {
        Set<String> nodes = hazelcast.getCluster()
            .getMembers()
            .stream()
            .map((member) -> member.getUuid().toString())
            .collect(Collectors.toSet());
        this.met.retainAll(this.peers.keySet());
        peers().stream()
            .map((peer) -> peer.row().entry())
            .filter((entry) -> nodes.contains(entry.node()))
            .forEach((entry) -> this.met.add(entry.id()));
        Map<String, Peer> outside = new HashMap<>(this.peers);
        outside.values().removeIf((peer) -> {
            Entry entry = peer.row().entry();
            return !peer.alive() || entry.callOnly() || entry.node().isEmpty() || nodes.contains(entry.node());
        });
        this.outsideSince.keySet().retainAll(outside.keySet());
        outside.forEach((member, peer) -> this.outsideSince.putIfAbsent(member, peer.since()));
        return outside.values()
            .stream()
            .filter((peer) -> peer.since()
                    - this.outsideSince.getOrDefault(peer.row().entry().id(), peer.since()) >= grace.toNanos())
            .map((peer) -> peer.row().entry().address())
            .sorted()
            .toList();
    }

    /**
     * Return whether the worker at an address has been in this member's cluster, so that
     * its settings cannot be why it is outside.
     */
    boolean hasMet(String address) {
        return peers().stream()
            .filter(Peer::alive)
            .map((peer) -> peer.row().entry())
            .anyMatch((entry) -> entry.address().equals(address) && this.met.contains(entry.id()));
    }

    /**
     * Delete this member's row. A row that no longer changes is ignored after a few
     * beats, so this waits no longer than that for a database that does not respond.
     */
    @Override
    public void close() {
        this.closed = true;
        Long since = this.waitingSince;
        Duration timeout = this.interval.plus(this.latency).multipliedBy(MISSED_BEATS);
        Thread deletion = Threads.platform("processhub-heartbeat").start(this::deleteOwnRow);
        Threads.runUntilInterrupted(() -> deletion.join((since != null) ? timeout.minus(Time.since(since)) : timeout));
    }

    private synchronized void deleteOwnRow() {
        this.scheduler.close();
        try {
            if (this.written) {
                this.table.delete(List.of(this.id));
            }
        }
        catch (RuntimeException ex) {
            log.debug("Failed to delete this member's row; another member will.", ex);
        }
    }

}
