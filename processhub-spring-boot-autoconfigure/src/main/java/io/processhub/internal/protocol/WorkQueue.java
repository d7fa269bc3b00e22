package io.processhub.internal.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

import io.processhub.ChildKey;

/**
 * Children to look at again, each once. Events only put children here; what is to be done
 * follows from what is found.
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

    /** Before all others, in this order. */
    public void first(List<ChildKey> keys) {
        keys.reversed().forEach(this.keys::addFirst);
    }

    public void forget(Collection<ChildKey> keys) {
        keys.forEach(this.keys::remove);
    }

    /** Takes out the first ones. */
    public List<ChildKey> take(int most) {
        List<ChildKey> taken = new ArrayList<>();
        while (taken.size() < most && !this.keys.isEmpty()) {
            taken.add(this.keys.removeFirst());
        }
        return taken;
    }

}
