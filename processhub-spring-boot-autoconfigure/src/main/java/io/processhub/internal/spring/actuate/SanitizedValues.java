package io.processhub.internal.spring.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.lang.Contract;

/**
 * Sanitizes the values of a child's arguments and metadata. Names are always shown.
 */
public final class SanitizedValues {

    /** Masks all values, or those that the application's functions select. */
    private final Sanitizer sanitizer;

    /** Whether values may be shown. */
    private final boolean show;

    /** Whether the application has such functions. */
    private final boolean selective;

    public SanitizedValues(List<SanitizingFunction> functions, boolean show) {
        this.sanitizer = new Sanitizer(functions);
        this.show = show;
        this.selective = !functions.isEmpty();
    }

    boolean show() {
        return this.show;
    }

    /**
     * Sanitize a text that may describe a child's exception, whose message can quote any
     * of the child's values. The class of the exception is always shown.
     * @param spec the child, or {@code null} if its values are unknown
     */
    @Contract("!null, _ -> !null")
    @Nullable String error(@Nullable String error, @Nullable ChildSpec spec) {
        if (error == null) {
            return null;
        }
        return (!this.show || this.selective && masksAny(spec))
                ? FailureText.mask(error, SanitizableData.SANITIZED_VALUE) : FailureText.mask(error,
                        String.valueOf(shown("error", error.substring(FailureText.mask(error, "").length()))));
    }

    /** An entity's values are its state, which is not at hand. */
    private boolean masksAny(@Nullable ChildSpec spec) {
        return spec == null || EntityKeys.isEntity(spec.key()) || !metadata(spec.metadata()).equals(spec.metadata())
                || !Objects.equals(args(spec.args()), new SanitizedValues(List.of(), true).args(spec.args()));
    }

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
