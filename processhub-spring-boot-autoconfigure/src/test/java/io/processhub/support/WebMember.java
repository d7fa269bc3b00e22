package io.processhub.support;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.test.ClusterTestKit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AbstractAuditListener;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/**
 * An application that runs a hub and exposes Actuator on a random port, with methods to
 * call it over HTTP.
 */
public record WebMember(ConfigurableApplicationContext context, String base) implements AutoCloseable {

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static final JsonMapper JSON = new JsonMapper();

    private static final List<String> DEFAULTS = List.of("spring.main.web-application-type=servlet", "server.port=0",
            "management.endpoints.web.exposure.include=*", "management.endpoint.health.show-details=always",
            "processhub.restart.max-restarts=1", "processhub.restart.within=10m",
            "processhub.restart.backoff.initial=1ms");

    public static WebMember start(TestApplications cluster, String... properties) {
        return start(List.of(Application.class), cluster, properties);
    }

    /** Start a member with an additional configuration class. */
    public static WebMember startWith(Class<?> beans, TestApplications cluster, String... properties) {
        return start(List.of(Application.class, beans), cluster, properties);
    }

    private static WebMember start(List<Class<?>> sources, TestApplications cluster, String... properties) {
        return of(cluster.start(sources, TestCluster.merge(DEFAULTS, properties)));
    }

    /** Return a kit of such applications, for a test that needs a partition. */
    public static ClusterTestKit kit(String... properties) {
        return TestApplications.kit(Application.class).properties(TestCluster.merge(DEFAULTS, properties));
    }

    public static WebMember of(ConfigurableApplicationContext context) {
        return new WebMember(context,
                "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/actuator");
    }

    /**
     * An HTTP response. Its {@link #body()} is a missing node unless the content is JSON.
     */
    public record Response(int status, String type, String text) {

        public JsonNode body() {
            return this.type.contains("json") ? JSON.readTree(this.text) : JSON.missingNode();
        }

        public String detail() {
            return body().path("detail").asString("");
        }

        public Stream<JsonNode> list(String name) {
            return body().path(name).valueStream();
        }

    }

    public Response get(String path) {
        return send(HttpRequest.newBuilder(URI.create(this.base + path)).GET());
    }

    public Response post(String path, String json) {
        return send(HttpRequest.newBuilder(URI.create(this.base + path))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private static Response send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = CLIENT.send(request.timeout(Duration.ofSeconds(60)).build(),
                    HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.headers().firstValue("Content-Type").orElse(""),
                    response.body());
        }
        catch (IOException ex) {
            throw new IllegalStateException(ex);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(ex);
        }
    }

    public ProcessHubTemplate hub() {
        return this.context.getBean(ProcessHubTemplate.class);
    }

    public String id() {
        return hub().localMember().id().value();
    }

    /** Return the member's boot ID, encoded for use in a URL. */
    public String encodedId() {
        return id().replace("#", "%23");
    }

    @Override
    public void close() {
        this.context.close();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({ Idle.class, Stateful.class, AlwaysFailing.class, Stubborn.class, AuditRecorder.class })
    static class Application {

    }

    /**
     * Records audit events, because Spring Boot's own repository requires Spring
     * Security.
     */
    public static class AuditRecorder extends AbstractAuditListener {

        private final ConcurrentLinkedQueue<AuditEvent> events = new ConcurrentLinkedQueue<>();

        @Override
        protected void onAuditEvent(AuditEvent event) {
            this.events.add(event);
        }

        public List<String> types() {
            return this.events.stream().map(AuditEvent::getType).toList();
        }

        public List<AuditEvent> of(String type, String id) {
            return this.events.stream()
                .filter((event) -> event.getType().equals(type) && id.equals(event.getData().get("id")))
                .toList();
        }

    }

    /** Sleeps until it is stopped. */
    @HubProcess("idle")
    public static class Idle implements ChildProcess<Idle.Args> {

        /** Return children whose IDs are the prefix and a number from 0. */
        public static List<ChildSpec> specs(String prefix, int count) {
            return IntStream.range(0, count)
                .mapToObj((i) -> ChildSpec.of(prefix + i, "idle", new Args("t", 1)))
                .toList();
        }

        public record Args(String token, int count) {

            public Args {
                Objects.requireNonNull(token);
            }
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

    /**
     * Checkpoints its initial state, appends each message to the state and replies with
     * the result.
     */
    @HubProcess("keeper")
    static class Stateful implements ChildProcess<Void>, Handover<String>, MessageReceiver<String> {

        private volatile String state = "";

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.checkpoint(this.state);
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public String exportState() {
            return this.state;
        }

        @Override
        public void importState(String state) {
            this.state = state;
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate")
        public String receive(String message) {
            this.state += message;
            return this.state;
        }

    }

    /** Fails immediately on every start. */
    @HubProcess("doomed")
    public static class AlwaysFailing implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
            throw new IllegalStateException("as it should");
        }

    }

    /** Ignores stop requests until its ID is added to {@link #MAY_END}. */
    @HubProcess("stubborn")
    public static class Stubborn implements ChildProcess<Void> {

        /** The IDs of the children that have started. */
        public static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();

        /** The IDs of the children that may end. */
        public static final Set<String> MAY_END = ConcurrentHashMap.newKeySet();

        @Override
        public void run(ChildContext<Void> child) {
            RUNNING.add(child.key().value());
            while (!MAY_END.contains(child.key().value())) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                // Ignore the interrupt.
                Thread.interrupted();
            }
        }

    }

}
