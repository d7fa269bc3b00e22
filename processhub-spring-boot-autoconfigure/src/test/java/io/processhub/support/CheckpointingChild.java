package io.processhub.support;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;

/**
 * A child that checkpoints a counter and exposes the saved and restored values to the
 * test.
 */
@HubProcess("tenant")
public class CheckpointingChild implements ChildProcess<TrackedChild.Args>, Handover<Integer> {

    /** The last count that each child has checkpointed. */
    public static final Map<String, Integer> SAVED = new ConcurrentHashMap<>();

    /** The first count that each child has restored. */
    public static final Map<String, Integer> RESTORED = new ConcurrentHashMap<>();

    private int count;

    private int restored;

    @Override
    public Integer exportState() {
        return this.count;
    }

    @Override
    public void importState(Integer state) {
        this.restored = state;
        this.count = state;
    }

    @Override
    public void run(ChildContext<TrackedChild.Args> child) throws InterruptedException {
        String name = child.args().scope() + "/" + child.key();
        if (this.restored > 0) {
            RESTORED.putIfAbsent(name, this.restored);
        }
        while (child.isActive()) {
            child.checkpoint(++this.count);
            SAVED.put(name, this.count);
            child.sleep(Duration.ofMillis(100));
        }
    }

}
