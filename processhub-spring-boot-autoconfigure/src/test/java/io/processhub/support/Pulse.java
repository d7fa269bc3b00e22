package io.processhub.support;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/** A test child that counts periodically and reports to a {@link SequenceChecker}. */
public final class Pulse implements ChildProcess<@Nullable Object>, Handover<Pulse.Count> {

    private final TestChildTypes workers;

    private final SequenceChecker witness;

    private final Duration interval;

    private final Mode mode;

    private long count;

    public Pulse(TestChildTypes workers, SequenceChecker witness, Duration interval, Mode mode) {
        this.workers = workers;
        this.witness = witness;
        this.interval = interval;
        this.mode = mode;
    }

    public enum Mode {

        /** The child has one instance, which also reports when it starts and stops. */
        SINGLE,

        /** Only the active replica counts. */
        REPLICATED,

        /** Only the active replica counts, and it checkpoints every number. */
        REPLICATED_WITH_CHECKPOINTS

    }

    record Count(long value) {
    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws Exception {
        if (this.mode != Mode.SINGLE) {
            this.workers.runTracked(child, () -> beat(child));
            return;
        }
        this.witness.begins(child.key());
        try {
            this.workers.runTracked(child, () -> beat(child));
        }
        finally {
            this.witness.ends(child.key());
        }
    }

    private void beat(ChildContext<@Nullable Object> child) throws InterruptedException {
        while (child.isActive()) {
            if (this.mode == Mode.SINGLE || child.role() == Role.ACTIVE) {
                this.witness.record(child.key(), child.epoch(), ++this.count);
                if (this.mode == Mode.REPLICATED_WITH_CHECKPOINTS) {
                    child.checkpoint(exportState());
                }
            }
            child.sleep(this.interval);
        }
    }

    @Override
    public Count exportState() {
        return new Count(this.count);
    }

    @Override
    public void importState(Count state) {
        this.count = state.value();
    }

}
