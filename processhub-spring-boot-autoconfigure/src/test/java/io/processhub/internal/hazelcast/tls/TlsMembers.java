package io.processhub.internal.hazelcast.tls;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.actuate.HubMetricsAutoConfiguration;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.awaitility.Awaitility.await;

/** Starts applications in the background, because their startup may block. */
final class TlsMembers implements AutoCloseable {

    final TestCluster cluster = new TestCluster();

    private final List<Starting> members = new CopyOnWriteArrayList<>();

    /** Start a member and wait until it is ready. */
    Starting start(String... properties) {
        return begin(properties).awaitReady();
    }

    Starting begin(String... properties) {
        return beginAt(this.cluster.port(), properties);
    }

    Starting beginAt(int port, String... properties) {
        Starting member = new Starting(TestCluster.merge(
                List.of(this.cluster.properties(TestCluster.LONG_LEASE, "processhub.cluster.port=" + port)),
                properties));
        this.members.add(member);
        return member;
    }

    static void awaitCluster(Starting... members) {
        await().until(() -> Stream.of(members).allMatch((member) -> member.hub().members().size() == members.length));
    }

    @Override
    public void close() {
        this.members.reversed().forEach(Starting::close);
    }

    /** An application that may still be starting. */
    static final class Starting {

        private final CompletableFuture<ConfigurableApplicationContext> created = new CompletableFuture<>();

        private final CompletableFuture<ConfigurableApplicationContext> ready = new CompletableFuture<>();

        private final Thread thread;

        Starting(String[] properties) {
            SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
                .initializers((ConfigurableApplicationContext context) -> this.created.complete(context));
            this.thread = Thread.ofPlatform().start(() -> {
                try {
                    this.ready.complete(TestApplications.run(application, properties));
                }
                catch (RuntimeException ex) {
                    this.ready.completeExceptionally(ex);
                }
            });
        }

        Starting awaitReady() {
            await().until(this.ready::isDone);
            this.ready.join();
            return this;
        }

        /** Wait until the member reports that its TLS settings block its start. */
        Starting awaitBlocked() {
            await().until(() -> isBlocked() || hasStarted());
            return this;
        }

        boolean isBlocked() {
            return this.created.isDone()
                    && this.created.join().getBeanFactory().containsSingleton("processHubGathering")
                    && bean(TlsStatus.class).startBlockedBy() != null;
        }

        /** Return whether the member is ready. Throws the cause if its startup failed. */
        boolean hasStarted() {
            return this.ready.getNow(null) != null;
        }

        boolean isLiveButNotReady() {
            ApplicationAvailability availability = bean(ApplicationAvailability.class);
            return availability.getLivenessState() == LivenessState.CORRECT
                    && availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC;
        }

        <T> T bean(Class<T> type) {
            return this.created.join().getBean(type);
        }

        ProcessHubTemplate hub() {
            return bean(ProcessHubTemplate.class);
        }

        /** Return how many children this member has started. */
        int childStarts() {
            return bean(Application.class).starts.get();
        }

        Health health() {
            return TestApplications.health(this.created.join());
        }

        void close() {
            await().until(() -> {
                this.thread.interrupt();
                return this.ready.isDone();
            });
            if (!this.ready.isCompletedExceptionally()) {
                this.ready.join().close();
            }
        }

    }

    @PlainApplication
    @ImportAutoConfiguration({ SslAutoConfiguration.class, HubHealthAutoConfiguration.class,
            MetricsAutoConfiguration.class, SimpleMetricsExportAutoConfiguration.class,
            HubMetricsAutoConfiguration.class })
    @Import(Notes.class)
    static class Application {

        final AtomicInteger starts = new AtomicInteger();

        /** Makes the member advertise the address in {@code test.relay}, if it is set. */
        @Bean
        HazelcastMember.Starter starter(@Value("${test.relay:}") String relay) {
            return (config) -> {

                if (!relay.isEmpty() && config.getAdvancedNetworkConfig()
                    .getEndpointConfigs()
                    .get(EndpointQualifier.MEMBER) instanceof ServerSocketEndpointConfig endpoint) {
                    endpoint.setPublicAddress(relay);
                }
                return HazelcastMember.start(HazelcastMembers.mergeQuickly(config));
            };
        }

    }

    /** Replies with its message. Its state and its replies each contain a marker. */
    @HubProcess("notes")
    static class Notes implements ChildProcess<Notes.Args>, Handover<String>, MessageReceiver<String> {

        private final Application application;

        private final CompletableFuture<ChildContext<Args>> child = new CompletableFuture<>();

        record Args(String text) {
        }

        Notes(Application application) {
            this.application = application;
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            this.application.starts.incrementAndGet();
            this.child.complete(child);
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public String receive(String message) {
            this.child.join().save(exportState());
            return "REPLY-MARKER" + message.replace("CALL-MARKER", "");
        }

        @Override
        public String exportState() {
            return "STATE-MARKER";
        }

        @Override
        public void importState(String state) {
        }

    }

}
