package io.processhub.internal.protocol;

import java.util.Map;
import java.util.function.Function;

/**
 * Settings that have to be the same on all members, as this one tells them to the others.
 *
 * @param values by the names of their properties
 * @param reader makes the strategies that another member's values name; throws an
 * {@link IllegalArgumentException} or the like if this member does not have them
 */
public record SharedSettings(Map<String, String> values, Function<Map<String, String>, OwnerStrategies> reader) {

    /** Of a member that says nothing of its settings. */
    public static final SharedSettings NONE = new SharedSettings(Map.of(), (values) -> {
        throw new IllegalArgumentException("settings: " + values + " (expected: none)");
    });

    public SharedSettings {
        values = Map.copyOf(values);
    }

}
