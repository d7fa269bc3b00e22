package io.processhub.internal.execution.mailbox;

import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import org.jspecify.annotations.Nullable;

/**
 * Observes starts, stops and calls of children. Methods are invoked synchronously on the
 * thread that performs the operation. Exceptions are logged and otherwise ignored.
 */
public interface ChildObserver {

    /** An observer that does nothing. */
    ChildObserver NONE = (hubId, step, spec) -> null;

    /** A step in the lifecycle of a child. */
    enum LifecycleStep {

        /** The creation of the child's bean. */
        START,
        /** The period from the stop request until the child has ended. */
        STOP

    }

    /**
     * Called when a lifecycle step begins on this member.
     * @return a callback for the end of the step, which may be invoked on another thread,
     * or {@code null} if the step is not observed
     */
    @Nullable EndCallback begin(String hubId, LifecycleStep step, ChildSpec spec);

    /**
     * Called on the calling thread when this member makes a call.
     * @param method the name of the called method
     * @return the entries to propagate and a callback for the end of the call, or {@code
     * null} if the call is not observed, which avoids any further overhead
     */
    default @Nullable ObservedCall send(String hubId, ChildKey key, String method) {
        return null;
    }

    /**
     * Called when this member starts to execute a call.
     * @param method the name of the called method
     * @param context the entries that {@link #send} attached, possibly on another member
     * @return a callback that is invoked on the same thread when the method has returned,
     * or {@code null} if the call is not observed
     */
    default @Nullable EndCallback handle(String hubId, ChildSpec spec, String method, Map<String, String> context) {
        return null;
    }

    /**
     * An observed outgoing call.
     *
     * @param context entries to propagate to the member that executes the call
     * @param ending invoked when the call completes, usually on another thread
     */
    record ObservedCall(Map<String, String> context, EndCallback ending) {

        public ObservedCall {
            context = Map.copyOf(context);
        }

    }

    /** Callback that is invoked once when an observed operation ends. */
    interface EndCallback {

        /**
         * Report the end of the operation.
         * @param failure the exception, or {@code null} if the operation succeeded
         */
        void end(@Nullable Throwable failure);

    }

}
