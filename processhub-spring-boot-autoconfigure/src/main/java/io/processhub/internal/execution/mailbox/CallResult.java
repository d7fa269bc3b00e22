package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;

import io.processhub.ChildCallException.Reason;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** The outcome of a call to a child. */
public sealed interface CallResult {

    /** Return the result of a method, which is serialized unless it is immutable. */
    static CallResult of(@Nullable Object value, Type declared, ValueJson json) {
        return json.areShared(value) ? new Shared(value) : written(value, json.replyType(value, declared), json);
    }

    /**
     * Serialize a reply as JSON.
     * @param declared the reply type that the child declares
     * @return the serialized reply, or a failure if it is not serializable or is too
     * large
     */
    static CallResult written(@Nullable Object value, Type declared, ValueJson json) {
        try {
            return new Serialized(json.sendable(json.writeReply(value, declared)));
        }
        catch (JacksonException ex) {
            return Failed.of(Reason.NOT_SERIALIZABLE, "the reply cannot be sent as JSON: " + ex.getOriginalMessage());
        }
        catch (Error ex) {
            // Jackson wraps only the exceptions of a getter.
            return Failed.of(Reason.NOT_SERIALIZABLE, "the reply cannot be sent as JSON: " + FailureText.of(ex));
        }
    }

    /** An immutable reply that is passed to the caller by reference. */
    record Shared(@Nullable Object value) implements CallResult {
    }

    /** A reply that is serialized as JSON. */
    record Serialized(String json) implements CallResult {
    }

    /** A call that failed without a reply. */
    record Failed(CallMessage.Failure failure) implements CallResult {

        public static Failed notExecuted(Reason reason, String text) {
            return new Failed(new CallMessage.Failure(reason, text, null, null, true, false));
        }

        public static Failed of(Reason reason, String text) {
            return new Failed(new CallMessage.Failure(reason, text, null));
        }

    }

}
