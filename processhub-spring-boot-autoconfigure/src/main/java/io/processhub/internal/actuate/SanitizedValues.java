package io.processhub.internal.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.Json;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;

/**
 * Sanitizes the values of a child's arguments and metadata. Names are always shown.
 *
 * @param sanitizer masks all values, or those that the application's functions select
 * @param show whether values may be shown
 */
public record SanitizedValues(Sanitizer sanitizer, boolean show) {

    Map<String, Object> metadata(Map<String, String> metadata) {
        Map<String, Object> shown = new LinkedHashMap<>();
        metadata.forEach((name, value) -> shown.put(name, String.valueOf(shown("metadata." + name, value))));
        return shown;
    }

    /**
     * Return the sanitized arguments in their JSON structure, or {@code null} if there
     * are none.
     */
    @Nullable Object args(@Nullable Object args) {
        return (args instanceof Json json) ? shown("args", JsonMapper.shared().readValue(json.text(), Object.class))
                : shown("args", args);
    }

    /** Return the sanitized form of a value that has been parsed from JSON. */
    @Nullable Object shown(String name, @Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> shown = new LinkedHashMap<>();
                map.forEach((key, part) -> shown.put(String.valueOf(key), shown(name + "." + key, part)));
                yield shown;
            }
            case List<?> list -> list.stream().map((part) -> shown(name, part)).toList();
            default -> this.sanitizer.sanitize(new SanitizableData(null, name, value), this.show);
        };
    }

}
