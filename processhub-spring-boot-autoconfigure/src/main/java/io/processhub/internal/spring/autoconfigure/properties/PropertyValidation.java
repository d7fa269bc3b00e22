package io.processhub.internal.spring.autoconfigure.properties;

import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Attributes a validation failure to a property, so that Spring Boot's failure report can
 * show the file and line in which the property is set.
 */
public final class PropertyValidation {

    /**
     * The format of the settings records' validation messages: {@code name: value
     * (expected: …)}.
     */
    private static final Pattern MESSAGE = Pattern
        .compile("([a-z][a-z0-9.\\[\\]-]*)(?: of child '.*')?: (.*?) (\\(expected: .*\\))", Pattern.DOTALL);

    /** Placeholder for the value of a required property that is missing. */
    static final String NOT_SET = "not set";

    private PropertyValidation() {
    }

    /**
     * Create an object from properties.
     * @param prefix the prefix of the properties
     * @throws InvalidConfigurationPropertyValueException if a property is invalid
     */
    public static <T extends @Nullable Object> T under(String prefix, Supplier<T> maker) {
        try {
            return maker.get();
        }
        catch (IllegalArgumentException ex) {
            throw invalid(prefix, ex);
        }
    }

    /**
     * Convert a validation failure, taking the property name and value from its message
     * if the message has the standard format.
     */
    public static InvalidConfigurationPropertyValueException invalid(String prefix, IllegalArgumentException ex) {
        Matcher message = MESSAGE.matcher(String.valueOf(ex.getMessage()));
        if (!message.matches()) {
            return new InvalidConfigurationPropertyValueException(prefix, null, ex.getMessage(), ex);
        }
        String value = message.group(2);
        return new InvalidConfigurationPropertyValueException(prefix + "." + message.group(1),
                NOT_SET.equals(value) ? null : value, value + " " + message.group(3), ex);
    }

    public static InvalidConfigurationPropertyValueException invalid(String name, @Nullable Object value,
            String reason) {
        return new InvalidConfigurationPropertyValueException(name, value, reason);
    }

}
