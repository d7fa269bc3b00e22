package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;
import java.util.function.BiPredicate;

import io.processhub.internal.support.json.SharedValues;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/** The arguments of a call, either as immutable values or as JSON. */
public sealed interface IncomingArguments {

    /** The approximate size of a call without arguments. */
    int CALL_OVERHEAD = 256;

    /** Return the arguments as a JSON array. */
    String text();

    /** Estimate how many bytes a call with these arguments occupies while it waits. */
    default long size() {
        long size = CALL_OVERHEAD;
        switch (this) {
            case Serialized written -> size += written.text().length();
            case Shared shared -> {
                for (Object value : shared.live()) {
                    size += SharedValues.sizeOf(value);
                }
            }
        }
        return size;
    }

    /** Return the JSON codec for the arguments and the reply. */
    ValueJson json();

    /**
     * Return the argument values. Each is either immutable or a copy that the caller
     * cannot access.
     * @throws tools.jackson.core.JacksonException if an argument does not match its type
     */
    @Nullable Object[] values(Type[] types);

    /**
     * Capture the arguments of a call that is made in this JVM. Immutable arguments of a
     * local call are passed by reference. All others are serialized immediately, so that
     * the child sees them as they were when the call was made.
     * @param declared the parameter types, as the caller declares them
     * @param near whether the child also runs in this JVM
     * @throws tools.jackson.core.JacksonException if the arguments cannot be serialized
     * or are too large
     */
    static IncomingArguments of(@Nullable Object[] values, Type[] declared, ValueJson json, boolean near) {
        return (near && json.areShared(values)) ? new Shared(values, declared, json)
                : new Serialized(json.sendable(json.writeAll(values, declared)), json);
    }

    /**
     * Serialize a child's state as arguments. The message size limit does not apply,
     * because state has its own limit.
     */
    static IncomingArguments ofState(@Nullable Object[] values, Type[] declared, ValueJson json) {
        return new Serialized(json.writeAll(values, declared), json);
    }

    /** Immutable arguments that are passed by reference. */
    record Shared(@Nullable Object[] live, Type[] declared, ValueJson json) implements IncomingArguments {

        @Override
        public String text() {
            return this.json.writeAll(this.live, this.declared);
        }

        @Override
        public @Nullable Object[] values(Type[] types) {
            return fit(types) ? this.live : this.json.readAll(text(), types, null);
        }

        private boolean fit(Type[] types) {
            if (types.length != this.live.length) {
                return false;
            }
            for (int i = 0; i < types.length; i++) {
                if (!SharedValues.isReadAs(types[i], this.live[i])) {
                    return false;
                }
            }
            return true;
        }

    }

    /**
     * Arguments that are serialized as JSON.
     *
     * @param waits decides whether a field that this release does not know makes them
     * unreadable, or {@code null} if none does
     */
    record Serialized(String text, ValueJson json,
            @Nullable BiPredicate<Class<?>, String> waits) implements IncomingArguments {

        public Serialized(String text, ValueJson json) {
            this(text, json, null);
        }

        @Override
        public @Nullable Object[] values(Type[] types) {
            return this.json.readAll(this.text, types, this.waits);
        }

    }

}
