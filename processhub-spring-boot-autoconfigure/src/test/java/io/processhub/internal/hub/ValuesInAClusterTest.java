package io.processhub.internal.hub;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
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
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests values of many types on every path between real members. */
class ValuesInAClusterTest {

    private static final Baggage BAGGAGE = Baggage.full();

    @Test
    void argumentsMessagesAndStateSurviveCallsRestartMoveTakeoverAndOutage() throws Exception {
        try (ClusterTestKit cluster = ClusterTestKit.of(Application.class)
            .properties("spring.main.web-application-type=none", "processhub.durability.store=jdbc",
                    "processhub.durability.checkpoint-delay=0s", "processhub.migration.strategy=hot-swap",
                    "processhub.migration.hot-swap.handover=true", "processhub.children[0].id=of-yaml",
                    "processhub.children[0].type=priced", "processhub.children[0].args.price=12345678901234567.890",
                    "processhub.children[0].args.steps=0.10,0.25", "processhub.children[0].args.every=1h")
            .start(2)) {
            cluster.hub().start(ChildSpec.of("porter", Porter.class, BAGGAGE)).get(30, TimeUnit.SECONDS).orThrow();
            TestMember first = cluster.awaitRunning("porter");
            for (TestMember member : cluster.members()) {
                PorterApi porter = member.hub().client(PorterApi.class, "porter");
                assertThat(porter.args()).isEqualTo(BAGGAGE);
                assertThat(porter.echo(BAGGAGE)).isEqualTo(BAGGAGE);
                assertThat(member.hub().ask("porter", BAGGAGE, Baggage.class).get(30, TimeUnit.SECONDS))
                    .isEqualTo(BAGGAGE);
                assertThat(member.hub().client(PricedApi.class, "of-yaml").args())
                    .isEqualTo(new Prices(new BigDecimal("12345678901234567.890"),
                            List.of(new BigDecimal("0.10"), new BigDecimal("0.25")), Duration.ofHours(1)));
            }
            client(cluster.hub()).keep(BAGGAGE);
            client(cluster.hub()).fail();
            await().until(() -> cluster.hub().activeReplica("porter").orElseThrow().incarnation() > 1);
            assertThat(client(cluster.hub()).kept()).as("after a restart").isEqualTo(BAGGAGE);
            TestMember other = cluster.members().stream().filter((member) -> member != first).findFirst().orElseThrow();
            cluster.hub().move("porter", other.hub().localMember().id()).get(30, TimeUnit.SECONDS);
            assertThat(client(cluster.hub()).kept()).as("after a move").isEqualTo(BAGGAGE);
            cluster.kill(other);
            assertThat(cluster.awaitRunningElsewhere("porter", other)).isSameAs(first);
            assertThat(client(first.hub()).kept()).as("after a takeover").isEqualTo(BAGGAGE);
            assertThat(client(first.hub()).args()).isEqualTo(BAGGAGE);
            List.copyOf(cluster.members()).forEach(cluster::kill);
            cluster.start(1).awaitRunning("porter");
            assertThat(client(cluster.hub()).kept()).as("after all members were down").isEqualTo(BAGGAGE);
            assertThat(client(cluster.hub()).args()).isEqualTo(BAGGAGE);
        }
    }

    private static PorterApi client(ProcessHubTemplate hub) {
        return hub.client(PorterApi.class, "porter", Duration.ofSeconds(30));
    }

    interface PorterApi {

        Baggage args();

        Baggage echo(Baggage baggage);

        void keep(Baggage baggage);

        @Nullable Baggage kept();

        void fail();

    }

    @HubProcess("porter")
    static class Porter implements ChildProcess<Baggage>, Handover<Baggage>, MessageReceiver<Baggage>, PorterApi {

        private final CompletableFuture<ChildContext<Baggage>> begun = new CompletableFuture<>();

        private final CountDownLatch failing = new CountDownLatch(1);

        private volatile @Nullable Baggage state;

        @Override
        public void run(ChildContext<Baggage> child) throws InterruptedException {
            this.begun.complete(child);
            this.failing.await();
            throw new IllegalStateException("as it was told");
        }

        @Override
        public Baggage args() {
            return this.begun.join().args();
        }

        @Override
        public Baggage echo(Baggage baggage) {
            return baggage;
        }

        @Override
        public Object receive(Baggage baggage) {
            return baggage;
        }

        @Override
        public void keep(Baggage baggage) {
            this.begun.join().checkpoint(baggage);
            this.state = baggage;
        }

        @Override
        public @Nullable Baggage kept() {
            return this.state;
        }

        @Override
        public void fail() {
            this.failing.countDown();
        }

        @Override
        public Baggage exportState() {
            return Objects.requireNonNull(this.state);
        }

        @Override
        public void importState(Baggage state) {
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

        private static final DataSource database = new DriverManagerDataSource(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

        @Bean
        DataSource database() {
            return database;
        }

    }

}
