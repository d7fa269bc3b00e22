package io.processhub.internal.core.loop;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

import io.processhub.ChildKey;

/**
 * The children that need to be checked and, if necessary, started, stopped or moved. Each
 * child is queued at most once. Events only add children to this queue. The action to
 * take is derived from the child's state when its turn comes.
 */
public final class WorkQueue {

    private final SequencedSet<ChildKey> keys = new LinkedHashSet<>();

    public boolean isEmpty() {
        return this.keys.isEmpty();
    }

    public void soon(ChildKey key) {
        this.keys.add(key);
    }

    public void soon(Collection<ChildKey> keys) {
        this.keys.addAll(keys);
    }

    /** Put children at the front of the queue, in the given order. */
    public void first(List<ChildKey> keys) {
        keys.reversed().forEach(this.keys::addFirst);
    }

    public void removeAll(Collection<ChildKey> keys) {
        keys.forEach(this.keys::remove);
    }

    /** Remove and return up to {@code most} children from the front of the queue. */
    public List<ChildKey> take(int most) {
        List<ChildKey> taken = new ArrayList<>();
        while (taken.size() < most && !this.keys.isEmpty()) {
            taken.add(this.keys.removeFirst());
        }
        return taken;
    }

}
