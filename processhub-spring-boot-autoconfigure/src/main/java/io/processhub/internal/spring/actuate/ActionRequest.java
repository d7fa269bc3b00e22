package io.processhub.internal.spring.actuate;

import java.util.EnumMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * An operator action with its parameters, as they were given. The action that reads a
 * parameter validates it.
 *
 * @param hub the ID of the hub
 * @param operation the name of the action
 * @param parameters the parameters that are set
 */
public record ActionRequest(String hub, String operation, Map<ActionParameter, String> parameters) {

    public ActionRequest {
        parameters = Map.copyOf(parameters);
    }

    /** Create a request without parameters. */
    public static ActionRequest of(String hub, String operation) {
        return new ActionRequest(hub, operation, Map.of());
    }

    /** Return a copy with a further parameter, unless its value is {@code null}. */
    public ActionRequest with(ActionParameter parameter, @Nullable String value) {
        if (value == null) {
            return this;
        }
        Map<ActionParameter, String> extended = new EnumMap<>(ActionParameter.class);
        extended.putAll(this.parameters);
        extended.put(parameter, value);
        return new ActionRequest(this.hub, this.operation, extended);
    }

    /** Return the value of a parameter, or {@code null} if it is not set. */
    @Nullable String get(ActionParameter parameter) {
        return this.parameters.get(parameter);
    }

}
