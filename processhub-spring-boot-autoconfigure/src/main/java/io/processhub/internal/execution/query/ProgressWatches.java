package io.processhub.internal.execution.query;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.Json;
import io.processhub.StateWatch;
import io.processhub.internal.core.protocol.ProgressExchange.Report;
import io.processhub.internal.core.protocol.ProgressExchange.Snapshot;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The watches of progress on one member. Those of the same child share a subscription,
 * which holds what each node has reported as running. Thread-safe; no lock is held while
 * a listener runs.
 */
public final class ProgressWatches {

    private static final Logger log = EscapingLogger.of(ProgressWatches.class);

    /** How long to wait for a first snapshot, in case a member does not respond. */
    private static final Duration FIRST_SNAPSHOT = Duration.ofSeconds(1);

    private final LogThrottle warnings = new LogThrottle(log);

    private final Map<ChildKey, Subscription> subscriptions = new ConcurrentHashMap<>();

    private final CoalescingTasks<Watcher<?>> listeners = new CoalescingTasks<>("processhub-watch", Watcher::deliver,
            (watcher, failure) -> warn(watcher.key(), failure));

    private volatile Set<String> nodes = Set.of();

    private Consumer<ChildKey> interestChanged = (_) -> {
    };

    public synchronized <P> StateWatch watch(ChildKey key, Class<P> type, ValueJson json,
            StateWatch.Listener<ChildProgress<P>> listener) {
        Watcher<P> watcher = new Watcher<>(key, type, json, listener);
        Subscription subscription = subscribe(key);
        subscription.watchers.add(watcher);
        subscription.running().forEach(watcher::offer);
        if (subscription.complete.isDone()) {
            watcher.start();
        }
        return watcher;
    }

    /** Return the running work of a child. Blocks for at most about a second. */
    public List<Report> read(ChildKey key) {
        Subscription subscription = subscribe(key);
        if (!this.nodes.isEmpty()) {
            subscription.complete.join();
        }
        synchronized (this) {
            release(key, subscription);
            return subscription.running();
        }
    }

    private synchronized Subscription subscribe(ChildKey key) {
        Subscription known = this.subscriptions.get(key);
        Subscription subscription = (known != null) ? known : new Subscription(this.nodes);
        subscription.users++;
        if (known == null) {
            this.subscriptions.put(key, subscription);
            this.interestChanged.accept(key);
            Scheduler.SHARED.after(FIRST_SNAPSHOT, () -> stopWaiting(subscription),
                    () -> !subscription.complete.isDone());
        }
        return subscription;
    }

    private synchronized void stopWaiting(Subscription subscription) {
        subscription.start();
    }

    private synchronized void release(ChildKey key, Subscription subscription) {
        if (--subscription.users == 0) {
            this.subscriptions.remove(key);
            this.interestChanged.accept(key);
        }
    }

    /** Return a live view of the watched children. */
    Set<ChildKey> keys() {
        return this.subscriptions.keySet();
    }

    /**
     * Record the reachable nodes, and report the work of all others as lost.
     * @param announcer called when a subscription has begun or ended; must not block
     */
    synchronized void connect(Set<String> current, Consumer<ChildKey> announcer) {
        this.nodes.stream().filter((node) -> !current.contains(node)).forEach(this::lost);
        this.nodes = Set.copyOf(current);
        this.interestChanged = announcer;
    }

    synchronized void lost(String node) {
        this.subscriptions.values().forEach((subscription) -> subscription.update(node, List.of()));
    }

    synchronized void receive(String node, Snapshot snapshot) {
        Subscription subscription = this.subscriptions.get(snapshot.key());
        if (subscription != null && this.nodes.contains(node)) {
            subscription.update(node, snapshot.reports());
        }
    }

    private void warn(ChildKey key, Throwable failure) {
        this.warnings.warn(failure.getClass(),
                "Failed to read the progress of child {}; its watcher receives no value: {}", key,
                FailureText.withRoot(failure));
    }

    /** Guarded by the lock of the watches. */
    private static final class Subscription {

        private final Set<Watcher<?>> watchers = new HashSet<>();

        private final Map<String, List<Report>> runningByNode = new LinkedHashMap<>();

        private final LostWork lost = new LostWork();

        /** The nodes that have not sent their first snapshot. */
        private final Set<String> awaited;

        private final CompletableFuture<Boolean> complete = new CompletableFuture<>();

        private int users;

        Subscription(Set<String> nodes) {
            this.awaited = new HashSet<>(nodes);
        }

        List<Report> running() {
            return this.runningByNode.values().stream().flatMap(List::stream).toList();
        }

        void update(String node, List<Report> received) {
            Map<String, Report> missing = new LinkedHashMap<>();
            this.runningByNode.getOrDefault(node, List.of()).forEach((report) -> missing.put(report.workId(), report));
            List<Report> reports = received.stream()
                .filter((report) -> missing.containsKey(report.workId()) || this.lost.admit(report))
                .toList();
            reports.stream().filter((report) -> !report.isRunning()).forEach(this.lost::ended);
            for (Report report : reports) {
                if (!report.equals(missing.remove(report.workId()))) {
                    offer(report);
                }
            }
            this.runningByNode.put(node, reports.stream().filter(Report::isRunning).toList());
            this.runningByNode.values().removeIf(List::isEmpty);
            if (!missing.isEmpty()) {
                missing.values().forEach((report) -> offer(report.lost()));
                missing.values().forEach(this.lost::add);
                // The next attempt may have been reported before this loss.
                running().forEach(this.lost::replaceWith);
                running().forEach(this::offer);
            }
            if (this.awaited.remove(node) && this.awaited.isEmpty()) {
                start();
            }
        }

        private void offer(Report report) {
            this.watchers.forEach((watcher) -> watcher.offer(report));
        }

        void start() {
            if (this.complete.complete(true)) {
                this.watchers.forEach(Watcher::start);
            }
        }

    }

    private final class Watcher<P> extends ListenerWatch<ChildProgress<P>> {

        private final Class<P> type;

        private final ValueJson json;

        private final ProgressQueue queue = new ProgressQueue();

        private volatile boolean notified;

        Watcher(ChildKey key, Class<P> type, ValueJson json, StateWatch.Listener<ChildProgress<P>> listener) {
            super(key, listener, ProgressWatches.this.warnings);
            this.type = type;
            this.json = json;
        }

        void offer(Report report) {
            synchronized (this.queue) {
                this.queue.add(report);
            }
            start();
        }

        void start() {
            ProgressWatches.this.listeners.request(this);
        }

        private @Nullable Report poll() {
            synchronized (this.queue) {
                return this.queue.poll();
            }
        }

        void deliver() {
            for (Report report = poll(); !isClosed() && (report != null || !this.notified); report = poll()) {
                this.notified = true;
                notifyListener(Optional.ofNullable(report).map(this::decode));
            }
        }

        @SuppressWarnings("unchecked")
        private ChildProgress<P> decode(Report report) {
            Json written = report.json();
            P value = null;
            try {
                value = (written != null) ? (P) this.json.readReply(written.text(), this.type) : null;
            }
            catch (RuntimeException ex) {
                warn(key(), ex);
            }
            return new ChildProgress<>(report.workId(), report.status(), value);
        }

        @Override
        void unsubscribe() {
            synchronized (ProgressWatches.this) {
                Subscription subscription = ProgressWatches.this.subscriptions.get(key());
                if (subscription != null && subscription.watchers.remove(this)) {
                    release(key(), subscription);
                }
            }
        }

    }

}
