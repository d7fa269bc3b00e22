package io.processhub.internal.support.json;

import java.util.Map;
import java.util.Set;

/** Thrown if a state has unknown fields that a write cannot keep. */
public final class UnknownFieldsException extends IllegalStateException {

    private final Set<String> fields;

    UnknownFieldsException(String reason, Map<Class<?>, Set<String>> fields) {
        super(reason);
        this.fields = Set.copyOf(DiscardedFields.namesOf(fields));
    }

    /** Return the fields that are in the way, as {@link DiscardedFields} names them. */
    public Set<String> fields() {
        return this.fields;
    }

}
