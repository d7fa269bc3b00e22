package io.processhub.internal.spring.autoconfigure.properties;

import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the configuration metadata that IDEs read, merged from the annotation processor's
 * output and the additional metadata.
 */
@Tag("configuration")
class ConfigurationMetadataTest {

    private static final Set<String> WITHOUT_DEFAULT = Set.of("processhub.children", "processhub.hubs",
            "processhub.primary", "management.endpoint.processhub.roles", "processhub.cluster.join.max-wait",
            "processhub.calls.max-queued-size", "processhub.max-state-memory",
            "processhub.calls.max-queued-size-per-child", "processhub.cluster.labels", "processhub.cluster.member-name",
            "processhub.cluster.secret", "processhub.cluster.advertised-address",
            "processhub.partition-tolerance.database.lone-outage", "processhub.cluster.join.members",
            "processhub.cluster.join.kubernetes", "processhub.cluster.ssl.bundle",
            "processhub.cluster.ssl.allowed-names", "processhub.partition-tolerance.static-quorum.quorum-size",
            "processhub.partition-tolerance.dynamic-quorum.quorum-size", "processhub.cluster.zone",
            "processhub.cluster.heartbeat-timeout", "processhub.cluster.silence-timeout", "processhub.save-timeout",
            "processhub.durability.time-limit", "processhub.messages.receivers", "processhub.discard-fields");

    private final JsonNode metadata = JsonMapper.shared()
        .readTree(ProcessHubProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json"));

    @Test
    void everyKeyHasADescriptionATypeAndADefault() {
        List<JsonNode> properties = this.metadata.path("properties").valueStream().toList();
        assertThat(properties).hasSizeGreaterThan(25).allSatisfy((property) -> {
            String name = property.path("name").stringValue();
            assertThat(name).matches("processhub\\..+|management\\.(endpoint|health|info)\\.processhub\\..+");
            assertThat(property.path("type").stringValue("")).as(name).isNotBlank();
            assertThat(property.path("description").stringValue("")).as(name).endsWith(".").doesNotStartWith("The ");
            assertThat(property.has("defaultValue")).as(name).isEqualTo(!WITHOUT_DEFAULT.contains(name));
        });
    }

    @Test
    void everyChoiceHasHints() {
        List<String> hinted = this.metadata.path("hints")
            .valueStream()
            .map((hint) -> hint.path("name").stringValue())
            .toList();
        assertThat(hinted).contains("processhub.distribution.strategy", "processhub.redundancy.strategy",
                "processhub.migration.strategy", "processhub.synchronization.strategy",
                "processhub.partition-tolerance.strategy", "processhub.restart.mode", "processhub.cluster.join.mode");
    }

}
