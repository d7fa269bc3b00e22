package io.processhub.starter;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.cloud.ChildRoutingSupplier;
import io.processhub.internal.spring.test.ConcurrentStartup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests members that discover each other only through a Eureka server. */
@Tag("cloud")
@Tag("cluster")
@Tag("long")
class EurekaTest {

    private static final int MEMBERS = 3;

    private static final int CHILDREN = 30;

    private static final String SERVICE = "found-by-eureka";

    /** Member ports are far apart, so that trying adjacent ports finds no member. */
    private static final int FIRST_PORT = ThreadLocalRandom.current().nextInt(20_000, 30_000);

    /** The number of running instances of each child. */
    private static final Map<String, AtomicInteger> RUNNING = new ConcurrentHashMap<>();

    /** Children that had more than one instance at some point. */
    private static final Map<String, Integer> TWICE = new ConcurrentHashMap<>();

    private static ConfigurableApplicationContext start(Class<?> application, Stream<String> properties) {
        return ConcurrentStartup.run(new SpringApplicationBuilder(application),
                Stream.concat(Stream.of("spring.main.banner-mode=off"), properties)
                    .map((property) -> "--" + property)
                    .toArray(String[]::new));
    }

    private static ConfigurableApplicationContext startServer() {
        return start(Server.class,
                Stream.of("server.port=0", "processhub.enabled=false", "eureka.client.register-with-eureka=false",
                        "eureka.client.fetch-registry=false", "eureka.server.use-read-only-response-cache=false",
                        // A concurrent registration can leave a stale list in the cache.
                        "eureka.server.response-cache-auto-expiration-in-seconds=1",
                        "eureka.server.wait-time-in-ms-when-sync-empty=0"));
    }

    private static ConfigurableApplicationContext startMember(String server, int port) {
        Stream<String> own = Stream.of("spring.application.name=" + SERVICE, "server.port=" + port,
                "processhub.cluster.port=" + (port + 50), "processhub.cluster.join.mode=discovery-client",
                "processhub.cluster.join.min-members=" + MEMBERS, "spring.cloud.loadbalancer.cache.enabled=false",
                "eureka.client.service-url.defaultZone=" + server, "eureka.client.jersey.enabled=false",
                "eureka.client.registry-fetch-interval-seconds=1",
                "eureka.client.initial-instance-info-replication-interval-seconds=1",
                "eureka.client.instance-info-replication-interval-seconds=1",
                "eureka.instance.lease-renewal-interval-in-seconds=1", "eureka.instance.instance-id=${random.uuid}",
                "eureka.instance.prefer-ip-address=true", "eureka.instance.ip-address=127.0.0.1");
        return start(Application.class, Stream.concat(own, IntStream.range(0, CHILDREN).boxed().flatMap((i) -> {
            String child = "processhub.children[" + i + "].";
            return Stream.of(child + "id=c" + i, child + "type=counted");
        })));
    }

    @Test
    void concurrentlyStartedMembersFormOneClusterAndRouteRequestsToChildren() {
        List<ConfigurableApplicationContext> members = List.of();
        try (ConfigurableApplicationContext server = startServer();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            String url = "http://127.0.0.1:" + server.getEnvironment().getProperty("local.server.port") + "/eureka/";
            members = IntStream.range(0, MEMBERS)
                .mapToObj((i) -> CompletableFuture.supplyAsync(() -> startMember(url, FIRST_PORT + 100 * i), threads))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
            List<ProcessHubTemplate> hubs = members.stream()
                .map((member) -> member.getBean(ProcessHubTemplate.class))
                .toList();
            await().untilAsserted(() -> assertThat(hubs).allSatisfy((hub) -> {
                assertThat(hub.members()).hasSize(MEMBERS);
                assertThat(owners(hub)).hasSize(CHILDREN).isEqualTo(owners(hubs.getFirst()));
                // The first application that is ready runs all children until they are
                // rebalanced.
                assertThat(owners(hub).values().stream().distinct()).hasSize(MEMBERS);
            }));
            assertThat(TWICE).isEmpty();
            Map<String, String> owners = owners(hubs.getFirst());

            members.forEach((member) -> await().untilAsserted(
                    () -> assertThat(member.getBean(DiscoveryClient.class).getInstances(SERVICE)).hasSize(MEMBERS)));
            members.stream()
                .map((member) -> member.getBean(Caller.class))
                .forEach((caller) -> await().ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(caller.reached(owners.keySet())).isEqualTo(owners(hubs.getFirst()))));
        }
        finally {
            members.parallelStream().forEach(ConfigurableApplicationContext::close);
        }
    }

    private static Map<String, String> owners(ProcessHubTemplate hub) {
        Map<String, String> owners = new HashMap<>();
        hub.children()
            .forEach((row) -> row.active()
                .ifPresent((claim) -> owners.put(row.key().value(), claim.member().toString())));
        return owners;
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableEurekaServer
    static class Server {

    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({ Counted.class, Here.class, Caller.class })
    static class Application {

        /** Not a default candidate, so that Eureka's own client does not use it. */
        @Bean(defaultCandidate = false)
        @LoadBalanced
        RestClient.Builder balanced() {
            return RestClient.builder();
        }

    }

    /** A child that sleeps and counts its concurrent instances. */
    @HubProcess("counted")
    static class Counted implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            AtomicInteger copies = RUNNING.computeIfAbsent(child.key().value(), (key) -> new AtomicInteger());
            if (copies.incrementAndGet() > 1) {
                TWICE.put(child.key().value(), copies.get());
            }
            try {
                child.sleep(Duration.ofDays(1));
            }
            finally {
                copies.decrementAndGet();
            }
        }

    }

    /** Returns the ID of the member that received the request. */
    @RestController
    static class Here {

        private final ProcessHubTemplate hub;

        Here(ProcessHubTemplate hub) {
            this.hub = hub;
        }

        @GetMapping("/here")
        String here() {
            return this.hub.localMember().id().toString();
        }

    }

    /** Calls this application through the load balancer, by service name. */
    static class Caller {

        private final RestClient client;

        Caller(@LoadBalanced RestClient.Builder builder) {
            this.client = builder.build();
        }

        Map<String, String> reached(Iterable<String> children) {
            Map<String, String> reached = new HashMap<>();
            children.forEach((child) -> reached.put(child,
                    String.valueOf(this.client.get()
                        .uri("http://" + SERVICE + "/here")
                        .header(ChildRoutingSupplier.HEADER, child)
                        .retrieve()
                        .body(String.class))));
            return reached;
        }

    }

}
