package io.processhub.docs;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Detects unknown properties. Hub properties are bound in the same way as at runtime. All
 * others are looked up in the configuration metadata of the libraries.
 */
final class KnownSettings {

    private static final Pattern HUB = Pattern.compile("(processhub\\.hubs\\.[^.]+)\\..*");

    /**
     * Properties that are bound separately, such as child arguments and per-hub settings.
     */
    private static final Pattern ELSEWHERE = Pattern
        .compile("(.*\\.children\\[\\d+]\\.args|processhub\\.(hubs|primary|routing))\\b.*");

    /** The type of each known property, by name. */
    private static final Map<String, String> METADATA = ThrowingSupplier.of(KnownSettings::metadata).get();

    private KnownSettings() {
    }

    private static Map<String, String> metadata() throws IOException {
        Map<String, String> types = new TreeMap<>();
        for (URL file : Collections
            .list(KnownSettings.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
            try (InputStream stream = file.openStream()) {
                JsonMapper.shared()
                    .readTree(stream)
                    .path("properties")
                    .forEach((property) -> types.put(property.path("name").asString(),
                            property.path("type").asString("")));
            }
        }
        return types;
    }

    static void check(Map<String, Object> settings) {
        assertThat(settings.keySet()).allSatisfy((name) -> assertThat(isKnown(name)).as(name).isTrue());
        bind("processhub", settings);
        settings.keySet()
            .stream()
            .flatMap((name) -> HUB.matcher(name).results())
            .map((MatchResult hub) -> hub.group(1))
            .distinct()
            .forEach((hub) -> bind(hub, settings));
    }

    /** Check environment variables, whose names omit the dashes of the property names. */
    static void checkVariables(Map<String, Object> variables) {
        assertThat(variables.keySet()).allSatisfy((name) -> assertThat(isVariable(name)).as(name).isTrue());
    }

    static boolean isVariable(String name) {
        return METADATA.keySet()
            .stream()
            .anyMatch((property) -> name.equals(property.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT)));
    }

    /**
     * Return whether the name is a known property, or an entry of a map or list property.
     */
    private static boolean isKnown(String name) {
        return METADATA.entrySet()
            .stream()
            .anyMatch((property) -> name.equals(property.getKey())
                    || name.startsWith(property.getKey() + ".") && property.getValue().startsWith("java.util.Map")
                    || name.startsWith(property.getKey() + "["));
    }

    private static ProcessHubProperties bind(String hub, Map<String, Object> settings) {
        Map<String, Object> bound = settings.entrySet()
            .stream()
            .filter((setting) -> setting.getKey().startsWith(hub + ".")
                    && !ELSEWHERE.matcher(setting.getKey().replace(hub + ".", "processhub.")).matches())
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        return new Binder(new MapConfigurationPropertySource(bound)).bindOrCreate(hub,
                Bindable.of(ProcessHubProperties.class), new NoUnboundElementsBindHandler(BindHandler.DEFAULT));
    }

}
