package io.processhub.hub;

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
import io.processhub.runtime.StateClaim;
import io.processhub.runtime.StateStore;
import io.processhub.runtime.StoredState;

/**
 * What the children of type {@link Counter} have done on all members: under which epochs
 * they were active, and up to where their counts are kept. Keeps what must not be: one
 * that is active when a later claim has been.
 */
final class Counts {

    private final Map<ChildKey, Acting> acting = new HashMap<>();

    private final Map<ChildKey, Kept> kept = new HashMap<>();

    /** Weak, as hundreds of members die in an hour. */
    private final Set<Object> dead = Collections.newSetFromMap(new WeakHashMap<>());

    private final List<String> violations = new ArrayList<>();

    /** The latest epoch under which a child was seen active, and when it was first. */
    private record Acting(long epoch, long since) {
    }

    /** The newest count that is in the store, of the child that this call started. */
    private record Kept(long startId, long count) {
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
        Kept before = this.kept.get(claim.key());
        if (before == null || before.startId() != claim.startId() || before.count() < count) {
            this.kept.put(claim.key(), new Kept(claim.startId(), count));
        }
    }

    /** From where a child has to count on, 0 if nothing is kept of it. */
    synchronized long kept(ChildKey key, long startId) {
        Kept newest = this.kept.get(key);
        return (newest != null && newest.startId() == startId) ? newest.count() : 0;
    }

    /** States may have been lost with members that died together. */
    synchronized void forgetKept() {
        this.kept.clear();
    }

    synchronized List<String> violations() {
        return List.copyOf(this.violations);
    }

}
