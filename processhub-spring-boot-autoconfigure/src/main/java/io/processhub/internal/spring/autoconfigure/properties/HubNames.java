package io.processhub.internal.spring.autoconfigure.properties;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/** Finds the names of the hubs that are configured under {@code processhub.hubs}. */
public final class HubNames {

    /** Property prefix of the named hubs. */
    static final ConfigurationPropertyName HUBS = ConfigurationPropertyName.of("processhub.hubs");

    private static final Pattern VALID = Pattern.compile("[a-z][a-z0-9-]*");

    private HubNames() {
    }

    /**
     * Return the sorted hub names, including those of hubs that are disabled on this
     * member. The list is empty if the application has a single unnamed hub.
     */
    public static List<String> of(Environment environment) {
        Map<String, String> names = new TreeMap<>();
        ConfigurationPropertySources.get(environment).forEach((source) -> {
            if (source instanceof IterableConfigurationPropertySource iterable) {
                iterable.stream()
                    .filter(HUBS::isAncestorOf)
                    .forEach((name) -> names.merge(name.getElement(HUBS.getNumberOfElements(), Form.UNIFORM),
                            name.getElement(HUBS.getNumberOfElements(), Form.ORIGINAL), HubNames::better));
            }
        });
        return List.copyOf(names.values());
    }

    /**
     * Return the longer of two spellings of a hub name, because environment variables
     * omit the dashes.
     */
    private static String better(String one, String other) {
        return (other.length() > one.length()) ? other : one;
    }

    /**
     * Check that a hub name is valid as a bean name and in every kind of property source.
     * @throws RuntimeException an exception that Spring Boot reports with the name
     */
    static void require(String name) {
        if (!VALID.matcher(name).matches()) {
            throw PropertyValidation.invalid(HUBS + "." + name, name,
                    name + " (expected: a hub name of lower-case letters, digits and dashes, starting with a letter)");
        }
    }

}
