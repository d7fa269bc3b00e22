package io.processhub.internal.child;

import io.processhub.ChildSpec;
import org.jspecify.annotations.Nullable;

/**
 * What an observer is told of one incarnation. An observer that fails harms nobody. The
 * thread of the child tells of its start and its end; any thread tells it to stop, even
 * several times.
 */
final class LifecycleNotifier {

    private final ChildObserver observer;

    private final String hubId;

    private final ChildSpec spec;

    private ChildObserver.@Nullable Ending start;

    private ChildObserver.@Nullable Ending stop;

    private boolean ended;

    LifecycleNotifier(ChildObserver observer, String hubId, ChildSpec spec) {
        this.observer = observer;
        this.hubId = hubId;
        this.spec = spec;
    }

    void starting() {
        this.start = begin(ChildObserver.Step.START);
    }

    void started(@Nullable Throwable failure) {
        end(this.start, failure);
        // a kilobyte for each child, for as long as it runs
        this.start = null;
    }

    synchronized void stopping() {
        if (this.stop == null && !this.ended) {
            this.stop = begin(ChildObserver.Step.STOP);
        }
    }

    /** It was told to stop, and goes on after all. */
    synchronized void resumed() {
        end(this.stop, null);
        this.stop = null;
    }

    synchronized void ended() {
        this.ended = true;
        end(this.stop, null);
    }

    private ChildObserver.@Nullable Ending begin(ChildObserver.Step step) {
        return this.observer.begin(this.hubId, step, this.spec);
    }

    private static void end(ChildObserver.@Nullable Ending ending, @Nullable Throwable failure) {
        if (ending != null) {
            ending.end(failure);
        }
    }

}
