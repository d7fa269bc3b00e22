package io.processhub.docs;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Generates {@code docs/reference/properties.md} from the configuration metadata. As with
 * source formatting, a local build rewrites the file, and a build with {@code CI} set
 * requires it to be up to date.
 */
@Tag("project")
@Tag("configuration")
class PropertiesTest {

    private static final Path PAGE = Snippet.ROOT.resolve("docs/reference/properties.md");

    /** Sorts the {@code processhub} groups first. */
    private static final Comparator<String> ORDER = Comparator.comparing((String group) -> !group.startsWith("process"))
        .thenComparing(Comparator.naturalOrder());

    private static final String HEAD = """
            # All properties

            This page lists every configuration property. [Configuration](configuration.md) explains how they work together.

            `PropertiesTest` generates this page from the configuration metadata, which IDEs also display. To change a description,
            edit the Javadoc of the property or `additional-spring-configuration-metadata.json`, not this page.
            """;

    @Test
    void pageMatchesMetadata() throws IOException {
        String page = page();
        if (System.getenv("CI") == null) {
            Files.writeString(PAGE, page);
        }
        assertThat(Snippet.read(PAGE))
            .as("docs/reference/properties.md: run PropertiesTest locally and commit the result")
            .isEqualTo(page);
    }

    private static String page() throws IOException {
        JsonNode metadata;
        try (InputStream stream = ProcessHubProperties.class
            .getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            metadata = JsonMapper.shared().readTree(Objects.requireNonNull(stream));
        }
        Map<String, List<JsonNode>> groups = metadata.path("properties")
            .valueStream()
            .collect(Collectors.groupingBy((property) -> group(name(property)), () -> new TreeMap<>(ORDER),
                    Collectors.toList()));
        Map<String, String> choices = metadata.path("hints")
            .valueStream()
            .collect(Collectors.toMap(PropertiesTest::name, PropertiesTest::choices, (one, other) -> one));
        return HEAD + groups.entrySet()
            .stream()
            .map((group) -> "\n## " + group.getKey() + "\n\n| Property | Default | Description |\n|---|---|---|\n"
                    + group.getValue()
                        .stream()
                        .map((property) -> row(property, choices.getOrDefault(name(property), "")))
                        .sorted()
                        .collect(Collectors.joining()))
            .collect(Collectors.joining());
    }

    /**
     * Return the section for a property: the first two name elements for nested {@code
     * processhub} properties, otherwise the first.
     */
    private static String group(String name) {
        String[] elements = name.split("\\.");
        return (elements.length > 2 && elements[0].equals("processhub")) ? elements[0] + '.' + elements[1]
                : elements[0];
    }

    private static String row(JsonNode property, String choices) {
        JsonNode value = property.path("defaultValue");
        String text = value.isArray() ? value.valueStream().map(JsonNode::asString).collect(Collectors.joining(", "))
                : value.asString("");
        return "| `" + name(property) + "` | " + (text.isEmpty() ? "" : "`" + text + "`") + " | "
                + property.path("description").asString("") + choices + " |\n";
    }

    private static String choices(JsonNode hint) {
        return hint.path("values")
            .valueStream()
            .map((value) -> "<br>`" + value.path("value").asString() + "`"
                    + (value.has("description") ? ": " + value.path("description").asString() : ""))
            .collect(Collectors.joining());
    }

    private static String name(JsonNode node) {
        return node.path("name").asString();
    }

}
