package io.processhub.internal.child;

import java.lang.reflect.Type;

import io.processhub.ChildCallException.Reason;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.CallMessage;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** What became of a call. */
public sealed interface CallResult {

    /**
     * A reply as JSON, or that it cannot be, or is too large.
     * @param declared what the child says that it replies
     * @param json how it travels
     */
    static CallResult written(@Nullable Object value, Type declared, ValueJson json) {
        try {
            return new Written(json.sendable(json.write(value, declared)));
        }
        catch (JacksonException ex) {
            return Failed.of(Reason.NOT_SERIALIZABLE, "its reply cannot travel as JSON: " + ex.getOriginalMessage());
        }
    }

    /** The child's reply, which caller and child may share. */
    record Shared(@Nullable Object value) implements CallResult {
    }

    /** The child's reply as JSON. */
    record Written(String json) implements CallResult {
    }

    /** There is no reply. */
    record Failed(CallMessage.Failure failure) implements CallResult {

        public static Failed of(Reason reason, String text) {
            return new Failed(new CallMessage.Failure(reason, text, null));
        }

    }

}
