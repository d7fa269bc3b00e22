package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.Objects;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.internal.Hub;
import io.processhub.support.FixedPlacement;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.contributor.HealthContributorAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.health.registry.HealthContributorRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for {@link HubHealthIndicator}. */
@Tag("actuator")
@Tag("quorum")
class HubHealthClusterTest {

    private final ApplicationContextRunner runner = TestApplications.runner()
        .withConfiguration(AutoConfigurations.of(HubHealthAutoConfiguration.class));

    @Test
    void aHubThatRunsIsUp() {
        this.runner
            .withConfiguration(AutoConfigurations.of(HealthContributorAutoConfiguration.class,
                    HealthContributorRegistryAutoConfiguration.class))
            .run((context) -> {
                assertThat(context.getBean(HealthContributorRegistry.class).getContributor("processHub"))
                    .isInstanceOf(CompositeHealthContributor.class);
                Health health = indicator(context).health();
                assertThat(health.getStatus()).isEqualTo(Status.UP);
                assertThat(health.getDetails()).containsEntry("members", 1).doesNotContainKey("unreachedPeers");
            });
    }

    @Tag("extended")
    @Test
    void unreachedPeersAreListedUntilOneJoins() {
        int first = FixedPlacement.ports();
        ApplicationContextRunner listed = this.runner.withPropertyValues("processhub.cluster.join.mode=tcp",
                "processhub.cluster.join.members=localhost:%d,localhost:%d".formatted(first, first + 1));
        listed.withPropertyValues("processhub.cluster.port=" + first).run((context) -> {
            HubHealthIndicator indicator = indicator(context);
            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
            assertThat(indicator.health().getDetails()).containsEntry("unreachedPeers",
                    List.of("localhost:%1$d (127.0.0.1:%1$d)".formatted(first + 1)));
            listed.withPropertyValues("processhub.cluster.port=" + (first + 1)).run((second) -> {
                assertThat(indicator.health().getDetails()).doesNotContainKey("unreachedPeers");
                assertThat(indicator(second).health().getDetails()).doesNotContainKey("unreachedPeers");
            });
        });
    }

    @Test
    void aHubThatHasLostItsClusterIsDown() {
        this.runner.run((context) -> {
            context.getBean("processHubHazelcastInstance", HazelcastInstance.class).getLifecycleService().terminate();
            HubHealthIndicator indicator = indicator(context);
            await().untilAsserted(() -> assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN));
            assertThat(indicator.health().getDetails().get("reason")).asString().contains("restart the application");
        });
    }

    @Test
    void aHubThatIsNotStartedYetIsOutOfService() {
        this.runner.withUserConfiguration(EarlyHealthCheck.class)
            .run((context) -> assertThat(context.getBean(EarlyHealthCheck.class).status)
                .isEqualTo(Status.OUT_OF_SERVICE));
    }

    @Test
    void aHubThatWasStoppedIsNotDown() {
        this.runner.run((context) -> {
            HubHealthIndicator indicator = indicator(context);
            context.getSourceApplicationContext().stop();
            assertThat(indicator.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
        });
    }

    @Test
    void pausedMovesAreReported() {
        this.runner.run((context) -> {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            HubHealthIndicator indicator = indicator(context);
            assertThat(indicator.health().getDetails()).doesNotContainKey("movesPaused");
            hub.pauseMoves();
            await().untilAsserted(() -> assertThat(indicator.health().getDetails()).containsEntry("movesPaused", true));
            hub.resumeMoves();
            await().untilAsserted(() -> assertThat(indicator.health().getDetails()).doesNotContainKey("movesPaused"));
        });
    }

    @Test
    void aHubThatWasDrainedIsNotDown() {
        this.runner.run((context) -> {
            context.getBean(Hub.class).drain().join();
            HubHealthIndicator indicator = indicator(context);
            await().until(() -> !context.getBean(Hub.class).isAlive());
            assertThat(indicator.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
        });
    }

    @Test
    void childThatHasNeverWorkedAnywhereIsListedAndLeavesItsMemberUp() {
        ApplicationContextRunner failing = this.runner.withUserConfiguration(Broken.class)
            .withPropertyValues("processhub.children[0].id=a", "processhub.children[0].type=broken",
                    "management.endpoint.processhub.show-values=always");
        failing.run((context) -> {
            HubHealthIndicator indicator = indicator(context);
            await().until(() -> indicator.health().getDetails().containsKey("failing"));
            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
            assertThat(indicator.health().getDetails()).hasEntrySatisfying("restarting",
                    (restarting) -> assertThat(restarting).asString()
                        .contains("count=1", "children=[a]", "no such market"));
        });
        this.runner.withPropertyValues("management.health.processhub.failing-share=2")
            .run((context) -> assertThat(context).getFailure()
                .rootCause()
                .hasMessage("failing-share: 2.0 (expected: 0 to 1)"));
    }

    @Test
    void hubWithoutQuorumIsOutOfServiceAndReportsVisibleMembers() {
        withQuorumOfTwo().run((context) -> {
            Health health = indicator(context).health();
            assertThat(health.getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
            assertThat(health.getDetails()).containsEntry("visible", 1)
                .containsEntry("required", 2)
                .hasEntrySatisfying("reason", (reason) -> assertThat(reason).asString().startsWith("no quorum"));
        });
    }

    @Test
    void indicatorCanBeDisabled() {
        this.runner.withPropertyValues("management.health.processhub.enabled=false")
            .run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(HealthContributor.class));
    }

    /** Return a runner for a member that requires a quorum of two. */
    private ApplicationContextRunner withQuorumOfTwo() {
        return this.runner.withPropertyValues("processhub.cluster.join.mode=auto",
                "processhub.partition-tolerance.strategy=static-quorum",
                "processhub.partition-tolerance.static-quorum.quorum-size=2");
    }

    /** Return the indicator of the default hub. */
    private static HubHealthIndicator indicator(ApplicationContext context) {
        return indicator(context.getBean("processHubHealthContributor", CompositeHealthContributor.class));
    }

    private static HubHealthIndicator indicator(CompositeHealthContributor hubs) {
        return (HubHealthIndicator) Objects.requireNonNull(hubs.getContributor("default"));
    }

    @HubProcess("broken")
    static class Broken extends SleepingChild {

        Broken() {
            throw new IllegalStateException("no such market");
        }

    }

    /**
     * Checks health after all singletons are created but before any lifecycle bean
     * starts.
     */
    static class EarlyHealthCheck implements SmartInitializingSingleton {

        private final CompositeHealthContributor hubs;

        private Status status = Status.UNKNOWN;

        EarlyHealthCheck(CompositeHealthContributor hubs) {
            this.hubs = hubs;
        }

        @Override
        public void afterSingletonsInstantiated() {
            this.status = indicator(this.hubs).health().getStatus();
        }

    }

}
