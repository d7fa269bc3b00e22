package io.processhub.internal.spring.autoconfigure.properties;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;

/**
 * Detects map keys, such as label and hub names, that binding would alter. Unless a key
 * is in brackets, Spring Boot removes every character other than ASCII letters, digits
 * and dashes. It also treats keys that differ only in case and dashes as equal.
 */
final class MapKeyValidator {

    private static final Set<String> HUB_PROPERTY_ELEMENTS = Stream
        .concat(Stream.of("hubs"),
                Arrays.stream(ProcessHubProperties.class.getRecordComponents())
                    .map((component) -> component.getName().toLowerCase(Locale.ROOT)))
        .collect(Collectors.toUnmodifiableSet());

    /**
     * Matches a name element from which Spring Boot would remove a character, because the
     * element is not in brackets.
     */
    private static final Pattern LOSSY = Pattern.compile("(?:^|[.\\]])([^.\\[\\]]*[^\\p{Alnum}._\\[\\]-][^.\\[\\]]*)");

    private static final Pattern IN_BRACKETS = Pattern.compile("\\[[^\\]]*]");

    private static final Pattern BOOLEAN_KEY = Pattern.compile(".*\\[(true|false)].*");

    private final EnumerablePropertySource<?> source;

    /** Original spellings, keyed by Spring Boot's canonical property name. */
    private final Map<ConfigurationPropertyName, String> spellings = new HashMap<>();

    private final Map<ConfigurationPropertyName, String> hubs = new HashMap<>();

    private MapKeyValidator(EnumerablePropertySource<?> source) {
        this.source = source;
    }

    /**
     * Validate the names of all hub properties.
     * @throws RuntimeException an exception that Spring Boot reports with the property,
     * value, file and line
     */
    static void validate(Environment environment) {
        ConfigurationPropertySources.get(environment).forEach((source) -> {
            if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> listed) {
                MapKeyValidator keys = new MapKeyValidator(listed);
                Arrays.stream(listed.getPropertyNames()).forEach(keys::require);
            }
        });
    }

    private void require(String typed) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(typed, '.');
        if (!HubScopedPropertySource.FLAT.isAncestorOf(name)
                || !HUB_PROPERTY_ELEMENTS.contains(name.getElement(1, Form.UNIFORM))) {
            return;
        }
        Matcher lossy = LOSSY.matcher(IN_BRACKETS.matcher(typed).replaceAll("[]"));
        if (lossy.find()) {
            throw invalidKey(typed, "Spring Boot removes characters from '" + lossy.group(1)
                    + "'. Put the name in brackets: \"[" + lossy.group(1) + "]\"");
        }
        Matcher truth = BOOLEAN_KEY.matcher(typed);
        if (truth.matches()) {
            throw invalidKey(typed,
                    "YAML parses the name as " + truth.group(1) + ". Put the name in quotes, for example \"NO\".");
        }
        try {
            StringValueValidator.requireEncoding(typed);
        }
        catch (IllegalArgumentException ex) {
            throw invalidKey(typed, String.valueOf(ex.getMessage()));
        }
        int hub = HubNames.HUBS.getNumberOfElements();
        if (HubNames.HUBS.isAncestorOf(name) && !name.isNumericIndex(hub)) {
            requireOneSpelling(this.hubs, typed, name.chop(hub + 1), name.getElement(hub, Form.ORIGINAL));
        }
        requireOneSpelling(this.spellings, typed, name, typed);
    }

    private void requireOneSpelling(Map<ConfigurationPropertyName, String> known, String typed,
            ConfigurationPropertyName name, String spelling) {
        String other = known.putIfAbsent(name, spelling);
        if (other != null && !other.equals(spelling)) {
            throw invalidKey(typed, "'" + other + "' and '" + spelling
                    + "' are the same name to Spring Boot, which ignores case and dashes. Rename one of them, or use the same spelling for both.");
        }
    }

    private RuntimeException invalidKey(String typed, String reason) {
        return PropertyValidation.invalid(typed, Objects.toString(this.source.getProperty(typed), ""), reason);
    }

}
