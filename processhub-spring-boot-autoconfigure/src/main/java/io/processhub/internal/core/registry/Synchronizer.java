package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;

/**
 * Keeps this member's copy of the registry consistent with the registry map and with the
 * copies of other members. Broadcasts are fast but may be lost, so this class looks for
 * missed updates. It compares hashes with other members, and scans the part of the map
 * that the local node stores.
 */
public final class Synchronizer {

    private final LocalMember member;

    private final RegistryView view;

    private final RegistryUpdates updates;

    private final MapCalls calls;

    private final TombstoneRetention retention;

    private final SynchronizationCalls strategy;

    private final QuorumProtocol quorum;

    private final Duration retryDelay;

    private final Map<String, DigestComparison> comparisons = new HashMap<>();

    /** The number of membership changes so far. */
    private long changes;

    /** The number of records for which the map had a newer version than the view. */
    private volatile long repairs;

    private volatile boolean scanned;

    private volatile boolean scannedAll;

    /** The delay before a failed scan is repeated. */
    private Duration rescanDelay;

    private boolean rescanScheduled;

    Synchronizer(LocalMember member, RegistryUpdates updates, MapCalls calls, TombstoneRetention retention,
            SynchronizationCalls strategy, QuorumProtocol quorum, Duration retryDelay) {
        this.member = member;
        this.view = updates.view();
        this.updates = updates;
        this.calls = calls;
        this.retention = retention;
        this.strategy = strategy;
        this.quorum = quorum;
        this.retryDelay = retryDelay;
        this.rescanDelay = retryDelay;
    }

    /**
     * Start the periodic comparison.
     * @param lookAtChildren called after each comparison to check the children, in case
     * an update was missed
     */
    public void begin(Runnable lookAtChildren) {
        this.member.later(this.strategy.syncInterval(), () -> periodically(lookAtChildren));
    }

    private void periodically(Runnable lookAtChildren) {
        begin(lookAtChildren);
        this.retention.reevaluate();
        compare();
        evictTombstones();
        lookAtChildren.run();
    }

    /**
     * Compare registry copies with the other members as soon as all of them are known.
     * Compare again after the retry delay, when Hazelcast has had time to repair the map.
     */
    public void membersChanged() {
        this.retention.reevaluate();
        this.comparisons.keySet().retainAll(this.member.membership().otherNodes());
        if (this.member.membership().knowsAllNodes()) {
            compare();
        }
        long change = ++this.changes;
        this.member.later(this.retryDelay, () -> {
            if (change == this.changes) {
                compare();
            }
        });
    }

    private void compare() {
        Message digest = digest(false);
        for (String node : partners()) {
            this.member.send(node, digest);
        }
        this.member.outbox().add(new Effect.ScanMap(this.retention.expiredBefore(), nodesWithoutMember()));
    }

    /**
     * Return the other nodes whose part of the map this member scans. Nodes that do not
     * run the hub also store records, so the oldest member scans their parts.
     */
    private Set<String> nodesWithoutMember() {
        return this.member.isOldest() ? this.member.membership().memberless(this.member.now()) : Set.of();
    }

    private Message digest(boolean answer) {
        return new Message.Digest(this.member.membership().self().node(), this.view.digest(), answer);
    }

    /**
     * Return the nodes to compare with: that of the oldest member, and that of the member
     * after this one in the member list. This is enough for every update to reach every
     * member within a few comparisons.
     */
    private Set<String> partners() {
        List<Member> members = this.member.membership().members();
        Set<String> nodes = new LinkedHashSet<>();
        int self = 0;
        while (self < members.size() - 1 && !members.get(self).id().equals(this.member.self())) {
            self++;
        }
        nodes.add(members.getFirst().node());
        nodes.add(members.get((self + 1) % members.size()).node());
        nodes.remove(this.member.membership().self().node());
        return nodes;
    }

    public void receive(Message.Digest digest) {
        List<Long> ours = this.view.digest();
        if (digest.buckets().size() != ours.size()) {
            return;
        }
        BitSet different = this.comparisons
            .computeIfAbsent(digest.replyTo(), (node) -> new DigestComparison(this.retryDelay.dividedBy(2)))
            .different(digest.buckets(), ours, this.member.now());
        for (List<ChildRecord> chunk : Outbox.chunks(this.view.recordsIn(different))) {
            this.member.send(digest.replyTo(), new Message.Records(chunk));
        }
        if (!digest.reply() && !digest.buckets().equals(ours)) {
            this.member.send(digest.replyTo(), digest(true));
        }
    }

    /**
     * Apply records from other members and return those that were new. The expired record
     * of a stopped child is ignored, unless this member still has a record of that child.
     */
    public List<ChildRecord> apply(List<ChildRecord> rows) {
        Instant expired = this.retention.expiredBefore();
        return rows.stream()
            .filter((row) -> !isExpired(row, expired) || this.view.get(row.key()) != null)
            .filter(this.updates::apply)
            .toList();
    }

    /**
     * Process a scan of the local part of the map. Where the map has a newer record than
     * this member, apply and broadcast it. Where the map is outdated, write this member's
     * record back. Also delete the expired records of stopped children.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void scanned(CoordinatorInput.Scanned scan) {
        for (ChildRecord row : scan.newer()) {
            if (this.updates.apply(row)) {
                this.repairs++;
                this.member.outbox().publish(row);
            }
        }
        if (scan.complete()) {
            this.scannedAll = true;
        }
        this.scanned = true;
        if (this.quorum.status().isMissing()) {
            return;
        }
        for (ChildKey key : scan.behind()) {
            ChildRecord row = this.view.get(key);
            if (row != null) {
                this.calls.restore(row);
            }
        }
        for (ChildRecord row : scan.expired()) {
            if (!this.calls.isBusy(row.key())) {
                this.calls.add(new RegistryCommand.Purge(row.key(), row.epoch(), row.version()));
            }
        }
    }

    /**
     * Repeat a failed scan until one has loaded all stored children, because they do not
     * run before that. The delay doubles, so that a lasting outage is left to the
     * periodic synchronization.
     */
    public void scanFailed(Effect.ScanMap scan) {
        if (this.scannedAll || this.rescanScheduled) {
            return;
        }
        this.rescanScheduled = true;
        this.member.later(this.rescanDelay, () -> {
            this.rescanScheduled = false;
            if (!this.scannedAll) {
                // The old limit for tombstones may no longer apply, so none expires.
                this.member.outbox().add(new Effect.ScanMap(Instant.EPOCH, scan.others()));
            }
        });
        this.rescanDelay = this.rescanDelay.multipliedBy(2);
    }

    /**
     * Return whether the local part of the map has been scanned at least once. May be
     * called from any thread.
     */
    public boolean hasScanned() {
        return this.scanned;
    }

    /**
     * Return whether one of those scans has read every bucket. Startup does not wait for
     * that, because a bucket can stay unreadable. May be called from any thread.
     */
    public boolean hasScannedAll() {
        return this.scannedAll;
    }

    /**
     * Return how many outdated records have been repaired, in the view or in the map. May
     * be called from any thread.
     */
    public long repairs() {
        return this.repairs + this.calls.restored();
    }

    private boolean isExpired(ChildRecord row, Instant before) {
        return row.isSettled() && !Ending.isRetained(row.spec()) && row.removedAt() < before.toEpochMilli();
    }

    private void evictTombstones() {
        Instant before = this.retention.expiredBefore();
        List<ChildKey> expired = new ArrayList<>();
        this.view.forEach((row) -> {
            if (isExpired(row, before)) {
                expired.add(row.key());
            }
        });
        expired.forEach(this.view::evict);
        this.retention.expire(this.updates.stoppedStarts());
        this.quorum.table().purge(before, (key) -> this.view.get(key) != null);
    }

}
