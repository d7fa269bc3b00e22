package io.processhub.internal.core.loop;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.processhub.internal.support.size.Size;

/**
 * Spreads passes over all children across iterations of the event loop, so that they do
 * not delay the lease.
 */
public final class Sweeps {

    /** Visiting a child is about this many times cheaper than reconciling it. */
    private static final Size VISITS_PER_RECONCILIATION = Size.of("Sweeps.VISITS_PER_RECONCILIATION", 20);

    private static final Size FIRST_VISITS = Size.of("Sweeps.FIRST_VISITS", 1000);

    private final Map<String, Sweep<?>> running = new LinkedHashMap<>();

    private record Sweep<T>(Iterator<T> items, Consumer<T> visitor, Runnable end) {
    }

    /**
     * Begin a pass, replacing an unfinished one with the same name. A short pass ends
     * before this method returns.
     * @param items must tolerate changes between iterations
     */
    public <T> void begin(String name, Iterator<T> items, Consumer<T> visitor, Runnable end) {
        advance(name, new Sweep<>(items, visitor, end), FIRST_VISITS.get());
    }

    /**
     * Continue each pass with about the effort of reconciling the given number of
     * children.
     */
    public void advance(int limit) {
        if (!isEmpty()) {
            new LinkedHashMap<>(this.running)
                .forEach((name, sweep) -> advance(name, sweep, limit * VISITS_PER_RECONCILIATION.get()));
        }
    }

    private <T> void advance(String name, Sweep<T> sweep, int visits) {
        this.running.remove(name);
        for (int i = 0; i < visits && sweep.items().hasNext(); i++) {
            sweep.visitor().accept(sweep.items().next());
        }
        if (sweep.items().hasNext()) {
            this.running.put(name, sweep);
        }
        else {
            sweep.end().run();
        }
    }

    /**
     * Return whether a pass is unfinished. A periodic pass must not replace it, or none
     * would ever finish on a slow member.
     */
    public boolean isRunning(String name) {
        return this.running.containsKey(name);
    }

    public boolean isEmpty() {
        return this.running.isEmpty();
    }

}
