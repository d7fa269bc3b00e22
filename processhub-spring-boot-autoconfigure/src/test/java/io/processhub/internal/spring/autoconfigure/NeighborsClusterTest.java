package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.feature.erasure.FinalSearch;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests a hub beside another application's hub, and under the application's settings. */
@Tag("configuration")
@Tag("database")
@Tag("extended")
class NeighborsClusterTest {

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @ParameterizedTest
    @ValueSource(strings = { "always", "never" })
    void startupFailureNamesTheSchemaOfAnotherApplication(String variant) {
        String role = "billing_" + variant;
        this.database.jdbc().execute("create role %1$s login; create schema authorization %1$s".formatted(role));
        try (TestApplications shop = application(this.database.url());
                TestApplications billing = application(this.database.url() + "&user=" + role,
                        "processhub.hub-id=billing")) {
            ProcessHubTemplate neighbor = shop.startHub(Counting.class);
            neighbor.entity(Counter.class, "1").add();

            assertNamesThePublicSchema(
                    () -> billing.startHub(Counting.class, "processhub.durability.initialize-schema=" + variant));

            ProcessHubTemplate hub = billing.startHub(Counting.class,
                    "processhub.durability.table-prefix=" + role + ".PROCESSHUB_");
            hub.send(Counter.class, "1", Counter::add);
            await().until(() -> hub.entity(Counter.class, "1").get() == 1);
            assertThat(neighbor.entity(Counter.class, "1").add()).isEqualTo(2);
        }
    }

    @Test
    void startupFailureOfTheArbiterNamesTheSchemaOfAnotherApplication() {
        new DurableTables(DurableTables.PREFIX).create(this.database.database());
        this.database.jdbc().execute("create role billing_arbiter login");
        try (TestApplications billing = new TestApplications()) {
            assertNamesThePublicSchema(() -> billing.start(Counting.class,
                    "spring.datasource.url=" + this.database.url() + "&user=billing_arbiter",
                    "processhub.partition-tolerance.strategy=database"));
        }
    }

    private static void assertNamesThePublicSchema(ThrowingCallable startup) {
        assertThatThrownBy(startup)
            .satisfies((failure) -> assertThat(Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(HubStartException.class::isInstance)).singleElement()
                .satisfies((cause) -> assertThat(((HubStartException) cause).action()).contains("the schema public",
                        "processhub.durability.table-prefix")));
    }

    @Test
    void settingsOfTheApplicationAndAHubInTheSameTablesChangeNothing() {
        try (TestApplications shop = application(this.database.url());
                TestApplications billing = application(this.database.url(), "processhub.hub-id=billing",
                        "spring.application.name=billing", "spring.main.lazy-initialization=true",
                        "spring.jdbc.template.max-rows=1", "spring.jdbc.template.fetch-size=1",
                        "spring.jdbc.template.query-timeout=20s", "spring.transaction.default-timeout=20s",
                        "spring.transaction.rollback-on-commit-failure=true",
                        "spring.datasource.hikari.auto-commit=false",
                        "spring.datasource.hikari.transaction-isolation=TRANSACTION_SERIALIZABLE")) {
            ProcessHubTemplate neighbor = shop.startHub(Counting.class);
            ProcessHubTemplate hub = billing.startHub(Counting.class);
            neighbor.pauseMessages(MessageSelector.ofGroup("tenant"));
            for (ProcessHubTemplate sender : List.of(neighbor, hub)) {
                IntStream.range(0, 20)
                    .forEach((i) -> sender
                        .send(HubMessage.toEntity(Counter.class, "tenant/" + i % 5, Counter::add).inGroup("tenant")));
            }
            await().untilAsserted(() -> assertThat(counts(hub)).containsExactly(4, 4, 4, 4, 4));
            assertThat(counts(neighbor)).isEmpty();

            assertThat(FinalSearch.erase(hub, ErasureSelector.ofPrefix("tenant/")).entities()).isEqualTo(5);
            assertThat(FinalSearch.erase(hub, ErasureSelector.ofGroup("tenant"))).isEqualTo(new ErasureResult(0, 0, 0));
            assertThat(neighbor.resumeMessages(MessageSelector.ofGroup("tenant"))).isTrue();
            await().untilAsserted(() -> assertThat(counts(neighbor)).containsExactly(4, 4, 4, 4, 4));
            assertThat(counts(hub)).isEmpty();
        }
    }

    private static List<Integer> counts(ProcessHubTemplate hub) {
        return hub.entities(Counter.class, Integer.class)
            .list("", null, 10)
            .entities()
            .stream()
            .map((entity) -> entity.state())
            .toList();
    }

    private static TestApplications application(String url, String... properties) {
        return TestApplications.withPreset(url, TestCluster.merge(List.of("spring.main.web-application-type=none",
                "spring.datasource.url=" + url, "processhub.durability.initialize-schema=always"), properties));
    }

    public interface Counter {

        int add();

        int get();

    }

    @HubEntity("counter")
    static class CounterEntity implements Counter {

        private final State<Integer> state;

        CounterEntity(State<Integer> state) {
            this.state = state;
        }

        @Override
        public int add() {
            this.state.set(get() + 1);
            return get();
        }

        @Override
        public int get() {
            return this.state.orElse(0);
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(CounterEntity.class)
    static class Counting {

    }

}
