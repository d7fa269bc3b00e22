package io.processhub.docs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;

import io.processhub.RestartPolicy;
import io.processhub.internal.core.restart.RestartDecision;
import io.processhub.internal.core.restart.RestartHistory;
import io.processhub.internal.spring.autoconfigure.properties.RestartProperties;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that the restart policies that users copy survive an outage of the upstream. */
@Tag("project")
@Tag("supervision")
class ExampleRestartPolicyTest {

    @ParameterizedTest
    @ValueSource(strings = { "README.md", "sample-app/src/main/resources/application.yml" })
    void outageOfADayParksNoChild(String file) throws IOException {
        String text = Snippet.read(Snippet.ROOT.resolve(file));
        String yaml = file.endsWith(".md") ? text.replaceFirst("(?s).*?```yaml(.*?)```.*", "$1") : text;
        RestartPolicy policy = new Binder(ConfigurationPropertySources.from(new YamlPropertySourceLoader().load(file,
                new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))))
            .bind("processhub.restart", RestartProperties.class)
            .get()
            .toPolicy();
        RestartHistory history = new RestartHistory(policy, 1);
        Instant now = Instant.EPOCH;
        while (now.isBefore(Instant.EPOCH.plus(Duration.ofDays(1)))) {
            RestartDecision decision = history.onExit(new ExitReason.Failed("refused"), now, now);
            assertThat(decision).as("at %s", now).isInstanceOf(RestartDecision.Restart.class);
            now = now.plus(((RestartDecision.Restart) decision).delay());
        }
    }

}
