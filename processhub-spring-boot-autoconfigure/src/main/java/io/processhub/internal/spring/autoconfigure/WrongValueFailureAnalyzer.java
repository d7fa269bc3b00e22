package io.processhub.internal.spring.autoconfigure;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.origin.Origin;
import org.springframework.core.annotation.Order;

/**
 * Explains why a {@code processhub} property value cannot be bound, and suggests a
 * correction. Runs before Spring Boot's analyzer, which would report only the exceptions.
 */
@Order(0)
final class WrongValueFailureAnalyzer extends AbstractFailureAnalyzer<BindException> {

    private static final String PREFIX = "processhub.";

    /** The suffix of the property whose value must not be logged. */
    private static final String SECRET = ".secret";

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BindException cause) {
        ConfigurationProperty property = cause.getProperty();
        if (property == null || !property.getName().toString().startsWith(PREFIX)) {
            return null;
        }
        if (cause.getCause() instanceof InvalidConfigurationPropertyValueException misread) {
            return analysis(property, String.valueOf(misread.getReason()), cause);
        }
        Class<?> type = cause.getTarget().getType().resolve(Object.class);
        return type.isEnum() ? analysis(property, unknown(property, choices(type)), cause) : null;
    }

    private static List<String> choices(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
            .map((constant) -> ((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();
    }

    private static String unknown(ConfigurationProperty property, List<String> choices) {
        return "there is no such value (expected: " + String.join(", ", choices) + ")"
                + Suggestion.didYouMean(String.valueOf(property.getValue()), choices);
    }

    private static FailureAnalysis analysis(ConfigurationProperty property, String reason, BindException cause) {
        String name = property.getName().toString();
        Origin origin = property.getOrigin();
        String description = "Invalid value '" + (name.endsWith(SECRET) ? "******" : property.getValue())
                + "' for configuration property '" + name + "'"
                + ((origin != null) ? " (originating from '" + origin + "')" : "") + ": " + reason;
        return new FailureAnalysis(description, "Set the property to a valid value.", cause);
    }

}
