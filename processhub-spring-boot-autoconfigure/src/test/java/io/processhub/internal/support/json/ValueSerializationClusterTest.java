package io.processhub.internal.support.json;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.H2Databases;
import io.processhub.support.Money;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests values of many types on every path between real members. */
@Tag("state")
@Tag("calls")
@Tag("handover")
@Tag("extended")
class ValueSerializationClusterTest {

    private static final CompositeValue VALUE = CompositeValue.full();

    @Test
    void argumentsMessagesAndStateSurviveCallsRestartMoveTakeoverAndOutage() throws Exception {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .properties("spring.main.web-application-type=none", "processhub.durability.store=jdbc",
                    "processhub.durability.checkpoint-delay=0s", "processhub.migration.strategy=hot-swap",
                    "processhub.migration.hot-swap.handover=true", "processhub.children[0].id=of-yaml",
                    "processhub.children[0].type=priced", "processhub.children[0].args.price=12345678901234567.890",
                    "processhub.children[0].args.steps=0.10,0.25", "processhub.children[0].args.every=1h")
            .start(2)) {
            cluster.hub().start(ChildSpec.of("porter", Porter.class, VALUE)).get(30, TimeUnit.SECONDS).orThrow();
            TestMember first = cluster.awaitRunning("porter");
            for (TestMember member : cluster.members()) {
                PorterApi porter = member.hub().client(PorterApi.class, "porter");
                assertThat(porter.args()).isEqualTo(VALUE);
                assertThat(porter.echo(VALUE)).isEqualTo(VALUE);
                assertThat(member.hub().ask("porter", VALUE, CompositeValue.class).get(30, TimeUnit.SECONDS))
                    .isEqualTo(VALUE);
                assertThat(member.hub().client(PricedApi.class, "of-yaml").args())
                    .isEqualTo(new Prices(new BigDecimal("12345678901234567.890"),
                            List.of(new BigDecimal("0.10"), new BigDecimal("0.25")), Duration.ofHours(1)));
            }
            client(cluster.hub()).keep(VALUE);
            client(cluster.hub()).fail();
            await().until(() -> cluster.hub().activeReplica("porter").orElseThrow().incarnation() > 1);
            assertThat(client(cluster.hub()).kept()).as("after a restart").isEqualTo(VALUE);
            TestMember other = cluster.members().stream().filter((member) -> member != first).findFirst().orElseThrow();
            cluster.hub().move("porter", other.hub().localMember().id()).get(30, TimeUnit.SECONDS);
            assertThat(client(cluster.hub()).kept()).as("after a move").isEqualTo(VALUE);
            cluster.kill(other);
            assertThat(cluster.awaitRunningElsewhere("porter", other)).isSameAs(first);
            assertThat(client(first.hub()).kept()).as("after a takeover").isEqualTo(VALUE);
            assertThat(client(first.hub()).args()).isEqualTo(VALUE);
            List.copyOf(cluster.members()).forEach(cluster::kill);
            cluster.start(1).awaitRunning("porter");
            assertThat(client(cluster.hub()).kept()).as("after all members were down").isEqualTo(VALUE);
            assertThat(client(cluster.hub()).args()).isEqualTo(VALUE);
        }
    }

    private static PorterApi client(ProcessHubTemplate hub) {
        return hub.client(PorterApi.class, "porter", Duration.ofSeconds(30));
    }

    interface PorterApi {

        CompositeValue args();

        CompositeValue echo(CompositeValue baggage);

        void keep(CompositeValue baggage);

        @Nullable CompositeValue kept();

        void fail();

    }

    @HubProcess("porter")
    static class Porter implements ChildProcess<CompositeValue>, Handover<CompositeValue>,
            MessageReceiver<CompositeValue>, PorterApi {

        private final CompletableFuture<ChildContext<CompositeValue>> begun = new CompletableFuture<>();

        private final CountDownLatch failing = new CountDownLatch(1);

        private volatile @Nullable CompositeValue state;

        @Override
        public void run(ChildContext<CompositeValue> child) throws InterruptedException {
            this.begun.complete(child);
            this.failing.await();
            throw new IllegalStateException("as it was told");
        }

        @Override
        public CompositeValue args() {
            return this.begun.join().args();
        }

        @Override
        public CompositeValue echo(CompositeValue baggage) {
            return baggage;
        }

        @Override
        public Object receive(CompositeValue baggage) {
            return baggage;
        }

        @Override
        public void keep(CompositeValue baggage) {
            this.begun.join().checkpoint(baggage);
            this.state = baggage;
        }

        @Override
        public @Nullable CompositeValue kept() {
            return this.state;
        }

        @Override
        public void fail() {
            this.failing.countDown();
        }

        @Override
        public CompositeValue exportState() {
            return Objects.requireNonNull(this.state);
        }

        @Override
        public void importState(CompositeValue state) {
            this.state = state;
        }

    }

    record Prices(BigDecimal price, List<BigDecimal> steps, Duration every) {
    }

    interface PricedApi {

        Prices args();

    }

    @HubProcess("priced")
    static class Priced implements ChildProcess<Prices>, PricedApi {

        private final CompletableFuture<Prices> args = new CompletableFuture<>();

        @Override
        public void run(ChildContext<Prices> child) throws InterruptedException {
            this.args.complete(child.args());
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Prices args() {
            return this.args.join();
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Porter.class, Priced.class, Money.Json.class })
    static class Application {

        private static final DataSource database = new DriverManagerDataSource(H2Databases.url());

        @Bean
        DataSource database() {
            return database;
        }

    }

}
