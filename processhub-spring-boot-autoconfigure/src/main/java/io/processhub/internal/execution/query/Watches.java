package io.processhub.internal.execution.query;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ProcessHubException;
import io.processhub.StateWatch;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.thread.Threads;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The watches of one member. Those of the same child share a subscription, which holds
 * only the latest state. A watcher occupies a thread only while its listener runs.
 * Thread-safe.
 */
public final class Watches {

    private static final Logger log = EscapingLogger.of(Watches.class);

    private static final Size READ_SIZE = Size.of("Watches.READ_SIZE", 200);

    /** Limits how often the state of a busy child is read. */
    private static final long READ_PAUSE = Duration.ofMillis(20).toNanos();

    private static final long POLL_INTERVAL = Duration.ofSeconds(1).toNanos();

    private final ProgressWatches progress = new ProgressWatches();

    private final StateReader reader;

    private final Function<ChildKey, Optional<ChildRecord>> registry;

    private final Function<ChildKey, Optional<ChildRecord>> confirmed;

    /** The watched children that could not be looked up or read yet. */
    private final Set<ChildKey> unread = ConcurrentHashMap.newKeySet();

    private final Predicate<ChildKey> readable;

    private final Consumer<ChildKey> interestChanged;

    private final Map<ChildKey, Subscription> subscriptions = new ConcurrentHashMap<>();

    /**
     * The children whose states have to be read, by type, so that a failing store delays
     * no other.
     */
    private final Map<String, Set<ChildKey>> outdated = new ConcurrentHashMap<>();

    private final CoalescingTasks<String> reads = new CoalescingTasks<>("processhub-watch-reader", this::read,
            (_, failure) -> warn(failure));

    private final CoalescingTasks<Watcher<?>> listeners = new CoalescingTasks<>("processhub-watch", Watcher::deliver,
            (_, failure) -> warn(failure));

    private final LogThrottle warnings = new LogThrottle(log);

    /**
     * Create an instance without watches.
     * @param registry looks up a child in this member's view, without blocking
     * @param confirmed looks up a child reliably, and throws if that is impossible now
     * @param readable whether this member would read a child's current state
     * @param interestChanged called when a subscription has begun or ended
     */
    public Watches(StateReader reader, Function<ChildKey, Optional<ChildRecord>> registry,
            Function<ChildKey, Optional<ChildRecord>> confirmed, Predicate<ChildKey> readable,
            Consumer<ChildKey> interestChanged) {
        this.reader = reader;
        this.registry = registry;
        this.confirmed = confirmed;
        this.readable = readable;
        this.interestChanged = interestChanged;
    }

    public <S> StateWatch watch(ChildKey key, Class<S> type, StateWatch.Listener<S> listener) {
        Watcher<S> watcher = new Watcher<>(key, type, listener);
        Subscription subscription = this.subscriptions.compute(key, (_, known) -> {
            Subscription shared = (known != null) ? known : new Subscription();
            shared.watchers.add(watcher);
            return shared;
        });
        // Even a shared subscription is read again, because the caller may just have
        // changed the state.
        subscription.joining.add(watcher);
        if (subscription.latest == null) {
            this.interestChanged.accept(key);
        }
        changed(key);
        return watcher;
    }

    /** Return a live view of the watched children. */
    public Set<ChildKey> keys() {
        return this.subscriptions.keySet();
    }

    public ProgressWatches progress() {
        return this.progress;
    }

    /** Read a child's state again if it is watched. Never blocks. */
    public void changed(ChildKey key) {
        if (this.subscriptions.containsKey(key) && this.readable.test(key)) {
            request(typeOf(key, this.registry), key);
        }
        else if (this.subscriptions.containsKey(key)) {
            this.unread.add(key);
        }
    }

    private void request(String type, ChildKey key) {
        this.outdated.computeIfAbsent(type, (_) -> ConcurrentHashMap.newKeySet()).add(key);
        this.reads.request(type);
    }

    /** Read the states again that could not be read yet. */
    void retry() {
        List.copyOf(this.unread).stream().filter(this.unread::remove).forEach(this::changed);
    }

    /** Read all states regularly while a stopped hub receives no notifications. */
    public void pollWhile(BooleanSupplier stopped) {
        Threads.virtual("processhub-watch-poller").start(() -> {
            while (stopped.getAsBoolean()) {
                keys().forEach(this::changed);
                LockSupport.parkNanos(POLL_INTERVAL);
            }
        });
    }

    /** Return the type of a child, or an empty string if there is no such child. */
    private static String typeOf(ChildKey key, Function<ChildKey, Optional<ChildRecord>> records) {
        return EntityKeys.isEntity(key) ? EntityKeys.type(key)
                : records.apply(key).map((row) -> row.spec().type()).orElse("");
    }

    private void read(String type) {
        Set<ChildKey> waiting = Objects.requireNonNull(this.outdated.get(type));
        List.copyOf(waiting).stream().gather(Gatherers.windowFixed(READ_SIZE.get())).forEach((keys) -> {
            keys.forEach(waiting::remove);
            read(type, keys);
        });
        LockSupport.parkNanos(READ_PAUSE);
    }

    private void read(String type, List<ChildKey> requested) {
        Map<ChildKey, List<Watcher<?>>> joined = new HashMap<>();
        Map<ChildKey, Optional<ChildRecord>> records = new HashMap<>();
        for (ChildKey key : requested) {
            Subscription subscription = this.subscriptions.get(key);
            List<Watcher<?>> joining = (subscription != null) ? List.copyOf(subscription.joining) : List.of();
            if (subscription != null && hasType(key, type, records)) {
                joined.put(key, joining);
            }
        }
        Map<ChildKey, StoredState> found = new HashMap<>();
        Set<ChildKey> inMemory = new HashSet<>();
        List<ChildKey> keys = List.copyOf(joined.keySet());
        for (StateQueries store : (type.isEmpty() || keys.isEmpty()) ? List.<StateQueries>of()
                : this.reader.storesOf(type)) {
            Map<ChildKey, StoredState> states = store.peekAll(keys);
            found.putAll(states);
            inMemory.addAll((store instanceof DurableStateStore) ? Set.of() : states.keySet());
        }
        joined.forEach((key, watchers) -> {
            StoredState stored = found.get(key);
            boolean current = stored != null && (EntityKeys.isEntity(key) || records.getOrDefault(key, Optional.empty())
                .filter((row) -> row.startId() == stored.startId())
                .isPresent());
            Subscription subscription = this.subscriptions.get(key);
            if (subscription != null) {
                subscription.update(type, current ? stored : null, inMemory.contains(key), watchers);
            }
        });
    }

    /** Look up a child, and read it later if it is unknown or has another type. */
    private boolean hasType(ChildKey key, String type, Map<ChildKey, Optional<ChildRecord>> records) {
        try {
            String actual = typeOf(key, (_) -> records.computeIfAbsent(key, this.confirmed));
            if (!actual.equals(type)) {
                request(actual, key);
            }
            return actual.equals(type);
        }
        catch (ProcessHubException ex) {
            log.debug("Failed to look up the watched child {}; will retry.", key, ex);
            this.unread.add(key);
            return false;
        }
    }

    private void warn(Throwable failure) {
        this.warnings.warn(failure.getClass(), "Failed to read a watched state; its watchers keep their last value: {}",
                FailureText.withRoot(failure));
    }

    private record Value(String type, byte @Nullable [] state) {
    }

    private static final class Subscription {

        private final Set<Watcher<?>> watchers = ConcurrentHashMap.newKeySet();

        /** The watchers that began after the latest read did. */
        private final Set<Watcher<?>> joining = ConcurrentHashMap.newKeySet();

        private volatile @Nullable Value latest;

        private @Nullable StoredState stamp;

        synchronized void update(String type, @Nullable StoredState stored, boolean inMemory, List<Watcher<?>> joined) {
            // A backup may be behind the copy that was read before its member died. The
            // database is the truth, even if it has gone back.
            boolean older = inMemory && stored != null && this.stamp != null && this.stamp.isNewerThan(stored);
            this.stamp = (stored != null && !older)
                    ? new StoredState(stored.startId(), stored.epoch(), stored.version(), null) : this.stamp;
            Value before = this.latest;
            byte[] state = (stored != null) ? StateEnvelope.salvage(stored.bytes()).state() : null;
            Value after = (before != null && (older || Arrays.equals(before.state(), state))) ? before
                    : new Value(type, state);
            this.latest = after;
            joined.forEach((watcher) -> {
                this.joining.remove(watcher);
                watcher.started = true;
            });
            ((after != before) ? this.watchers : joined).forEach((watcher) -> watcher.offer(after));
        }

    }

    private final class Watcher<S> extends ListenerWatch<S> {

        private final Class<S> type;

        private final AtomicReference<@Nullable Value> next = new AtomicReference<>();

        private volatile boolean started;

        Watcher(ChildKey key, Class<S> type, Listener<S> listener) {
            super(key, listener, Watches.this.warnings);
            this.type = type;
        }

        void offer(Value value) {
            if (this.started && this.next.getAndSet(value) == null) {
                Watches.this.listeners.request(this);
            }
        }

        void deliver() {
            Value value = this.next.getAndSet(null);
            if (value != null && !isClosed()) {
                notifyListener(Optional.ofNullable(value.state())
                    .map((bytes) -> Watches.this.reader.decode(key(), value.type(), bytes, this.type)));
            }
        }

        @Override
        void unsubscribe() {
            Subscription rest = Watches.this.subscriptions.computeIfPresent(key(), (_, shared) -> {
                shared.watchers.remove(this);
                shared.joining.remove(this);
                return shared.watchers.isEmpty() ? null : shared;
            });
            if (rest == null) {
                Watches.this.interestChanged.accept(key());
            }
        }

    }

}
