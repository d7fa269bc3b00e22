package io.processhub.internal.feature.message.limit;

import java.util.HashMap;
import java.util.Map;

/**
 * The due messages of the whole hub by type and lane, as polling has counted them. Each
 * figure is from the last complete pass, or from the current one if that has found more.
 * Thread-safe.
 */
public final class Census {

    /** How many flows are counted separately. */
    public static final int MAX_FLOWS = FairQueue.MAX_LANES;

    private Pass complete = new Pass();

    private Pass sweep = new Pass();

    /** A number of messages, and since when the oldest is due. */
    public record Count(long due, long oldest) {

        public static final Count NONE = new Count(0, Long.MAX_VALUE);

        public Count plus(Count other) {
            return new Count(this.due + other.due, Math.min(this.oldest, other.oldest));
        }

        public long oldestSeconds(long now) {
            return (now - Math.min(now, this.oldest)) / 1000;
        }

        private static Count larger(Count complete, Count partial) {
            return (partial.due > complete.due) ? partial : complete;
        }

    }

    /** The counts of one pass over the due messages. */
    public static final class Pass {

        private final Map<String, Count> types = new HashMap<>();

        private final Map<Flow, Count> flows = new HashMap<>();

        public void add(Flow flow, Count count) {
            this.types.merge(flow.type(), count, Count::plus);
            if (this.flows.size() < MAX_FLOWS || this.flows.containsKey(flow)) {
                this.flows.merge(flow, count, Count::plus);
            }
        }

    }

    public synchronized void addToSweep(Flow flow, Count count) {
        this.sweep.add(flow, count);
    }

    public synchronized void endSweep() {
        publish(this.sweep);
    }

    public synchronized void publish(Pass pass) {
        this.complete = pass;
        this.sweep = new Pass();
    }

    public synchronized Count ofType(String type) {
        return Count.larger(this.complete.types.getOrDefault(type, Count.NONE),
                this.sweep.types.getOrDefault(type, Count.NONE));
    }

    public synchronized Map<Flow, Count> flows() {
        Map<Flow, Count> all = new HashMap<>(this.complete.flows);
        this.sweep.flows.forEach((flow, count) -> all.merge(flow, count, Count::larger));
        return all;
    }

}
