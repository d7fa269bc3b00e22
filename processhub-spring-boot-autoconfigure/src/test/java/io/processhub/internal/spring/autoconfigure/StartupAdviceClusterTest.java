package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.ProcessHubTemplate;
import io.processhub.internal.spring.autoconfigure.SafeStartupClusterTest.Jdbc;
import io.processhub.internal.spring.autoconfigure.SafeStartupClusterTest.Wallet;
import io.processhub.internal.spring.autoconfigure.SafeStartupClusterTest.WalletEntity;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Reads the lines that a startup error advises, and adds each alternative to the
 * configuration. The application must then work.
 */
@Tag("configuration")
@Tag("database")
@Tag("long")
class StartupAdviceClusterTest {

    private static final Pattern BLOCK = Pattern.compile("(?m)(^ {4}[a-z.-]+=.*\\n?)+");

    private static final Pattern LINE = Pattern.compile("(?m)^ {4}([a-z.-]+=(<[^>]*>|\\S+))");

    /** An address for documentation, which the member only advertises. */
    private static final String BEYOND_LOOPBACK = "processhub.cluster.advertised-address=192.0.2.1";

    private static final String ALONE = "processhub.cluster.join.mode=single";

    private static final String IN_MEMORY = "processhub.durability.store=none";

    /** A setup that fails, and how many alternatives its error offers. */
    enum Setup {

        STATE_WITHOUT_DATABASE(2, List.of()),

        OWN_DATA_SOURCE(2, List.of(TestApplications.Database.class), "test.database={url}"),

        STORE_WITHOUT_DATA_SOURCE(1, List.of(), "processhub.durability.store=jdbc"),

        PRESET_WITHOUT_DATA_SOURCE(1, List.of(), "processhub.preset=database"),

        ARBITER_WITHOUT_DATA_SOURCE(1, List.of(), IN_MEMORY, "processhub.partition-tolerance.strategy=database"),

        CLOUD_PLATFORM(4, List.of(), IN_MEMORY, "spring.main.cloud-platform=kubernetes"),

        CLOUD_PLATFORM_AND_STATE(2, List.of(), "spring.main.cloud-platform=kubernetes"),

        REACHABLE_MEMBER(1, List.of(), IN_MEMORY, ALONE, BEYOND_LOOPBACK),

        OWN_HAZELCAST(1, List.of(Jdbc.class, TestApplications.OwnConfig.class), "spring.datasource.url={url}",
                "processhub.durability.initialize-schema=always", "processhub.cluster.name=own");

        private final int alternatives;

        private final String[] properties;

        private final Class<?>[] sources;

        Setup(int alternatives, List<Class<?>> sources, String... properties) {
            this.alternatives = alternatives;
            this.sources = sources.toArray(Class<?>[]::new);
            this.properties = properties;
        }

    }

    @ParameterizedTest
    @EnumSource
    void eachAlternativeLeadsToAWorkingApplication(Setup setup) {
        List<List<String>> alternatives;
        try (TestDatabase database = TestDatabase.postgres()) {
            alternatives = alternatives(adviceOf(() -> start(setup, database, List.of()).close()));
        }
        assertThat(alternatives).hasSize(setup.alternatives);

        for (List<String> lines : alternatives) {
            try (TestDatabase database = TestDatabase.postgres();
                    ConfigurableApplicationContext context = start(setup, database, lines)) {
                assertThat(context.getBean(ProcessHubTemplate.class).entity(Wallet.class, "1").deposit())
                    .as("with %s", lines)
                    .isOne();
            }
        }
    }

    @Test
    void aServerWithoutFreeConnectionsIsNotMistakenForMissingRights() {
        try (TestDatabase database = TestDatabase.postgres()) {
            database.jdbc().execute("create role few login connection limit 1; grant all on schema public to few");
            List<String> settings = List.of(
                    "spring.datasource.url=" + database.url().replaceFirst("user=\\w+", "user=few"),
                    "processhub.durability.initialize-schema=always", "spring.datasource.hikari.maximum-pool-size=1");

            assertThat(adviceOf(() -> start(List.of(Jdbc.class), settings).close()))
                .contains("Raise the connection limit")
                .doesNotContain("grant");

            database.jdbc().execute("alter role few connection limit 13");
            start(List.of(Jdbc.class), settings).close();
        }
    }

    @Test
    void aPropertiesFileNeedsTwoBackslashesBeforeAPlaceholder(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("shop.properties");
        List<String> settings = List.of(IN_MEMORY, "spring.config.import=file:" + file);
        Files.writeString(file, "processhub.cluster.labels.template=\\${name}");
        assertThatThrownBy(() -> start(List.of(), settings)).hasStackTraceContaining("two in a .properties file");

        Files.writeString(file, "processhub.cluster.labels.template=\\\\${name}");

        try (ConfigurableApplicationContext context = start(List.of(), settings)) {
            assertThat(context.getBean(ProcessHubTemplate.class).localMember().labels()).containsEntry("template",
                    "${name}");
        }
    }

    private static String adviceOf(Runnable startup) {
        Throwable failure = catchThrowable(startup::run);
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .filter(HubStartException.class::isInstance)
            .map((cause) -> ((HubStartException) cause).action())
            .findFirst()
            .orElseThrow(() -> new AssertionError("Expected a failure analysis", failure));
    }

    private static List<List<String>> alternatives(String advice) {
        return BLOCK.matcher(advice)
            .results()
            .map(MatchResult::group)
            .map((block) -> LINE.matcher(block).results().map((line) -> line.group(1)).toList())
            .toList();
    }

    private static ConfigurableApplicationContext start(Setup setup, TestDatabase database, List<String> advice) {
        List<Class<?>> sources = new ArrayList<>(List.of(setup.sources));
        if (advice.stream().anyMatch((line) -> line.startsWith("spring.datasource.url"))) {
            sources.add(Jdbc.class);
        }
        return start(sources,
                Stream.concat(Stream.of(setup.properties), advice.stream().flatMap(StartupAdviceClusterTest::fillIn))
                    .map((property) -> property.replace("{url}", database.url()))
                    .toList());
    }

    /** Supply the values that only the user knows, and keep the member on loopback. */
    private static Stream<String> fillIn(String line) {
        String name = line.substring(0, line.indexOf('='));
        return switch (name) {
            case "spring.datasource.url" -> Stream.of(name + "={url}", "processhub.cluster.bind-address=127.0.0.1");
            case "processhub.preset" -> Stream.of(line, "processhub.cluster.bind-address=127.0.0.1");
            case "processhub.cluster.bind-address" -> Stream.of(name + "=127.0.0.1", BEYOND_LOOPBACK);
            case "processhub.cluster.join.members" -> Stream.of(ALONE);
            case "processhub.cluster.ssl.bundle" -> Stream.of("processhub.cluster.ssl.generate-keys=false");
            case "processhub.partition-tolerance.majority-quorum.initial-cluster-size" -> Stream.of(name + "=1");
            default -> Stream.of(line);
        };
    }

    private static ConfigurableApplicationContext start(List<Class<?>> sources, List<String> properties) {
        List<String> defaults = new ArrayList<>(List.of("spring.application.name=shop", "spring.main.banner-mode=off",
                "processhub.cluster.port=" + FixedPlacement.ports()));
        if (sources.contains(Jdbc.class)) {
            defaults.add("processhub.cluster.bind-address=127.0.0.1");
        }
        else {
            // The long run enables all auto-configuration, which would supply H2.
            defaults.add("spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName());
        }
        return TestApplications.run(
                new SpringApplicationBuilder(TestApplications.Plain.class, WalletEntity.class)
                    .sources(sources.toArray(Class<?>[]::new)),
                TestCluster.merge(defaults, properties.toArray(String[]::new)));
    }

}
