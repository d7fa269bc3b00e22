package io.processhub.internal.spring.autoconfigure.properties;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.internal.support.startup.HubStartException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Tests that values in configuration files are either bound as intended or rejected. */
@Tag("configuration")
@ExtendWith(OutputCaptureExtension.class)
class StrictBindingTest {

    private final StandardEnvironment environment = new StandardEnvironment();

    StrictBindingTest() {
        this.environment.getPropertySources()
            .forEach((source) -> this.environment.getPropertySources().remove(source.getName()));
        ConfigurationPropertySources.attach(this.environment);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            strategy: majority-quorum         | processhub.partition-tolerance.strategy
            strategy: hot-swap                | processhub.migration.strategy
            strategy: mine                    | processhub.distribution.strategy, or processhub.redundancy.strategy, or
            port: 5701                        | processhub.cluster.port
            bind-address: 10.0.0.1            | processhub.cluster.bind-address
            name: feeds                       | processhub.cluster.name
            heartbeat-timeout: 9s             | processhub.cluster.heartbeat-timeout
            labels: {zone: a}                 | processhub.cluster.labels
            weight: 2                         | processhub.cluster.weight
            join: {members: ["10.0.0.1"]}     | processhub.cluster.join
            members: ["10.0.0.1"]             | processhub.cluster.join.members
            maxRestarts: 3                    | processhub.restart.max-restarts
            within: 5m                        | processhub.restart.within
            store: jdbc                       | processhub.durability.store
            quorum-size: 2                    | processhub.partition-tolerance.static-quorum.quorum-size
            majority-quorum: {initial-cluster-size: 3} | processhub.partition-tolerance.majority-quorum
            trust-connection-refused: true    | processhub.takeover.trust-connection-refused
            service-dns: feeds                | processhub.cluster.join.kubernetes.service-dns
            cluster: {service-dns: feeds}     | processhub.cluster.join.kubernetes.service-dns
            cluster: {join: {kubernetes: {service-dsn: feeds}}} | did you mean 'service-dns'?
            cluster: {members: ["10.0.0.1"]}  | processhub.cluster.join.members
            cluster: {hub-id: feeds}          | processhub.hub-id
            hubs: {prices: {within: 5m}}      | processhub.hubs.prices.restart.within
            """)
    void misplacedPropertyIsReportedWithCorrectName(String line, String place) throws IOException {
        assertThat(yamlFailureMessage(line)).contains("There is no setting", place);
    }

    @Test
    void hazelcastKubernetesPropertiesAreAccepted() throws IOException {
        yaml("cluster: {join: {kubernetes: {enabled: true, use-public-ip: true, service-dns: feeds}}}");
        assertThat(bind().cluster().join().kubernetes()).hasSize(3);
    }

    @Tag("long")
    @Test
    void everyPropertyIsRejectedInEveryOtherGroup() {
        List<ConfigurationPropertyName> settings = KnownPropertyNames.all();
        assertThat(settings.stream().map(ConfigurationPropertyName::getParent).distinct())
            .allSatisfy((group) -> assertThat(settings).allSatisfy((setting) -> {
                ConfigurationPropertyName typed = group.append(setting.getLastElement(Form.DASHED));
                if (!settings.contains(typed)) {
                    this.environment.getPropertySources()
                        .addLast(new MapPropertySource("file", Map.of(typed.toString(), "x")));
                    assertThatException().isThrownBy(() -> HubPropertyNameValidator.requireKnown(this.environment))
                        .withMessageContaining("There is no setting")
                        .withMessageContaining(setting.toString());
                }
            }));
    }

    @Test
    void misplacedSecretIsNotShown() throws IOException {
        yaml("secret: a-long-text");
        assertThatExceptionOfType(HubStartException.class).isThrownBy(this::bind)
            .withMessageContaining("processhub.cluster.secret")
            .withMessageNotContaining("a-long-text");
    }

    @Test
    void misplacedEnvironmentVariablesOnlyCauseWarning(CapturedOutput output) {
        this.environment.getPropertySources()
            .addLast(new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                    Map.of("PROCESSHUB_SECRET", "a-long-text", "PROCESSHUB_SERVICE_HOST", "10.0.0.1",
                            "PROCESSHUB_SERVICE_PORT", "5701", "PROCESSHUB_PORT", "tcp://10.0.0.1:5701",
                            "PROCESSHUB_CLUSTER_MEMBERS", "10.0.0.1", "PROCESSHUB_CLUSTER_BIND_ADDRESS", "10.0.0.1",
                            "PROCESSHUB_CLUSTER_JOIN_SERVICE_ID", "feeds")));
        assertThat(bind().cluster().secret()).isNull();
        assertThat(output).contains("processhub.secret has no effect; use processhub.cluster.secret")
            .contains("processhub.cluster.members has no effect; use processhub.cluster.join.members")
            .doesNotContain("a-long-text", "service", "address", "port");
    }

    @ParameterizedTest
    @ValueSource(strings = { "shutdown-timeout: 60", "shutdown-timeout: 600", "startup-timeout: \"90\"",
            "lease-duration: 2", "restart: {within: 300}", "restart: {within: 3600}", "restart: {backoff: {max: 30}}",
            "restart: {backoff: {initial: 1}}", "children: [{id: a, type: b, shutdown: 10}]",
            "cluster: {heartbeat-timeout: 10}", "cluster: {join: {max-wait: 120}}",
            "hubs: {prices: {shutdown-timeout: 60}}", "lease-duration: ${t:2}", "max-state-size: 10",
            "max-message-size: 100" })
    void implausibleNumberWithoutUnitIsRejected(String line) throws IOException {
        assertThat(yamlFailureMessage(line)).contains("without a unit is", "Add a unit, such as");
    }

    @Test
    void plausibleNumberWithoutUnitIsMilliseconds(CapturedOutput output) throws IOException {
        yaml("{lease-duration: 500, shutdown-timeout: 30000, restart: {within: 500, backoff: {initial: 50}}, durability: {checkpoint-delay: 0}}");
        ProcessHubProperties settings = bind();
        assertThat(List.of(settings.leaseDuration(), settings.shutdownTimeout(), settings.restart().within(),
                settings.restart().backoff().initial()))
            .containsExactly(Duration.ofMillis(500), Duration.ofSeconds(30), Duration.ofMillis(500),
                    Duration.ofMillis(50));
        assertThat(output).contains("processhub.shutdown-timeout has no unit: 30000 is read as 30000 ms");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^',
            textBlock = """
                    hub-id: NO                                  | YAML parses NO as false
                    hub-id: 12:30                               | YAML parses 12:30 as 750
                    hub-id: 007                                 | YAML parses 007 as 7
                    cluster: {port: 05701}                      | YAML parses 05701 as 3009
                    restart: {max-restarts: 1:30}               | YAML parses 1:30 as 90
                    children: [{id: a, type: b, tags: NO}]      | YAML parses NO as false
                    cluster: {labels: [zone-a, ssd]}            | a list (expected: a map of names to values)
                    children: [{id: off, type: b}]              | YAML parses off as false
                    children: [{id: a, type: b, tags: [1_000]}] | YAML parses 1_000 as 1000
                    cluster: {labels: {version: 1.10}}          | YAML parses 1.10 as 1.1
                    restart: {within: 12:30}                    | YAML parses 12:30 as 750
                    cluster: {labels: {NO: fjord}}              | YAML parses the name as false
                    cluster: {labels: {Größe (m): 3}}           | Spring Boot removes characters from 'Größe (m)'
                    children: [{id: a, type: b, metadata: {Tenant Name: x}}] | Put the name in brackets: "[Tenant Name]"
                    hubs: {prices: {enabled: true}, Prices: {enabled: true}} | 'prices' and 'Prices' are the same name to Spring Boot
                    cluster: {labels: {zone: a, Zone: b}}       | are the same name to Spring Boot
                    hubs: "prices, games"                       | processhub.hubs.prices.hub-id: prices
                    hubs: [prices, games]                       | processhub.hubs.prices.hub-id: prices
                    children: {a: {type: b}}                    | a list, with a dash before each item
                    cluster: {labels: {zone: "'a'"}}            | a without quotes
                    cluster: {name: „feeds“}                    | feeds without quotes
                    """)
    void valueThatParsingWouldChangeIsRejected(String line, String reason) throws IOException {
        assertThat(yamlFailureMessage(line)).contains(reason);
    }

    @Test
    void valueThatParsingPreservesIsAccepted() throws IOException {
        yaml("""
                hub-id: 7
                children: [{id: 750, type: b, tags: [1.5, true, "NO"], metadata: {"[Tenant Name]": x, a.b: y}}]
                cluster: {labels: {gpu: True, "[Größe (m)]": 3, "[no]": x}}
                """);
        ProcessHubProperties settings = bind();
        assertThat(settings.hubId()).isEqualTo("7");
        assertThat(settings.cluster().labels()).isEqualTo(Map.of("gpu", "true", "Größe (m)", "3", "no", "x"));
        assertThat(settings.children().getFirst().tags()).containsExactly("1.5", "true", "NO");
        assertThat(settings.children().getFirst().metadata()).isEqualTo(Map.of("Tenant Name", "x", "a.b", "y"));
    }

    @Test
    void surroundingWhitespaceIsTrimmed() throws IOException {
        properties("cluster.name=prod \nprocesshub.hub-id=feeds\\u00a0\nprocesshub.migration.strategy=hot-swap \n");
        ProcessHubProperties settings = bind();
        assertThat(List.of(settings.cluster().name(), settings.hubId(), settings.migration().strategy()))
            .containsExactly("prod", "feeds", "hot-swap");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            hub-id="feeds"                 | feeds without quotes
            cluster.join.members="a:1,b:2" | a:1,b:2 without quotes
            cluster.name=Zürich            | 'Zürich' was read in the wrong encoding. Write Z\\u00fcrich
            cluster.labels[Größe]=3        | was read in the wrong encoding
            """)
    void literalQuotesAndWrongEncodingAreRejected(String line, String reason) throws IOException {
        properties(line);
        assertThat(failureMessage()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            hub-id=feeds # comment                        | feeds, and move the comment to a separate line
            hub-id=feeds #comment                         | feeds, and move the comment to a separate line
            hub-id="feeds" # comment                      | "feeds", and move the comment to a separate line
            hub-id=${name:feeds} # comment                | ${name:feeds}, and move the comment to a separate line
            enabled=true # comment                        | true, and move the comment to a separate line
            cluster.port=5701 # comment                   | 5701, and move the comment to a separate line
            cluster.weight=2 # comment                    | 2, and move the comment to a separate line
            cluster.join.mode=tcp # comment               | tcp, and move the comment to a separate line
            cluster.join.members=a:1, b:2 # comment       | a:1, b:2, and move the comment to a separate line
            cluster.join.kubernetes.service-dns=a # dns   | a, and move the comment to a separate line
            cluster.labels.zone=a # comment               | a, and move the comment to a separate line
            shutdown-timeout=60s # comment                | 60s, and move the comment to a separate line
            max-state-size=1MB # comment                  | 1MB, and move the comment to a separate line
            children[0].tags=a # comment                  | a, and move the comment to a separate line
            hubs.prices.shutdown-timeout=60s # comment    | 60s, and move the comment to a separate line
            hubs.prices.hub-id=feeds # comment            | feeds, and move the comment to a separate line
            shutdown-timeout="60s"                        | 60s without quotes
            """)
    void trailingCommentIsRejected(String line, String reason) throws IOException {
        properties(line);
        assertThat(failureMessage()).contains(reason);
    }

    @Test
    void numberSignThatIsPartOfValueIsAccepted() throws IOException {
        properties("""
                hub-id=c#
                processhub.children[0].metadata.channel=Slack #feeds
                processhub.cluster.secret=a-long-text # 1
                """);
        assertThat(bind().cluster().secret()).isEqualTo("a-long-text # 1");
        assertThat(bind().hubId()).isEqualTo("c#");
        assertThat(bind().children().getFirst().metadata()).containsEntry("channel", "Slack #feeds");
    }

    @Test
    void quotedYamlValueKeepsNumberSign() throws IOException {
        yaml("hub-id: 'feeds # 2'");
        assertThat(bind().hubId()).isEqualTo("feeds # 2");
    }

    @ParameterizedTest
    @ValueSource(strings = { "\"a-long-text\"", "a-long-täxt" })
    void misparsedSecretIsNotShown(String typed) throws IOException {
        properties("cluster.secret=" + typed);
        assertThat(failureMessage()).contains("processhub.cluster.secret", "The secret would be misread")
            .doesNotContain("a-long");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            poll: 5          | 5 without a unit is 5 ms
            country: NO      | YAML parses NO as false
            country: 'ZÃ¼rich' | was read in the wrong encoding
            """)
    void childArgumentsAreValidatedToo(String line, String reason) throws IOException {
        yaml("children: [{args: {" + line + "}}]");
        ArgsBinder binder = new ArgsBinder(Binder.get(this.environment));
        assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
            .isThrownBy(() -> binder.bind("processhub.children[0].args", ResolvableType.forClass(Poll.class)))
            .withMessageContaining(reason);
    }

    @Test
    void whitespaceAndQuotesInArgumentsArePreserved() throws IOException {
        yaml("children: [{args: {poll: 250, country: '\"a b\" '}}]");
        assertThat(new ArgsBinder(Binder.get(this.environment)).bind("processhub.children[0].args",
                ResolvableType.forClass(Poll.class)))
            .isEqualTo(new Poll(Duration.ofMillis(250), "\"a b\" "));
    }

    record Poll(Duration poll, String country) {
    }

    /** Add a YAML source with these lines nested under {@code processhub}. */
    private void yaml(String lines) throws IOException {
        add(new YamlPropertySourceLoader(), "file.yml", "processhub:\n" + ("\n" + lines).replace("\n", "\n  "));
    }

    private void properties(String lines) throws IOException {
        add(new PropertiesPropertySourceLoader(), "file.properties", "processhub." + lines);
    }

    private void add(PropertySourceLoader loader, String file, String text) throws IOException {
        loader.load(file, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)) {

            @Override
            public String getFilename() {
                return file;
            }

        }).forEach(this.environment.getPropertySources()::addLast);
    }

    private String yamlFailureMessage(String line) throws IOException {
        yaml(line);
        return failureMessage();
    }

    private String failureMessage() {
        return String.valueOf(NestedExceptionUtils.getMostSpecificCause(catchThrowable(this::bind)).getMessage());
    }

    private ProcessHubProperties bind() {
        HubPropertyNameValidator.requireKnown(this.environment);
        HubNames.of(this.environment).forEach((name) -> new HubScopedProperties(name, this.environment));
        return Binder.get(this.environment)
            .bindOrCreate("processhub", Bindable.of(ProcessHubProperties.class),
                    StrictValueBindHandler.ofHub(BindHandler.DEFAULT));
    }

}
