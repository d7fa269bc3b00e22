package io.processhub.internal.child;

import java.lang.reflect.Type;

import io.processhub.internal.json.SharedValues;
import io.processhub.internal.json.ValueJson;
import org.jspecify.annotations.Nullable;

/** Arguments of a call: values that may be shared, or JSON. */
public sealed interface IncomingArguments {

    /** The approximate size of a call without arguments. */
    int CALL_OVERHEAD = 256;

    /** As a JSON array. */
    String text();

    /** Estimate how many bytes a call with these arguments occupies while it waits. */
    default long size() {
        long size = CALL_OVERHEAD;
        switch (this) {
            case Written written -> size += written.text().length();
            case Shared shared -> {
                for (Object value : shared.live()) {
                    size += SharedValues.sizeOf(value);
                }
            }
        }
        return size;
    }

    /** How they, and what is replied to them, travel. */
    ValueJson json();

    /**
     * As values that belong to the callee, or are shared.
     * @throws tools.jackson.core.JacksonException if one does not fit its type
     */
    @Nullable Object[] values(Type[] types);

    /**
     * Arguments of a call from this JVM: shared if nobody can change them, else copied at
     * once, so that the child sees them as they were when the call was made.
     * @param declared types of the parameters, as the caller knows them
     * @param near whether the child runs in this JVM, too
     * @throws tools.jackson.core.JacksonException if one cannot be JSON, or they are too
     * large
     */
    static IncomingArguments of(@Nullable Object[] values, Type[] declared, ValueJson json, boolean near) {
        return (near && json.areShared(values)) ? new Shared(values, declared, json)
                : new Written(json.sendable(json.writeAll(values, declared)), json);
    }

    /** The state of a child, which has a limit of its own. */
    static IncomingArguments ofState(@Nullable Object[] values, Type[] declared, ValueJson json) {
        return new Written(json.writeAll(values, declared), json);
    }

    /** Arguments that caller and child may share. */
    record Shared(@Nullable Object[] live, Type[] declared, ValueJson json) implements IncomingArguments {

        @Override
        public String text() {
            return this.json.writeAll(this.live, this.declared);
        }

        @Override
        public @Nullable Object[] values(Type[] types) {
            return fit(types) ? this.live : this.json.readAll(text(), types);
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

    /** Arguments from JSON. */
    record Written(String text, ValueJson json) implements IncomingArguments {

        @Override
        public @Nullable Object[] values(Type[] types) {
            return this.json.readAll(this.text, types);
        }

    }

}
