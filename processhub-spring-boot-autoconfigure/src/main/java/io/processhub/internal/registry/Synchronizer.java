package io.processhub.internal.registry;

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
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.Outbox;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.QuorumProtocol;

/**
 * Keeps this member's view like the registry map and like the views of the others.
 * Published rows are quick but may be lost; comparing digests, and the part of the map on
 * this node, finds what was missed.
 */
public final class Synchronizer {

    private final LocalMember member;

    private final RegistryView view;

    private final RegistryUpdates updates;

    private final MapCalls calls;

    private final Retention retention;

    private final SynchronizationCalls strategy;

    private final QuorumProtocol quorum;

    private final Duration retryDelay;

    private final Map<String, Comparison> comparisons = new HashMap<>();

    /** How often members have come or gone. */
    private long changes;

    /** Rows of the view that the map knew better. */
    private volatile long repairs;

    private volatile boolean scanned;

    Synchronizer(LocalMember member, RegistryUpdates updates, MapCalls calls, Retention retention,
            SynchronizationCalls strategy, QuorumProtocol quorum, Duration retryDelay) {
        this.member = member;
        this.view = updates.view();
        this.updates = updates;
        this.calls = calls;
        this.retention = retention;
        this.strategy = strategy;
        this.quorum = quorum;
        this.retryDelay = retryDelay;
    }

    /**
     * Compares from now on, again and again.
     * @param lookAtChildren called each time, as news of them may have been missed
     */
    public void begin(Runnable lookAtChildren) {
        this.member.later(this.strategy.syncInterval(), () -> periodically(lookAtChildren));
    }

    private void periodically(Runnable lookAtChildren) {
        begin(lookAtChildren);
        this.retention.look();
        compare();
        forgetTombstones();
        lookAtChildren.run();
    }

    /**
     * Compares with others as soon as all of them are known, and once more when the
     * cluster has had time to mend the map.
     */
    public void membersChanged() {
        this.retention.look();
        this.comparisons.keySet().retainAll(this.member.directory().otherNodes());
        if (this.member.directory().isAcquainted()) {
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
        this.member.outbox().add(new Effect.ScanMap(this.retention.expiredBefore(), leftToThis()));
    }

    /** The eldest looks after the parts of the map on nodes that do not run the hub. */
    private Set<String> leftToThis() {
        boolean eldest = this.member.isEldest();
        return eldest ? this.member.directory().memberless(this.member.now()) : Set.of();
    }

    private Message digest(boolean answer) {
        return new Message.Digest(this.member.directory().self().node(), this.view.digest(), answer);
    }

    /**
     * The eldest member and the next one after this: everyone hears of everything in a
     * few rounds.
     */
    private Set<String> partners() {
        List<Member> members = this.member.directory().members();
        Set<String> nodes = new LinkedHashSet<>();
        int self = 0;
        while (self < members.size() - 1 && !members.get(self).id().equals(this.member.self())) {
            self++;
        }
        nodes.add(members.getFirst().node());
        nodes.add(members.get((self + 1) % members.size()).node());
        nodes.remove(this.member.directory().self().node());
        return nodes;
    }

    public void receive(Message.Digest digest) {
        List<Long> ours = this.view.digest();
        if (digest.buckets().size() != ours.size()) {
            return;
        }
        BitSet different = this.comparisons
            .computeIfAbsent(digest.replyTo(), (node) -> new Comparison(this.retryDelay.dividedBy(2)))
            .different(digest.buckets(), ours, this.member.now());
        for (List<ChildRecord> chunk : Outbox.chunks(this.view.rows(different))) {
            this.member.send(digest.replyTo(), new Message.Rows(chunk));
        }
        if (!digest.answer() && !digest.buckets().equals(ours)) {
            this.member.send(digest.replyTo(), digest(true));
        }
    }

    /**
     * Takes in what others know; answers what was new of it. That a child was stopped is
     * no news if it is not known here, and was long ago.
     */
    public List<ChildRecord> learn(List<ChildRecord> rows) {
        Instant expired = this.retention.expiredBefore();
        return rows.stream()
            .filter((row) -> !isExpired(row, expired) || this.view.row(row.key()) != null)
            .filter(this.updates::learn)
            .toList();
    }

    /**
     * Takes in what this node's part of the map says, publishes what others may have
     * missed, and mends the map.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void scanned(CoordinatorInput.Scanned scan) {
        for (ChildRecord row : scan.newer()) {
            if (this.updates.learn(row)) {
                this.repairs++;
                this.member.outbox().publish(row);
            }
        }
        this.scanned = true;
        if (this.quorum.quorums().isMissing()) {
            return;
        }
        for (ChildKey key : scan.behind()) {
            ChildRecord row = this.view.row(key);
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
     * Whether the view has what this node keeps of the map. May be asked from any thread.
     */
    public boolean hasScanned() {
        return this.scanned;
    }

    /**
     * Rows of this member, or of the part of the map on its node, that were found behind
     * and mended. May be asked from any thread.
     */
    public long repairs() {
        return this.repairs + this.calls.restored();
    }

    private static boolean isExpired(ChildRecord row, Instant before) {
        return row.isSettled() && row.removedAt() < before.toEpochMilli();
    }

    private void forgetTombstones() {
        Instant before = this.retention.expiredBefore();
        List<ChildKey> expired = new ArrayList<>();
        this.view.forEach((row) -> {
            if (isExpired(row, before)) {
                expired.add(row.key());
            }
        });
        expired.forEach(this.view::forget);
        this.quorum.table().forget(before, (key) -> this.view.row(key) != null);
    }

}
