package io.processhub.internal.core.protocol;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import org.jspecify.annotations.Nullable;

/**
 * A message about an erasure. These messages bypass the coordinator. A request is
 * repeated until it has a response.
 */
public sealed interface ErasureMessage extends Message {

    /** What a worker is requested to do. */
    enum Step {

        /** Hold back the selected messages for a while, and report unfinished work. */
        HOLD,

        RELEASE,

        /**
         * Run the erasure for a member that only calls, and report whether it has ended.
         */
        RUN,

        /** Like {@link #RUN}, but only count. */
        PREVIEW

    }

    /** Requests a step of an erasure. The last components are those of its selector. */
    record ErasureRequest(String replyTo, long request, String erasure, Step step, @Nullable String type,
            @Nullable String id, @Nullable String prefix, @Nullable String group) implements ErasureMessage {

        public ErasureSelector selector() {
            return new ErasureSelector(this.type, this.id, this.prefix, this.group);
        }

    }

    /** The response to any step. It has a result or a failure once a run has ended. */
    record ErasureResponse(long request, List<UnfinishedWork> unfinished, @Nullable ErasureResult result,
            @Nullable String failure, boolean missesMember) implements ErasureMessage {
    }

    /**
     * Work that can still store selected data.
     *
     * @param message the ID of a running message, or an empty text for an activation
     */
    record UnfinishedWork(ChildKey child, String message) {
    }

}
