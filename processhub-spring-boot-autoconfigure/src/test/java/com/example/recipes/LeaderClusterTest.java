package com.example.recipes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import jakarta.jms.ConnectionFactory;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.MessageListenerContainer;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the manual's leader recipe with its documented settings on two members, with
 * Spring's JMS container and an embedded broker.
 */
@Tag("project")
@Tag("supervision")
@Tag("replicas")
@Tag("extended")
class LeaderClusterTest {

    private static final ConnectionFactory CONNECTIONS = new ActiveMQConnectionFactory("vm://orders?create=false");

    private final BrokerService broker = new BrokerService();

    private ClusterTestKit cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        this.broker.setBrokerName("orders");
        this.broker.setPersistent(false);
        this.broker.setUseJmx(false);
        this.broker.setUseShutdownHook(false);
        this.broker.start();
        String settings = Files.readString(Path.of("../docs/guides/recipes.md")).split("```yaml\n")[1].split("```")[0];
        Path file = Files.writeString(directory.resolve("application.yml"), settings);
        this.cluster = TestApplications.kit(Listening.class)
            .properties("processhub.preset=database", "processhub.durability.initialize-schema=always",
                    "test.database=" + H2Databases.url(), "spring.config.location=" + file.toUri())
            .start(2);
        this.cluster.awaitAllRunning();
    }

    @AfterEach
    void stop() throws Exception {
        this.cluster.close();
        this.broker.stop();
    }

    @Test
    void listenerRunsOnOneMemberThroughAFailureAndAKill() {
        TestMember first = awaitListening();
        container(first).stop();
        assertThat(awaitListening()).isSameAs(first);

        this.cluster.kill(first);
        awaitOrderOn(awaitListening());
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void nextListenerWaitsForTheOrderInProgress(boolean shutdown) {
        TestMember first = awaitListening();
        TestMember next = otherThan(first);
        MessageListenerContainer stopping = container(first);
        CompletableFuture<Void> processed = new CompletableFuture<>();
        first.bean(Orders.class).processed = processed;
        awaitOrderOn(first);

        // The shutdown occupies the common pool on two cores, which must not delay the
        // stop.
        CompletableFuture<Void> move = shutdown ? CompletableFuture.runAsync(() -> this.cluster.leave(first))
                : this.cluster.hub().move("leader", next.hub().localMember().id());
        try {
            await().until(() -> !stopping.isRunning());
            await().during(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(container(next).isRunning()).isFalse());
        }
        finally {
            processed.complete(null);
            move.join();
        }
        awaitOrderOn(next);
        // The stopped listener must not prefetch its share.
        awaitOrderOn(next);
    }

    @Test
    void anotherMemberTakesOverIfTheListenerCannotStart() {
        TestMember first = awaitListening();
        first.bean(Orders.class).startFails = true;
        container(first).stop();

        awaitOrderOn(awaitListening());
        assertThat(container(first).isRunning()).isFalse();
    }

    private TestMember otherThan(TestMember member) {
        return this.cluster.members().stream().filter((other) -> other != member).findFirst().orElseThrow();
    }

    private static MessageListenerContainer container(TestMember member) {
        return member.bean(JmsListenerEndpointRegistry.class).getListenerContainer("orders");
    }

    private TestMember awaitListening() {
        List<TestMember> listening = await().until(
                () -> this.cluster.members().stream().filter((member) -> container(member).isRunning()).toList(),
                (members) -> !members.isEmpty());
        assertThat(listening).hasSize(1);
        return listening.getFirst();
    }

    private static void awaitOrderOn(TestMember member) {
        List<String> received = member.bean(Orders.class).received;
        String order = "order-" + received.size();
        new JmsTemplate(CONNECTIONS).convertAndSend("orders", order);
        await().until(() -> received.contains(order));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableJms
    @Import({ Leader.class, Orders.class, TestApplications.Database.class })
    static class Listening {

        @Bean
        DefaultJmsListenerContainerFactory jmsListenerContainerFactory(Orders orders) {
            DefaultJmsListenerContainerFactory factory = new DefaultJmsListenerContainerFactory() {

                @Override
                protected DefaultMessageListenerContainer createContainerInstance() {
                    return new DefaultMessageListenerContainer() {

                        @Override
                        public void start() {
                            Assert.state(!orders.startFails, "The broker refuses this member");
                            super.start();
                        }

                    };
                }

            };
            factory.setConnectionFactory(CONNECTIONS);
            factory.setAutoStartup(false);
            factory.setReceiveTimeout(100L);
            return factory;
        }

    }

    static class Orders {

        final List<String> received = new CopyOnWriteArrayList<>();

        volatile CompletableFuture<Void> processed = CompletableFuture.completedFuture(null);

        volatile boolean startFails;

        @JmsListener(id = "orders", destination = "orders")
        void process(String order) {
            this.received.add(order);
            this.processed.join();
        }

    }

}
