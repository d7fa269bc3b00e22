package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.UUID;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TwoHubsApplication;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that each hub has its own maps, with its own durability and split-brain
 * protection.
 */
@Tag("configuration")
@Tag("cluster")
@Tag("database")
@Tag("extended")
class SeveralHubsMapsClusterTest {

    private static final TwoHubsApplication.Room.Args SEATS = new TwoHubsApplication.Room.Args(4);

    @AutoClose
    private final TestApplications applications = new TestApplications();

    private ConfigurableApplicationContext start(Class<?> application, String... properties) {
        return this.applications.start(application, TestCluster.merge(List.of(TwoHubsApplication.HUBS), properties));
    }

    private static ProcessHubTemplate hub(ConfigurableApplicationContext application, String name) {
        return application.getBean(name, ProcessHubTemplate.class);
    }

    private static List<String> running(ProcessHubTemplate hub) {
        return hub.children(Scope.LOCAL).stream().map((row) -> row.key().value()).toList();
    }

    @Test
    void onlyChildrenOfDurableHubSurviveLossOfAllMembers() {
        String[] properties = { "test.database=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                "processhub.durability.store=jdbc", "processhub.hubs.games.durability.store=none",
                "processhub.durability.cluster-settle=1s" };
        ConfigurableApplicationContext first = start(WithDatabase.class, properties);
        hub(first, "prices").start(ChildSpec.of("p", "session", null)).join().orThrow();
        hub(first, "games").start(ChildSpec.of("g", "session", SEATS)).join().orThrow();
        this.applications.killAll();
        ConfigurableApplicationContext next = start(WithDatabase.class, properties);
        await().untilAsserted(() -> assertThat(running(hub(next, "prices"))).containsExactly("p"));
        assertThat(hub(next, "games").find("g")).isEmpty();
    }

    @Test
    void applicationConfigIsCompletedForEachHub() {
        ConfigurableApplicationContext application = start(WithConfig.class,
                "processhub.hubs.games.partition-tolerance.strategy=majority-quorum");
        HazelcastInstance hazelcast = application.getBean(HazelcastInstance.class);
        assertThat(hazelcast.getConfig().getProperty("own")).isEqualTo("yes");
        assertThat(hazelcast.getConfig().getSplitBrainProtectionConfigs())
            .containsOnlyKeys(HazelcastConfigs.registryName("games"));
        await().until(() -> hub(application, "games").quorum().held());
        hub(application, "prices").start(ChildSpec.of("p", "session", null)).join().orThrow();
        hub(application, "games").start(ChildSpec.of("g", "session", SEATS)).join().orThrow();
        assertThat(running(hub(application, "games"))).containsExactly("g");
    }

    @PlainApplication
    @Import({ TwoHubsApplication.Feed.class, TwoHubsApplication.Room.class, TestApplications.Database.class })
    static class WithDatabase {

    }

    @PlainApplication
    @Import({ TwoHubsApplication.Feed.class, TwoHubsApplication.Room.class })
    static class WithConfig {

        @Bean
        Config hazelcastConfig(Environment environment) {
            return TestApplications.applicationConfig(environment)
                .setProperty("own", "yes")
                .setProperty("hazelcast.heartbeat.interval.seconds", "1");
        }

    }

}
