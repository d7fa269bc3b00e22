package io.processhub.test;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.aot.TestContextAotGenerator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a hub in a Spring test context is isolated by default. The nested classes
 * stand for an application's test classes.
 */
@Tag("test-kits")
@Tag("extended")
class IsolationByDefaultJvmTest {

    private static final Set<Class<?>> TESTS = new HashSet<>();

    /**
     * The application name shared by the live application and all contexts, which would
     * make them join each other without isolation.
     */
    private static final String NAME = "name-" + UUID.randomUUID();

    @Test
    void cachedContextsAndLiveApplicationDoNotJoinEachOther() throws Exception {
        try (TestJvm live = TestJvm.of(LiveApplication.class)
            .start("spring.application.name=" + NAME, "spring.main.web-application-type=none",
                    "spring.main.banner-mode=off", "processhub.children[0].id=live",
                    "processhub.children[0].type=idle")) {
            awaitResponse(live, "before: 1 member, [live]");
            ProcessHubTemplate one = hub(Plain.class);
            ProcessHubTemplate other = hub(WithAnotherBean.class);
            assertThat(one).isNotSameAs(other);
            start(one, "one");
            start(other, "other");
            assertThat(Stream.of(one, other)).allSatisfy((hub) -> {
                assertThat(hub.members()).hasSize(1);
                assertThat(hub.children(Scope.LOCAL)).hasSize(20).isEqualTo(hub.children());
            });
            awaitResponse(live, "after: 1 member, [live]");
        }
    }

    private static void awaitResponse(TestJvm live, String answer) {
        await().pollInterval(Duration.ofMillis(100)).untilAsserted(() -> {
            live.standardInput().write(answer.substring(0, answer.indexOf(':')) + "\n");
            live.standardInput().flush();
            assertThat(live.log()).contains(answer);
        });
    }

    private static void start(ProcessHubTemplate hub, String prefix) {
        hub.startAll(IntStream.range(0, 20)
            .mapToObj((number) -> ChildSpec.of(prefix + number, SleepingChild.class))
            .toList()).join().orThrow();
    }

    private static ApplicationContext context(Class<?> test) {
        TESTS.add(test);
        return new TestContextManager(test).getTestContext().getApplicationContext();
    }

    /**
     * Spring would otherwise cache the contexts, and their members, until the JVM exits.
     */
    @AfterAll
    static void closeContexts() {
        TESTS.forEach((test) -> new TestContextManager(test).getTestContext()
            .markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
    }

    private static ProcessHubTemplate hub(Class<?> test) {
        return context(test).getBean(ProcessHubTemplate.class);
    }

    @Test
    void equalTestsShareAContext() {
        assertThat(context(Plain.class)).isSameAs(context(LikePlain.class));
    }

    @Test
    void contextsWithSameExplicitClusterNameJoin() {
        ProcessHubTemplate one = hub(WithClusterName.class);
        ProcessHubTemplate other = hub(WithSameClusterName.class);
        await().untilAsserted(() -> assertThat(List.of(one.members().size(), other.members().size())).containsOnly(2));
    }

    @Tag("long")
    @Test
    void applicationClusterSizeRequirementsAreIgnored() {
        ProcessHubTemplate hub = hub(WithLargeClusterSettings.class);
        assertThat(hub.quorum().required()).isOne();
        start(hub, "large");
        assertThat(context(WithSeveralHubs.class).getBeansOfType(ProcessHubTemplate.class).values()).hasSize(2)
            .allSatisfy((each) -> start(each, "several"));
    }

    @Test
    void applicationHazelcastConfigurationIsIsolated() {
        ApplicationContext one = context(OnOwnHazelcast.class);
        ApplicationContext other = context(OnOwnHazelcastToo.class);
        assertThat(Stream.of(one, other).map((context) -> context.getBean(HazelcastInstance.class)))
            .doesNotHaveDuplicates()
            .allSatisfy((instance) -> {
                assertThat(instance.getConfig().getClusterName()).startsWith("test-");
                assertThat(instance.getCluster().getMembers()).hasSize(1);
            });
        start(one.getBean(ProcessHubTemplate.class), "own");
    }

    @Test
    void contextsWithoutSpringBootOrWithoutHubStillStart() {
        assertThat(hub(WithoutBoot.class).members()).hasSize(1);
        assertThat(context(WithoutHub.class).getBeanProvider(ProcessHubTemplate.class).stream()).isEmpty();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void isolationCausesNoWarning(CapturedOutput output) {
        assertThat(hub(WithFreshContext.class).members()).hasSize(1);
        assertThat(output).contains("Started " + getClass().getSimpleName())
            .doesNotContain("No join method is enabled");
    }

    @Test
    void closingContextLeavesNoMemberOrThread() {
        TestContextManager test = new TestContextManager(Dirty.class);
        String cluster = test.getTestContext()
            .getApplicationContext()
            .getEnvironment()
            .getRequiredProperty("processhub.cluster.name");
        assertThat(members(cluster)).hasSize(1);
        ((ConfigurableApplicationContext) test.getTestContext().getApplicationContext()).close();
        assertThat(members(cluster)).isEmpty();
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet()).extracting(Thread::getName)
            .noneMatch((name) -> name.contains(cluster)));
    }

    private static Stream<HazelcastInstance> members(String cluster) {
        return Hazelcast.getAllHazelcastInstances()
            .stream()
            .filter((instance) -> instance.getConfig().getClusterName().equals(cluster));
    }

    @Test
    void testsCanBeProcessedAheadOfTime() {
        InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
        new TestContextAotGenerator(files).processAheadOfTime(Stream.of(Plain.class));
        assertThat(files.getGeneratedFiles(GeneratedFiles.Kind.SOURCE)).isNotEmpty();
    }

    /** Sets the same application name as the live application. */
    static class Named {

        @DynamicPropertySource
        static void name(DynamicPropertyRegistry registry) {
            registry.add("spring.application.name", () -> NAME);
        }

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE)
    static class Plain extends Named {

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE)
    static class LikePlain extends Named {

    }

    @SpringBootTest(classes = { LiveApplication.class, AnotherBean.class }, webEnvironment = WebEnvironment.RANDOM_PORT)
    static class WithAnotherBean extends Named {

    }

    @Configuration(proxyBeanMethods = false)
    static class AnotherBean {

        @Bean
        String another() {
            return "another";
        }

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE)
    static class WithClusterName {

        private static final int PORT = FreePorts.first(10);

        @DynamicPropertySource
        static void name(DynamicPropertyRegistry registry) {
            registry.add("processhub.cluster.name", () -> NAME);
            registry.add("processhub.cluster.port", () -> PORT);
        }

    }

    @SpringBootTest(classes = { LiveApplication.class, AnotherBean.class }, webEnvironment = WebEnvironment.NONE)
    static class WithSameClusterName extends WithClusterName {

    }

    /** Loads a file that stands for an application's production configuration. */
    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE,
            properties = "spring.config.location=classpath:large-cluster.yml")
    static class WithLargeClusterSettings {

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE,
            properties = "spring.config.location=classpath:large-hubs.yml")
    static class WithSeveralHubs {

    }

    @SpringBootTest(classes = { LiveApplication.class, OwnHazelcast.class }, webEnvironment = WebEnvironment.NONE)
    static class OnOwnHazelcast {

    }

    @SpringBootTest(classes = { LiveApplication.class, OwnHazelcast.class, AnotherBean.class },
            webEnvironment = WebEnvironment.NONE)
    static class OnOwnHazelcastToo {

    }

    @Configuration(proxyBeanMethods = false)
    static class OwnHazelcast {

        @Bean
        Config hazelcastConfig() {
            Config config = new Config("own").setClusterName(NAME);
            config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
            config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
            config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1");
            return config;
        }

    }

    @ContextConfiguration(classes = WithoutBoot.Application.class)
    static class WithoutBoot {

        @Configuration(proxyBeanMethods = false)
        @EnableAutoConfiguration
        @Import(SleepingChild.class)
        static class Application {

        }

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE)
    @TestPropertySource(properties = "processhub.enabled=false")
    static class WithoutHub {

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE, properties = "calm=true")
    static class WithFreshContext {

    }

    @SpringBootTest(classes = LiveApplication.class, webEnvironment = WebEnvironment.NONE, properties = "dirty=true")
    static class Dirty {

    }

}
