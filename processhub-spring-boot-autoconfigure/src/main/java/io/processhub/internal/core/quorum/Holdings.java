package io.processhub.internal.core.quorum;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.internal.support.size.Size;

/**
 * The children that the voters reserve for this member, with a versioned change log. A
 * voter that knows an earlier version is sent only the changes since that version.
 */
final class Holdings {

    /**
     * Maximum size of the change log. A voter that has missed more changes receives the
     * full list of children.
     */
    private static final Size MAX_CHANGES = Size.of("Holdings.MAX_CHANGES", 50_000);

    private final Map<ChildKey, Holding> holdings = new LinkedHashMap<>();

    private final Deque<Change> log = new ArrayDeque<>();

    private long version;

    private record Holding(long epoch, long version) {
    }

    private record Change(long version, ChildKey key, long epoch) {
    }

    /** Return the version, which increases with every change. */
    long version() {
        return this.version;
    }

    List<ChildKey> keys() {
        return new ArrayList<>(this.holdings.keySet());
    }

    int size() {
        return this.holdings.size();
    }

    /** Return the epoch under which a child is held, or 0 if it is not held. */
    long epochOf(ChildKey key) {
        Holding holding = this.holdings.get(key);
        return (holding == null) ? 0 : holding.epoch();
    }

    /** Return whether a child's current grant was already held at the given version. */
    boolean hadAt(ChildKey key, long version) {
        Holding holding = this.holdings.get(key);
        return holding != null && holding.version() <= version;
    }

    void add(ChildKey key, long epoch) {
        this.holdings.put(key, new Holding(epoch, ++this.version));
        change(key, epoch);
    }

    /** Release a child, and return whether it was held. */
    boolean remove(ChildKey key) {
        boolean held = this.holdings.remove(key) != null;
        if (held) {
            this.version++;
            change(key, 0);
        }
        return held;
    }

    private void change(ChildKey key, long epoch) {
        this.log.add(new Change(this.version, key, epoch));
        if (this.log.size() > MAX_CHANGES.get()) {
            this.log.remove();
        }
    }

    /** Return all held children with their epochs. */
    Map<ChildKey, Long> all() {
        Map<ChildKey, Long> all = new LinkedHashMap<>();
        this.holdings.forEach((key, holding) -> all.put(key, holding.epoch()));
        return all;
    }

    /** Return whether the log contains all changes since the given version. */
    boolean remembers(long version) {
        long first = this.log.isEmpty() ? this.version + 1 : this.log.getFirst().version();
        return version + 1 >= first || version == this.version;
    }

    /**
     * Return the children that have changed since the given version, with their epochs.
     * Released children have epoch 0.
     */
    Map<ChildKey, Long> since(long version) {
        Map<ChildKey, Long> changes = new LinkedHashMap<>();
        this.log.reversed()
            .stream()
            .takeWhile((change) -> change.version() > version)
            .forEach((change) -> changes.putIfAbsent(change.key(), change.epoch()));
        return changes;
    }

}
