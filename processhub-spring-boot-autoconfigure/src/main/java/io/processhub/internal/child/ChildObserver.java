package io.processhub.internal.child;

import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import org.jspecify.annotations.Nullable;

/**
 * Watches children being started, stopped and called. Called by the threads that do it,
 * which wait for it; what it throws is logged and changes nothing.
 */
public interface ChildObserver {

    /** Watches nothing. */
    ChildObserver NONE = (hubId, step, spec) -> null;

    /** What happens to a child. */
    enum Step {

        /** Its bean is built. */
        START,
        /** It was told to stop, and has not ended. */
        STOP

    }

    /**
     * A step begins on this member; the answer hears when it has ended, perhaps on
     * another thread. Null if nobody wants to know.
     * @param hubId hub that the child belongs to
     */
    @Nullable Ending begin(String hubId, Step step, ChildSpec spec);

    /**
     * A call is made on this member, by the thread that asks. Null if nobody wants to
     * know; then it costs nothing more.
     * @param method what is called
     */
    default @Nullable Sending send(String hubId, ChildKey key, String method) {
        return null;
    }

    /**
     * A call is carried out on this member; the answer hears on the same thread when the
     * child has returned. Null if nobody wants to know.
     * @param method what is called
     * @param context what {@link #send} gave to the call, perhaps on another member
     */
    default @Nullable Ending handle(String hubId, ChildSpec spec, String method, Map<String, String> context) {
        return null;
    }

    /**
     * A call that has been made.
     *
     * @param context travels with the call to whoever carries it out
     * @param ending hears when it was answered, mostly on another thread
     */
    record Sending(Map<String, String> context, Ending ending) {

        public Sending {
            context = Map.copyOf(context);
        }

    }

    /** Hears that something has ended, once. */
    interface Ending {

        /** It has ended, well if {@code failure} is null. */
        void end(@Nullable Throwable failure);

    }

}
