package io.processhub.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.example.feeds.FeedsApplication;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.coordination.HubSettings;
import io.processhub.distribution.BoundedLoad;
import io.processhub.internal.hub.HubLifecycle;
import io.processhub.partition.MajorityQuorum;
import io.processhub.support.TestApplications;
import io.processhub.support.TwoHubsApplication;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the applications in the documentation with their documented settings. */
@Tag("extended")
class DocumentedApplicationsClusterTest {

    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Test
    void severalHubsExampleRuns(@TempDir Path directory) throws IOException {
        String[] properties = this.applications.cluster
            .properties(settings(directory, "reference/configuration.md", "## Several hubs"));
        // Bypass the harness's defaults, which would override the documented lease.
        try (ConfigurableApplicationContext application = TestApplications
            .run(new SpringApplicationBuilder(TwoHubsApplication.class), properties)) {
            assertThat(application.getBeansOfType(ProcessHubTemplate.class)).containsOnlyKeys("games", "prices");
            assertThat(application.getBean(ProcessHubTemplate.class)).isSameAs(application.getBean("prices"));
            assertThat(application.getBean(HubLifecycle.class).isRunning()).isTrue();
            HubSettings prices = application.getBean("pricesHubSettings", HubSettings.class);
            HubSettings games = application.getBean("gamesHubSettings", HubSettings.class);
            assertThat(prices.distribution()).isInstanceOf(BoundedLoad.class);
            assertThat(games.partitionTolerance()).isInstanceOf(MajorityQuorum.class);
            assertThat(prices.lease()).isEqualTo(games.lease());
            assertThat(games.lease().duration()).isEqualTo(Duration.ofSeconds(2));
            assertThat(application.getBean("games", ProcessHubTemplate.class).localMember().weight()).isEqualTo(2);
        }
    }

    @Test
    void quickStartSurvivorRunsAllFourChildren(@TempDir Path directory) throws IOException {
        String settings = settings(directory, "getting-started/quick-start.md", "application.yml");
        ProcessHubTemplate hub = this.applications.startHub(FeedsApplication.class, settings);
        ConfigurableApplicationContext other = this.applications.start(FeedsApplication.class, settings);
        await().until(() -> hub.members().size() == 2 && hub.children().size() == 4);
        other.getBean("processHubHazelcastInstance", HazelcastInstance.class).getLifecycleService().terminate();
        await().until(() -> hub.children(Scope.LOCAL).size() == 4);
    }

    /**
     * Write the first YAML block after the given text to a file and return the property
     * that loads it.
     */
    private static String settings(Path directory, String document, String after) throws IOException {
        String text = Files.readString(Path.of("..", "docs", document));
        Matcher snippet = YAML.matcher(text);
        assertThat(snippet.find(text.indexOf(after))).isTrue();
        return "spring.config.location="
                + Files.writeString(directory.resolve("application.yml"), snippet.group(1)).toUri();
    }

}
