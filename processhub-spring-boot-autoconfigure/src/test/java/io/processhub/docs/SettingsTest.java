package io.processhub.docs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Checks that the properties shown in the documentation exist and have valid values. */
@Tag("project")
@Tag("configuration")
class SettingsTest {

    static List<Named<Snippet>> yaml() {
        return Snippet.all("yaml");
    }

    @ParameterizedTest
    @MethodSource("yaml")
    void documentedPropertiesAreKnownAndBind(Snippet snippet) throws IOException {
        KnownSettings.check(settings(snippet.text()));
    }

    /** Parse YAML into a map of property names to values. */
    static Map<String, Object> settings(String yaml) throws IOException {
        return new YamlPropertySourceLoader()
            .load("document", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
            .stream()
            .flatMap((source) -> List.of(((EnumerablePropertySource<?>) source).getPropertyNames())
                .stream()
                .map((name) -> Map.entry(name, value(source, name))))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, other) -> other, TreeMap::new));
    }

    private static Object value(PropertySource<?> source, String name) {
        Object value = source.getProperty(name);
        return (value != null) ? value : "";
    }

}
