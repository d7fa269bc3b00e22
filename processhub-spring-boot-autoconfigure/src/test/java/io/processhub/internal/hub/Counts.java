package io.processhub.internal.hub;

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
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.StateStore;
import io.processhub.runtime.StoredState;

/**
 * What the children of type {@link Counter} have done on all members: under which epochs
 * they were active, and up to where their counts are kept. Keeps what must not be: one
 * that is active when a later claim has been, and one that counts on from less than was
 * kept. No id may be given to two children.
 */
final class Counts {

    private final Map<ChildKey, Acting> acting = new HashMap<>();

    private final Map<ChildKey, Kept> kept = new HashMap<>();

    /** Weak, as hundreds of members die in an hour. */
    private final Set<Object> dead = Collections.newSetFromMap(new WeakHashMap<>());

    private final List<String> violations = new ArrayList<>();

    private int comparisons;

    private boolean doubting;

    /** The latest epoch under which a child was seen active, and when it was first. */
    private record Acting(long epoch, long since) {
    }

    /** The newest count that is in the store, and under which epoch it got there. */
    private record Kept(long epoch, long count) {
    }

    /**
     * Asks a child whether it may act, as it does before everything that must not happen
     * twice. Replicas that stand by may go on, but not act.
     * @param place where it runs
     */
    boolean mayGoOn(Object place, ChildContext<?> child) {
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
     * A child is about to count on. What it has lost shows only now: each call makes up
     * for some of it.
     */
    synchronized void countsOn(Object place, ChildContext<?> child, long count) {
        Kept newest = this.kept.get(child.key());
        if (newest == null || newest.epoch() > child.epoch() || this.dead.contains(place)) {
            return;
        }
        this.comparisons += (newest.epoch() < child.epoch()) ? 1 : 0;
        if (count < newest.count()) {
            this.violations.add(child.key() + " counts on from " + count + " on " + child.member() + " under epoch "
                    + child.epoch() + ", though " + newest.count() + " was kept under epoch " + newest.epoch());
        }
    }

    /** How often a count was compared with one that was kept under an earlier epoch. */
    synchronized int comparisons() {
        return this.comparisons;
    }

    /** What runs there acts no more, as if its process had been killed. */
    synchronized void kill(Object place) {
        this.dead.add(place);
    }

    /** Remembers what a store has taken. */
    StateStore watched(StateStore store) {
        return new StateStore() {

            @Override
            public CompletionStage<StoredState> open(StateClaim claim) {
                return store.open(claim);
            }

            @Override
            public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
                return store.save(claim, version, bytes).thenApply((stamp) -> {
                    if (stamp.epoch() == claim.epoch() && stamp.version() == version) {
                        keep(claim, Long.parseLong(new String(bytes, StandardCharsets.UTF_8)));
                    }
                    return stamp;
                });
            }

            @Override
            public CompletionStage<?> forget(ChildKey key, long epoch) {
                return store.forget(key, epoch);
            }

        };
    }

    private synchronized void keep(StateClaim claim, long count) {
        if (!this.doubting) {
            this.kept.merge(claim.key(), new Kept(claim.epoch(), count),
                    (before, now) -> (before.count() > now.count()) ? before : now);
        }
    }

    /**
     * While a member dies whose states have no backups yet, nothing counts as kept: not
     * what was, nor what it takes in its last moment.
     */
    synchronized void doubt(boolean doubting) {
        this.doubting = doubting;
        if (doubting) {
            this.kept.clear();
        }
    }

    synchronized List<String> violations() {
        return List.copyOf(this.violations);
    }

}
