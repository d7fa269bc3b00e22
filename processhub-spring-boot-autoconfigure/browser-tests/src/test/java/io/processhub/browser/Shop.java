package io.processhub.browser;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.TestCluster;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** A member of {@link ShopApplication} in this JVM. */
record Shop(ConfigurableApplicationContext context) implements AutoCloseable {

    static final String PAGE = "/actuator/processhub/dashboard";

    static final String WRITABLE = "management.endpoint.processhub.access=unrestricted";

    static final String REACTIVE = "spring.main.web-application-type=reactive";

    /** Enables the auto-configuration of Spring Security, which is otherwise excluded. */
    static final String SECURED = "shop.secured=true";

    private static final List<String> SECURITY = Stream
        .of("web.servlet.ServletWebSecurity", "actuate.web.servlet.ManagementWebSecurity",
                "web.reactive.ReactiveWebSecurity", "actuate.web.reactive.ReactiveManagementWebSecurity",
                "UserDetailsService", "ReactiveUserDetailsService")
        .map((name) -> "org.springframework.boot.security.autoconfigure." + name + "AutoConfiguration")
        .toList();

    /** Excluded so that WebFlux runs on Netty, as it does in most applications. */
    private static final List<String> REACTIVE_TOMCAT = Stream
        .of("reactive.TomcatReactiveWebServer", "actuate.web.server.TomcatReactiveManagementContext")
        .map((name) -> "org.springframework.boot.tomcat.autoconfigure." + name + "AutoConfiguration")
        .toList();

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    static Shop start(String... properties) {
        return start(List.of(), properties);
    }

    static Shop start(List<Class<?>> beans, String... properties) {
        return new Shop(SpringApplication.run(
                Stream.concat(Stream.of(ShopApplication.class), beans.stream()).toArray(Class<?>[]::new),
                arguments(properties)));
    }

    /** Return the arguments of a member. Later properties replace earlier ones. */
    static String[] arguments(String... properties) {
        List<String> excluded = Stream
            .concat(REACTIVE_TOMCAT.stream(), List.of(properties).contains(SECURED) ? Stream.of() : SECURITY.stream())
            .toList();
        List<String> defaults = List.of("spring.main.banner-mode=off", "server.address=127.0.0.1", "server.port=0",
                "server.shutdown=immediate", "spring.application.version=1.4.0",
                "spring.autoconfigure.exclude=" + String.join(",", excluded),
                "management.endpoints.web.exposure.include=processhub", "processhub.cluster.name=" + UUID.randomUUID(),
                "processhub.cluster.port=" + FreePorts.first(3), "processhub.cluster.join.mode=single",
                "processhub.restart.max-restarts=1", "processhub.restart.within=10m",
                "processhub.restart.backoff.initial=1ms");
        return Stream.of(TestCluster.merge(defaults, properties)).map("--"::concat).toArray(String[]::new);
    }

    static ChildSpec cart(String id) {
        return ChildSpec.of(id, "cart", new ShopApplication.Cart.Args("Ada", Long.MAX_VALUE, "s3cret"));
    }

    ProcessHubTemplate hub() {
        return this.context.getBean(ProcessHubTemplate.class);
    }

    /** Return a URL on the management port. */
    String url(String path) {
        return "http://127.0.0.1:" + this.context.getEnvironment().getProperty("local.management.port") + path;
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return CLIENT.send(HttpRequest.newBuilder(URI.create(url(path))).build(), BodyHandlers.ofString());
    }

    HttpResponse<String> get(String path, String accept) throws IOException, InterruptedException {
        return CLIENT.send(HttpRequest.newBuilder(URI.create(url(path))).header("Accept", accept).build(),
                BodyHandlers.ofString());
    }

    int post(String path, String json) throws IOException, InterruptedException {
        return CLIENT
            .send(HttpRequest.newBuilder(URI.create(url(path)))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json))
                .build(), BodyHandlers.discarding())
            .statusCode();
    }

    @Override
    public void close() {
        this.context.close();
    }

}
