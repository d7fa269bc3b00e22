package io.processhub.internal.execution.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

import io.processhub.ChildKey;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.ProgressExchange;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Tells members when a state that they watch has been written. Each member announces its
 * subscriptions to all others, so that they follow a child wherever it runs. It repeats
 * that, and reads all watched states, every few seconds and when the members change. The
 * progress of running work follows the same rhythm; see {@link ProgressLink}.
 * Thread-safe.
 */
public final class WatchNotifications {

    private static final Logger log = EscapingLogger.of(WatchNotifications.class);

    private static final long RENEWAL = Duration.ofSeconds(5).toNanos();

    private static final long SEND_PAUSE = Duration.ofMillis(10).toNanos();

    private final Watches watches;

    private final Cluster cluster;

    private final ProgressBoard board;

    /** Unlike the peers, these include the local node. */
    private final Map<String, ProgressLink> links = new ConcurrentHashMap<>();

    private final Map<String, Peer> peers = new ConcurrentHashMap<>();

    private final CoalescingTasks<String> senders = new CoalescingTasks<>("processhub-watch-sender", this::send,
            (node, failure) -> log.debug("Failed to notify the watchers on {}.", node, failure));

    private volatile String self = "";

    /** Whether any node has ever subscribed here, so that subscriptions can expire. */
    private volatile boolean subscribed;

    private volatile long nextRenewal = Time.nanos();

    /**
     * Another node.
     */
    private static final class Peer {

        /** When each of its subscriptions expires. */
        private final Map<ChildKey, Long> watched = new ConcurrentHashMap<>();

        /** The writes that it has not been notified of. */
        private final Set<ChildKey> changed = ConcurrentHashMap.newKeySet();

        /** The local subscriptions whose beginning or end it has not been notified of. */
        private final Set<ChildKey> unannounced = ConcurrentHashMap.newKeySet();

        Map<ChildKey, Long> watched() {
            return this.watched;
        }

        Set<ChildKey> changed() {
            return this.changed;
        }

        Set<ChildKey> unannounced() {
            return this.unannounced;
        }

    }

    private final Job job = Job.onDemand(Job.TICK, "renew the watches", this::renew);

    public WatchNotifications(Watches watches, Cluster cluster, ProgressBoard board) {
        this.board = board;
        this.watches = watches;
        this.cluster = cluster;
    }

    public Job job() {
        return this.job;
    }

    /**
     * Record the current nodes.
     */
    public void nodesChanged(String local, List<String> nodes) {
        this.self = local;
        List<String> others = nodes.stream().filter((node) -> !node.equals(local)).toList();
        this.peers.keySet().retainAll(others);
        others.forEach((node) -> this.peers.computeIfAbsent(node, (_) -> new Peer()));
        connect(nodes);
        renewSoon();
    }

    private synchronized void connect(List<String> nodes) {
        ProgressWatches progress = this.watches.progress();
        // A snapshot must not be acknowledged before the watches accept its node.
        progress.connect(Set.copyOf(nodes), this::progressInterestChanged);
        this.links.keySet().retainAll(nodes);
        nodes.forEach((node) -> this.links.computeIfAbsent(node, (_) -> new ProgressLink(node, this.board, progress)));
    }

    /** Report all watched work as lost, because no further message arrives. */
    public synchronized void disconnect() {
        if (!this.links.isEmpty()) {
            connect(List.of());
        }
    }

    /** Record that a node does not run the hub. */
    public void absent(String node) {
        this.watches.progress().lost(node);
    }

    private void progressInterestChanged(ChildKey key) {
        this.job.wake();
        this.links.forEach((node, link) -> {
            link.announce(key);
            this.senders.request(node);
        });
    }

    /** Record that local work has published a value or has ended. Never blocks. */
    public void progressed(WorkHandle work) {
        this.links.forEach((node, link) -> {
            if (link.changed(work)) {
                this.senders.request(node);
            }
        });
    }

    public void renewSoon() {
        this.nextRenewal = Time.nanos();
        this.job.wake();
    }

    public void interestChanged(ChildKey key) {
        this.job.wake();
        this.peers.forEach((node, peer) -> {
            peer.unannounced().add(key);
            this.senders.request(node);
        });
    }

    public void written(ChildKey key) {
        this.watches.changed(key);
        this.peers.forEach((node, peer) -> {
            if (peer.watched().containsKey(key) && peer.changed().add(key)) {
                this.senders.request(node);
            }
        });
    }

    private void expectExpiries() {
        if (!this.subscribed) {
            this.subscribed = true;
            this.job.wake();
        }
    }

    public void receive(Message.Progress message) {
        expectExpiries();
        ProgressLink link = this.links.get(message.node());
        if (link != null) {
            link.receive(message.exchange(), Time.nanos() + 3 * RENEWAL);
            this.senders.request(message.node());
        }
    }

    public void receive(Message.Watching message) {
        expectExpiries();
        message.changed().forEach(this.watches::changed);
        Peer peer = this.peers.get(message.node());
        if (peer != null) {
            message.ended().forEach(peer.watched()::remove);
            for (ChildKey key : message.watched()) {
                // The state may have been written between the watcher's first read and
                // now.
                if (peer.watched().put(key, Time.nanos() + 3 * RENEWAL) == null && peer.changed().add(key)) {
                    this.senders.request(message.node());
                }
            }
        }
    }

    /**
     * Send the new subscriptions now, so that no later call of this member overtakes
     * them.
     */
    public void flush() {
        this.links.keySet().forEach(this::sendPending);
    }

    private void send(String node) {
        if (sendPending(node)) {
            LockSupport.parkNanos(SEND_PAUSE);
        }
    }

    /** Return whether to pause. A new watch of an idle child must not delay the next. */
    private boolean sendPending(String node) {
        synchronized (this.senders) {
            Peer peer = this.peers.get(node);
            List<ChildKey> watched = new ArrayList<>();
            List<ChildKey> ended = new ArrayList<>();
            List<ChildKey> changed = new ArrayList<>();
            if (peer != null) {
                take(peer.unannounced())
                    .forEach((key) -> (this.watches.keys().contains(key) ? watched : ended).add(key));
                changed.addAll(take(peer.changed()));
            }
            ProgressLink link = this.links.get(node);
            ProgressExchange progress = (link != null) ? link.next() : null;
            if (!watched.isEmpty() || !ended.isEmpty() || !changed.isEmpty()) {
                this.cluster.send(node, new Message.Watching(this.self, watched, ended, changed));
            }
            if (progress != null) {
                this.cluster.send(node, new Message.Progress(this.self, progress));
            }
            return !watched.isEmpty() || !changed.isEmpty()
                    || progress != null && progress.snapshots().stream().anyMatch((one) -> !one.reports().isEmpty());
        }
    }

    private static List<ChildKey> take(Set<ChildKey> keys) {
        List<ChildKey> taken = List.copyOf(keys);
        taken.forEach(keys::remove);
        return taken;
    }

    private boolean renew() {
        long now = Time.nanos();
        this.watches.retry();
        if (now - this.nextRenewal >= 0) {
            this.nextRenewal = now + RENEWAL;
            this.peers.values().forEach((peer) -> peer.watched().values().removeIf((expiry) -> now - expiry > 0));
            this.links.values().forEach(ProgressLink::dropExpired);
            this.watches.progress().keys().forEach(this::progressInterestChanged);
            for (ChildKey key : this.watches.keys()) {
                interestChanged(key);
                this.watches.changed(key);
            }
        }
        if (this.subscribed) {
            this.job.runWithin(Duration.ofNanos(RENEWAL));
        }
        return !this.watches.keys().isEmpty() || !this.watches.progress().keys().isEmpty();
    }

}
