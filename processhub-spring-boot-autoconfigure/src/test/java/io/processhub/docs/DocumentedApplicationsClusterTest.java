package io.processhub.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.example.feeds.FeedsApplication;
import com.example.prices.PricesApplication;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.distribution.BoundedLoad;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.member.hub.HubLifecycle;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TwoHubsApplication;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the applications in the documentation with their documented settings. */
@Tag("project")
@Tag("supervision")
@Tag("configuration")
@Tag("extended")
class DocumentedApplicationsClusterTest {

    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    private static final Pattern CURL = Pattern.compile("curl (-X POST )?localhost:(\\d+)(\\S+)");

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

    @Test
    void readmeApplicationRestartsItsChildAndSurvivesAKill(@TempDir Path directory) throws IOException {
        String settings = settings(directory, "../README.md", "application.yml");
        WebMember first = startPrices(settings);
        WebMember second = startPrices(settings);
        await().until(() -> first.hub().members().size() == 2 && second.hub().members().size() == 2);
        assertThat(first.context().getBean(HubSettings.class).distribution()).isInstanceOf(ConsistentHashing.class);

        List<MatchResult> commands = CURL.matcher(Snippet.read(Snippet.ROOT.resolve("README.md"))).results().toList();
        assertThat(commands).isNotEmpty();
        for (MatchResult command : commands) {
            WebMember member = command.group(2).equals("8081") ? first : second;
            String path = command.group(3);
            WebMember.Response response = (command.group(1) != null) ? member.post(path, "") : member.get(path);
            assertThat(response.status()).as(command.group()).isEqualTo(200);
            await().until(() -> second.hub().find("EURUSD").isPresent());
        }
        await().until(() -> first.get("/feeds/EURUSD").text().startsWith("Incarnation 2 "));

        boolean onFirst = first.get("/feeds/EURUSD").text().endsWith(first.id());
        ConfigurableApplicationContext holder = onFirst ? first.context() : second.context();
        WebMember survivor = onFirst ? second : first;
        holder.getBean("processHubHazelcastInstance", HazelcastInstance.class).getLifecycleService().terminate();
        await().until(() -> survivor.get("/feeds/EURUSD").text().endsWith(survivor.id()));
        assertThat(survivor.get("/actuator/health/processHub").body().path("status").asString()).isEqualTo("UP");
    }

    private WebMember startPrices(String settings) {
        ConfigurableApplicationContext context = this.applications.start(PricesApplication.class, settings,
                TestCluster.PRODUCT_DEFAULTS, "spring.main.web-application-type=servlet", "server.address=127.0.0.1",
                "server.port=0");
        return new WebMember(context, "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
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
