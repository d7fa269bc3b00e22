package io.processhub.internal.quorum;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

import io.processhub.ChildKey;

/**
 * Children that voters keep for this member, and what has changed of them: voters that
 * know a version are told what came after it.
 */
final class Holdings {

    /** Changes that are kept for voters that are behind; others get everything. */
    private static final int MOST_CHANGES = 50_000;

    private final Map<ChildKey, Holding> holdings = new LinkedHashMap<>();

    private final Deque<Change> log = new ArrayDeque<>();

    private long version;

    private record Holding(long epoch, long version) {
    }

    private record Change(long version, ChildKey key, long epoch) {
    }

    /** Grows with every change. */
    long version() {
        return this.version;
    }

    /** Epoch under which a child is held, 0 if it is not. */
    long epochOf(ChildKey key) {
        Holding holding = this.holdings.get(key);
        return (holding == null) ? 0 : holding.epoch();
    }

    /** Whether a child was held already at a version. */
    boolean hadAt(ChildKey key, long version) {
        Holding holding = this.holdings.get(key);
        return holding != null && holding.version() <= version;
    }

    void add(ChildKey key, long epoch) {
        this.holdings.put(key, new Holding(epoch, ++this.version));
        change(key, epoch);
    }

    /** Gives up a child; answers whether it was held. */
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
        if (this.log.size() > MOST_CHANGES) {
            this.log.remove();
        }
    }

    /** All children, and their epochs. */
    Map<ChildKey, Long> all() {
        Map<ChildKey, Long> all = new LinkedHashMap<>();
        this.holdings.forEach((key, holding) -> all.put(key, holding.epoch()));
        return all;
    }

    /** Whether it is known what has changed since a version. */
    boolean remembers(long version) {
        long first = this.log.isEmpty() ? this.version + 1 : this.log.getFirst().version();
        return version + 1 >= first || version == this.version;
    }

    /**
     * Children that have changed since a version, and their epochs, 0 for those given up.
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
