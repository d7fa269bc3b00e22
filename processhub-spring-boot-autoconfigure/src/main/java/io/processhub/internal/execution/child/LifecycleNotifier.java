package io.processhub.internal.execution.child;

import io.processhub.ChildSpec;
import io.processhub.internal.execution.mailbox.ChildObserver;
import org.jspecify.annotations.Nullable;

/**
 * Reports the start and stop of one incarnation to a {@link ChildObserver}, whose
 * failures do not affect the child. The child's thread reports the start and the end. Any
 * thread may report a stop request, even repeatedly.
 */
final class LifecycleNotifier {

    private final ChildObserver observer;

    private final String hubId;

    private final ChildSpec spec;

    private ChildObserver.@Nullable EndCallback start;

    private ChildObserver.@Nullable EndCallback stop;

    private boolean ended;

    LifecycleNotifier(ChildObserver observer, String hubId, ChildSpec spec) {
        this.observer = observer;
        this.hubId = hubId;
        this.spec = spec;
    }

    void starting() {
        this.start = this.observer.begin(this.hubId, ChildObserver.LifecycleStep.START, this.spec);
    }

    void started(@Nullable Throwable failure) {
        end(this.start, failure);
        // Release the observation, which would retain about 1 KB per running child.
        this.start = null;
    }

    synchronized void stopping() {
        if (this.stop == null && !this.ended) {
            this.stop = this.observer.begin(this.hubId, ChildObserver.LifecycleStep.STOP, this.spec);
        }
    }

    /** End the stop observation, because the child resumes after a failed move. */
    synchronized void resumed() {
        end(this.stop, null);
        this.stop = null;
    }

    synchronized void ended() {
        this.ended = true;
        end(this.stop, null);
    }

    private static void end(ChildObserver.@Nullable EndCallback ending, @Nullable Throwable failure) {
        if (ending != null) {
            ending.end(failure);
        }
    }

}
