package io.processhub.internal.spring.actuate;

import java.util.Objects;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.SanitizableData;

/**
 * A stored state or the arguments of a message, as a user may see them. The value is
 * text, so that no client rounds its numbers.
 *
 * @param text the indented JSON, if the status is {@code SHOWN}
 * @param restricted whether the user may not see all of it, and therefore nothing that is
 * derived from it
 */
record SanitizedJson(StateView.Status status, @Nullable String text, boolean restricted) {

    private static final int MAX_BYTES = 256 * 1024;

    private static final JsonMapper JSON = JsonMapper.builder()
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .build();

    /** Sanitize a value, whose keys begin with the given name. */
    static SanitizedJson of(String name, byte @Nullable [] stored, SanitizedValues values) {
        if (stored == null || !values.show()) {
            return new SanitizedJson((stored == null) ? StateView.Status.NONE : StateView.Status.HIDDEN, null,
                    !values.show());
        }
        try {
            Object parsed = JSON.readValue(stored, Object.class);
            Object shown = values.shown(name, parsed);
            boolean masked = !Objects.equals(parsed, shown);
            return (stored.length > MAX_BYTES) ? new SanitizedJson(StateView.Status.TOO_LARGE, null, masked)
                    : new SanitizedJson(StateView.Status.SHOWN,
                            JSON.writerWithDefaultPrettyPrinter().writeValueAsString(shown), masked);
        }
        catch (JacksonException _) {
            // Sanitizing functions cannot be applied to a custom serializer's bytes.
            return new SanitizedJson(StateView.Status.NOT_JSON, null, false);
        }
    }

    /** Sanitize an error text, which may quote any part of this value. */
    @Nullable String error(@Nullable String error, SanitizedValues values) {
        if (error == null) {
            return null;
        }
        return this.restricted ? SanitizableData.SANITIZED_VALUE : String.valueOf(values.shown("error", error));
    }

}
