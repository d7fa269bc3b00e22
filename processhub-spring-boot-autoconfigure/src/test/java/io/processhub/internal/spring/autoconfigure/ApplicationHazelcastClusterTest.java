package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.FixedPlacement;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.HazelcastMembers.OwnInstance;
import io.processhub.support.TestApplications;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests applications that use Hazelcast themselves. */
@Tag("cluster")
@Tag("configuration")
class ApplicationHazelcastClusterTest {

    private final ApplicationContextRunner runnerWithoutBootsModule = TestApplications.runner()
        .withUserConfiguration(Ticker.class);

    private final ApplicationContextRunner runner = this.runnerWithoutBootsModule
        .withConfiguration(AutoConfigurations.of(HazelcastAutoConfiguration.class));

    @Test
    void applicationConfigIsCompletedAndUsed() {
        this.runner.withUserConfiguration(OwnConfig.class).run((context) -> {
            assertThat(context).hasSingleBean(HazelcastInstance.class);
            assertThat(context.getBean(HazelcastInstance.class).getName()).startsWith("own-");
            assertThat(instanceOfHub(context)).isSameAs(context.getBean(HazelcastInstance.class));
            startAChild(context);
        });
    }

    @Test
    void applicationConfigIsUsedWithoutBootHazelcastModule() {
        this.runnerWithoutBootsModule.withClassLoader(new FilteredClassLoader("org.springframework.boot.hazelcast"))
            .withUserConfiguration(OwnConfig.class)
            .run((context) -> {
                assertThat(instanceOfHub(context).getName()).startsWith("own-");
                startAChild(context);
            });
    }

    @Test
    void suitableApplicationInstanceIsUsed() {
        this.runner.withUserConfiguration(OwnInstance.class).run((context) -> {
            assertThat(instanceOfHub(context)).isSameAs(context.getBean("instance"));
            startAChild(context);
        });
    }

    @Test
    void instanceThatIsNotDefaultCandidateIsIgnored() {
        this.runner.withUserConfiguration(InstanceForOtherPurposes.class).run((context) -> {
            assertThat(instanceOfHub(context)).isNotSameAs(context.getBean("instance"));
            startAChild(context);
        });
    }

    /** The client is configured for an unrelated cluster that is not running. */
    @Test
    void hubStartsOwnMemberWhenApplicationHasClient() {
        this.runner.withUserConfiguration(Client.class).run((context) -> {
            assertThat(context).hasSingleBean(HazelcastInstance.class);
            assertThat(context.getBean(HazelcastInstance.class)).isSameAs(context.getBean("client"))
                .isNotSameAs(instanceOfHub(context));
            startAChild(context);
            context.getBean(HazelcastInstance.class).shutdown();
            assertThat(HubNode.isMember(context.getBean(HazelcastInstance.class))).isFalse();
        });
    }

    @Test
    @Tag("variation")
    void applicationConfigFileIsCompletedAndUsed() {
        this.runner.withPropertyValues("spring.hazelcast.config=classpath:own-hazelcast.xml").run((context) -> {
            assertThat(instanceOfHub(context)).isSameAs(context.getBean(HazelcastInstance.class));
            assertThat(instanceOfHub(context).getConfig().getProperty("own")).isEqualTo("yes");
            startAChild(context);
        });
    }

    private static HazelcastInstance instanceOfHub(ApplicationContext context) {
        return context.getBean(HubNode.class).hazelcast();
    }

    private static void startAChild(ApplicationContext context) {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", Ticker.class, new Ticker.Args(Duration.ofHours(1), 0))).join().orThrow();
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnConfig {

        @Bean
        Config config(Environment environment) {
            return TestApplications.applicationConfig(environment)
                .setInstanceName("own-" + environment.getProperty("processhub.cluster.name"));
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class InstanceForOtherPurposes {

        @Bean(defaultCandidate = false)
        HazelcastInstance instance() {
            return Hazelcast.newHazelcastInstance(HazelcastMembers.singleMemberConfig());
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class Client {

        @Bean(destroyMethod = "shutdown")
        HazelcastInstance client() {
            ClientConfig config = new ClientConfig().setClusterName("elsewhere");
            config.getNetworkConfig().addAddress("127.0.0.1:" + FixedPlacement.ports());
            config.getConnectionStrategyConfig().setAsyncStart(true);
            return HazelcastClient.newHazelcastClient(config);
        }

    }

}
