package io.processhub.internal.spring.autoconfigure.properties;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.io.Resource;

/**
 * Detects scalars that YAML implicitly converts to a number or boolean: {@code NO}
 * becomes false, {@code 007} becomes 7, {@code 12:30} becomes 750, and {@code 1.10}
 * becomes 1.1. To find out what the user wrote, this class reads the file again.
 */
final class YamlScalar {

    private static final Pattern PLAIN = Pattern.compile("[^\\s,\\]}#&!*]+");

    /** Matches octal and base 60 numbers. */
    private static final Pattern ODD_NUMBER = Pattern.compile("0\\d+|[\\d:]+:\\d+");

    private static final Pattern YAML = Pattern.compile(".*\\.ya?ml", Pattern.CASE_INSENSITIVE);

    private YamlScalar() {
    }

    /**
     * Check that YAML did not change the value.
     * @throws IllegalArgumentException if it did
     */
    static void requireAsTyped(ConfigurationProperty property) {
        Object value = property.getValue();
        String typed = (value instanceof Number || value instanceof Boolean) ? typed(property.getOrigin()) : null;
        if (typed != null && !typed.equalsIgnoreCase(value.toString())) {
            throw new IllegalArgumentException(
                    "YAML parses " + typed + " as " + value + ". Put the value in quotes: \"" + typed + "\"");
        }
    }

    /**
     * Check that YAML parsed a number as decimal. For example, it parses {@code 05701} as
     * 3009.
     * @throws IllegalArgumentException if it did not
     */
    static void requireDecimal(ConfigurationProperty property) {
        String typed = (property.getValue() instanceof Number) ? typed(property.getOrigin()) : null;
        if (typed != null && ODD_NUMBER.matcher(typed).matches()) {
            throw new IllegalArgumentException("YAML parses " + typed + " as " + property.getValue()
                    + ". Write the number without leading zeros or colons.");
        }
    }

    /** Return whether the property comes from a YAML file. */
    static boolean isSourceOf(ConfigurationProperty property) {
        TextResourceOrigin file = file(property.getOrigin());
        Resource resource = (file != null) ? file.getResource() : null;
        return resource != null && YAML.matcher(String.valueOf(resource.getFilename())).matches();
    }

    private static @Nullable TextResourceOrigin file(@Nullable Origin origin) {
        Origin place = (origin instanceof PropertySourceOrigin wrapped) ? wrapped.getOrigin() : origin;
        return (place instanceof TextResourceOrigin file) ? file : null;
    }

    private static @Nullable String typed(@Nullable Origin origin) {
        TextResourceOrigin text = file(origin);
        if (text == null) {
            return null;
        }
        Resource resource = text.getResource();
        TextResourceOrigin.Location location = text.getLocation();
        if (resource == null || location == null) {
            return null;
        }
        try {
            List<String> lines = resource.getContentAsString(StandardCharsets.UTF_8).lines().toList();
            return (location.getLine() < lines.size()) ? scalar(lines.get(location.getLine()), location.getColumn())
                    : null;
        }
        catch (IOException ex) {
            return null;
        }
    }

    /**
     * Return the plain scalar at a position, or {@code null} for anything else, such as
     * an anchor.
     */
    private static @Nullable String scalar(String line, int column) {
        if (column >= line.codePointCount(0, line.length())) {
            return null;
        }
        Matcher scalar = PLAIN.matcher(line).region(line.offsetByCodePoints(0, column), line.length());
        return scalar.lookingAt() ? scalar.group() : null;
    }

}
