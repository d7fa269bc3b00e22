package io.processhub.support;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateStore;

/**
 * Tracks the {@link CountingChild} children of all members: the epochs in which they were
 * active and the counts that they persisted. Records a violation if a child is active
 * after a newer claim became active, or resumes from less than the persisted count. Child
 * IDs must not be reused.
 */
public final class CounterChecker {

    private final Map<ChildKey, Acting> acting = new HashMap<>();

    private final Map<ChildKey, Persisted> persisted = new HashMap<>();

    /** Weak, because a soak test kills hundreds of members per hour. */
    private final Set<Object> dead = Collections.newSetFromMap(new WeakHashMap<>());

    private final List<String> violations = new ArrayList<>();

    private int comparisons;

    private boolean unreliable;

    /** The newest epoch in which a child was seen active, and when it was first seen. */
    private record Acting(long epoch, long since) {
    }

    /** The highest count in the store, and the epoch that wrote it. */
    private record Persisted(long epoch, long count) {
    }

    /**
     * Check {@code isActive()}, as a child does before any action that must not happen
     * twice. A standby may continue but is not recorded as acting.
     * @param place the member that runs the child
     */
    boolean checkActive(Object place, ChildContext<?> child) {
        long asked = System.nanoTime();
        Role role = child.role();
        long epoch = child.epoch();
        boolean active = child.isActive();
        if (active && role == Role.ACTIVE) {
            note(place, child, epoch, asked);
        }
        return active;
    }

    private synchronized void note(Object place, ChildContext<?> child, long epoch, long asked) {
        long now = System.nanoTime();
        if (this.dead.contains(place)) {
            return;
        }
        Acting latest = this.acting.get(child.key());
        if (latest == null || latest.epoch() < epoch) {
            this.acting.put(child.key(), new Acting(epoch, now));
        }
        else if (latest.epoch() > epoch && latest.since() - asked < 0) {
            this.violations.add(child.key() + " is active on " + child.member() + " under epoch " + epoch + ", "
                    + (asked - latest.since()) / 1_000_000 + " ms after epoch " + latest.epoch() + " was");
        }
    }

    /**
     * Check the count before a child increments it. Lost state must be detected now,
     * because each call hides part of the loss.
     */
    synchronized void checkCount(Object place, ChildContext<?> child, long count) {
        Persisted newest = this.persisted.get(child.key());
        if (newest == null || newest.epoch() > child.epoch() || this.dead.contains(place)) {
            return;
        }
        this.comparisons += (newest.epoch() < child.epoch()) ? 1 : 0;
        if (count < newest.count()) {
            this.violations.add(child.key() + " counts on from " + count + " on " + child.member() + " under epoch "
                    + child.epoch() + ", though " + newest.count() + " was kept under epoch " + newest.epoch());
        }
    }

    /** Return how often a count was compared with one persisted in an earlier epoch. */
    public synchronized int comparisons() {
        return this.comparisons;
    }

    /** Ignore the member's children from now on, as if its process had been killed. */
    synchronized void kill(Object place) {
        this.dead.add(place);
    }

    /** Decorate a store so that every accepted write is recorded. */
    StateStore watched(StateStore store) {
        return new StateStore() {

            @Override
            public CompletionStage<StateCopy> open(StateClaim claim) {
                return store.open(claim);
            }

            @Override
            public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
                return store.save(claim, version, bytes).thenApply((stamp) -> {
                    if (stamp.epoch() == claim.epoch() && stamp.version() == version) {
                        recordPersisted(claim, Long.parseLong(new String(bytes, StandardCharsets.UTF_8)));
                    }
                    return stamp;
                });
            }

            @Override
            public CompletionStage<?> delete(ChildKey key, long epoch) {
                return store.delete(key, epoch);
            }

        };
    }

    private synchronized void recordPersisted(StateClaim claim, long count) {
        if (!this.unreliable) {
            this.persisted.merge(claim.key(), new Persisted(claim.epoch(), count),
                    (before, now) -> (before.count() > now.count()) ? before : now);
        }
    }

    /**
     * Set whether persisted counts may be lost. While a member with incomplete backups is
     * being killed, neither earlier writes nor its last ones count as persisted.
     */
    synchronized void setUnreliable(boolean doubting) {
        this.unreliable = doubting;
        if (doubting) {
            this.persisted.clear();
        }
    }

    public synchronized List<String> violations() {
        return List.copyOf(this.violations);
    }

}
