package io.processhub.support;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/**
 * A replicated test child whose active replica counts periodically and reports to a
 * {@link SequenceChecker}.
 */
public final class StandbyPulse implements ChildProcess<@Nullable Object>, Handover<Pulse.Count> {

    private final TestChildTypes workers;

    private final PulseSettings ward;

    private long count;

    StandbyPulse(TestChildTypes workers, PulseSettings ward) {
        this.workers = workers;
        this.ward = ward;
    }

    /**
     * The settings and results that all children of a test share.
     *
     * @param witness the receiver of every number
     * @param counts the latest count of each child
     * @param interval the time between two numbers
     * @param checkpoints whether each number is checkpointed
     */
    public record PulseSettings(SequenceChecker witness, Map<ChildKey, Long> counts, Duration interval,
            boolean checkpoints) {

        public PulseSettings(Duration interval, boolean keeps) {
            this(new SequenceChecker(), new ConcurrentHashMap<>(), interval, keeps);
        }

        /** Return a member's child types, with this class registered as "pulse". */
        public TestChildTypes workers() {
            return new TestChildTypes().withBean("pulse", (workers) -> new StandbyPulse(workers, this));
        }

    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws Exception {
        this.workers.runTracked(child, () -> {
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE) {
                    beat(child);
                }
                child.sleep(this.ward.interval());
            }
        });
    }

    private void beat(ChildContext<@Nullable Object> child) {
        this.ward.witness().record(child.key(), child.epoch(), ++this.count);
        this.ward.counts().put(child.key(), this.count);
        if (this.ward.checkpoints()) {
            child.checkpoint(exportState());
        }
    }

    @Override
    public Pulse.Count exportState() {
        return new Pulse.Count(this.count);
    }

    @Override
    public void importState(Pulse.Count state) {
        this.count = state.value();
    }

}
