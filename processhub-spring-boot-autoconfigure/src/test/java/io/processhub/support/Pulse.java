package io.processhub.support;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import org.jspecify.annotations.Nullable;

/** A test child that counts periodically and reports to a {@link SequenceChecker}. */
public final class Pulse implements ChildProcess<@Nullable Object>, Handover<Pulse.Count> {

    private final TestChildTypes workers;

    private final SequenceChecker witness;

    private final Duration interval;

    private long count;

    public Pulse(TestChildTypes workers, SequenceChecker witness, Duration interval) {
        this.workers = workers;
        this.witness = witness;
        this.interval = interval;
    }

    record Count(long value) {
    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws Exception {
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
            this.witness.record(child.key(), child.epoch(), ++this.count);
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
