package io.processhub.internal.spring.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests children that depend on resources that the application starts late and closes
 * early.
 */
@Tag("supervision")
@Tag("configuration")
@Tag("handover")
@Tag("extended")
@Tag("scaled")
class ApplicationLifecycleJvmTest {

    private static final int CHILDREN = 60;

    /** The exceptions thrown by children on all members. */
    private static final Queue<Throwable> FAILURES = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void clearFailures() {
        FAILURES.clear();
    }

    private static String[] children() {
        List<String> properties = new ArrayList<>();
        for (int i = 0; i < CHILDREN; i++) {
            properties.add("processhub.children[" + i + "].id=courier" + i);
            properties.add("processhub.children[" + i + "].type=courier");
            properties.add("processhub.children[" + i + "].restart=temporary");
        }
        return properties.toArray(String[]::new);
    }

    @Test
    void childrenMoveToAnotherMemberWhileContextIsStopped() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).properties(children()).start(2)) {
            await().untilAsserted(() -> assertThat(cluster.awaitAllRunning()).hasSize(CHILDREN));
            TestMember first = cluster.members().getFirst();
            TestMember second = cluster.members().getLast();
            first.context().stop();
            assertThat(cluster.awaitAllRunning()).hasSize(CHILDREN).values().containsOnly(second);
            first.context().start();
            await().until(() -> !first.hub().children(Scope.LOCAL).isEmpty());
            assertThat(cluster.awaitAllRunning()).hasSize(CHILDREN);
            assertThat(FAILURES).isEmpty();
        }
    }

    /** Spring pauses a cached test context while another one is in use. */
    @Test
    void childrenWaitWhileTheirContextIsPaused() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).properties(children()).start(1)) {
            cluster.hub().start(ChildSpec.of("by hand", Courier.class)).join().orThrow();
            await().untilAsserted(() -> assertThat(cluster.awaitAllRunning()).hasSize(CHILDREN + 1));
            ConfigurableApplicationContext context = cluster.members().getFirst().context();
            context.pause();
            assertThat(cluster.running("by hand")).isEmpty();
            context.restart();
            assertThat(cluster.awaitAllRunning()).hasSize(CHILDREN + 1);
            assertThat(FAILURES).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void childrenMayUseBeansOfParentContext(boolean parentCloses) {
        try (ConfigurableApplicationContext parent = TestApplications
            .run(new SpringApplicationBuilder(Application.class), "processhub.enabled=false");
                ConfigurableApplicationContext context = TestApplications.run(
                        new SpringApplicationBuilder(Couriers.class).parent(parent),
                        new TestCluster().properties(children()))) {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            await().until(() -> hub.children(Scope.LOCAL).size() == CHILDREN);
            (parentCloses ? parent : context).close();
            assertThat(FAILURES).isEmpty();
        }
    }

    /**
     * Resources with their own JVM shutdown hooks close concurrently with the context.
     */
    @Tag("long")
    @Test
    void noChildIsLostWhenAJvmGetsASigterm() throws Exception {
        try (TestApplications applications = new TestApplications();
                TestJvm other = TestJvm.of(WithShutdownHook.class)
                    .start(applications.cluster
                        .properties(TestCluster.merge(List.of(TestCluster.LONG_LEASE), children())))) {
            other.awaitLog("60 started");
            ProcessHubTemplate hub = applications.start(Application.class, children())
                .getBean(ProcessHubTemplate.class);
            await().until(() -> !hub.children(Scope.LOCAL).isEmpty());

            assertThat(other.stop()).isEqualTo(128 + 15);

            await().untilAsserted(() -> assertThat(hub.children(Scope.LOCAL)).hasSize(CHILDREN));
            assertThat(other.log()).contains("Leaving after").doesNotContain("before all children", "failed");
            assertThat(FAILURES).isEmpty();
        }
    }

    /**
     * An application with a shutdown hook that closes a resource as soon as the JVM
     * starts to exit.
     */
    static class WithShutdownHook extends Application {

        public static void main(String[] args) {
            Dependencies surroundings = new SpringApplicationBuilder(WithShutdownHook.class)
                .web(WebApplicationType.NONE)
                .run(args)
                .getBean(Dependencies.class);
            Runtime.getRuntime().addShutdownHook(new Thread(surroundings::stop));
        }

    }

    @HubProcess("courier")
    static class Courier implements ChildProcess<Void> {

        private final Dependencies surroundings;

        private final ThreadPoolTaskScheduler scheduler;

        Courier(Dependencies surroundings, ThreadPoolTaskScheduler scheduler) {
            this.surroundings = surroundings;
            this.scheduler = scheduler;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            try {
                while (child.isActive()) {
                    this.scheduler.submit(this.surroundings::use).get();
                    Thread.sleep(LongRun.size(30, 1));
                }
            }
            catch (InterruptedException ex) {
                throw ex;
            }
            catch (Exception ex) {
                FAILURES.add(ex);
                throw ex;
            }
        }

    }

    /**
     * Simulates a client connection and a cache that a runner fills and a
     * {@link ContextClosedEvent} clears.
     */
    static class Dependencies implements SmartLifecycle {

        private final AtomicBoolean connected = new AtomicBoolean();

        private final AtomicBoolean filled = new AtomicBoolean();

        void use() {
            if (!this.connected.get() || !this.filled.get()) {
                throw new IllegalStateException("connected: " + this.connected + ", filled: " + this.filled);
            }
        }

        @Override
        public void start() {
            this.connected.set(true);
        }

        @Override
        public void stop() {
            this.connected.set(false);
        }

        @Override
        public boolean isRunning() {
            return this.connected.get();
        }

        @EventListener
        @Order(Ordered.HIGHEST_PRECEDENCE)
        void on(ContextClosedEvent event) {
            this.filled.set(false);
        }

    }

    @PlainApplication
    @Import(Courier.class)
    static class Couriers {

    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({ Courier.class, Dependencies.class })
    static class Application {

        @Bean
        ThreadPoolTaskScheduler scheduler() {
            return new ThreadPoolTaskScheduler();
        }

        @Bean
        ApplicationRunner runner(Dependencies surroundings) {
            return (arguments) -> surroundings.filled.set(true);
        }

    }

}
