package io.processhub.platforms;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.sample.Net;
import io.processhub.sample.Shell;
import io.processhub.support.Prerequisites;
import io.processhub.support.TestJvm;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Hosts in network namespaces, which have no route to other machines. The last host runs
 * the servers, and each of the others runs a member. Logs are in {@code target/members}.
 */
final class Hosts implements AutoCloseable {

    static final Path DEPLOY = Path.of("..", "docs", "deploy").toAbsolutePath().normalize();

    static final int SERVER = 8;

    /** Patterns for the names of each registry's jars. */
    private static final Map<String, String> REGISTRIES = Map.of("eureka", "eureka", "consul", "consul", "zookeeper",
            "zookeeper|curator");

    private final Net net = Net.createOrSkip(SERVER);

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Map<Integer, TestJvm> members = new HashMap<>();

    private final String name;

    private int starts;

    /** Create the hosts. If the name is that of a registry, members have its client. */
    Hosts(String name) {
        this.name = name;
    }

    Net net() {
        return this.net;
    }

    /** Return the address at which both members and this JVM reach the servers. */
    String server() {
        return this.net.controlAddress(SERVER);
    }

    /** Start a server from a command line whose arguments contain no spaces. */
    void serve(String line) throws IOException {
        List<String> words = List.of(line.strip().split("\\s+"));
        Prerequisites.require(!Shell.run(List.of("command -v " + words.getFirst() + " || true")).isBlank(),
                words.getFirst() + " is not on the PATH (.ci/long platforms installs it)");
        Path log = Files.createDirectories(Path.of("target", "members"))
            .resolve(this.name + "-" + words.getFirst() + ".log");
        new ProcessBuilder(Stream.concat(this.net.launcher(SERVER).stream(), words.stream()).toList())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    }

    TestJvm.Builder serverJvm(Class<?> main) {
        return jvm(SERVER, main);
    }

    private TestJvm.Builder jvm(int host, Class<?> main) {
        List<String> unused = new ArrayList<>(REGISTRIES.values());
        if (!unused.remove(REGISTRIES.get(this.name))) {
            unused.add("spring-cloud|validat");
        }
        if (host != SERVER) {
            unused.add("eureka-server|jersey|freemarker|dataformat-xml");
        }
        Predicate<String> isUnused = Pattern.compile(String.join("|", unused)).asPredicate();
        return TestJvm.of(main)
            .name(this.name + "-" + ++this.starts + "-host" + host)
            .prefix(this.net.launcher(host))
            .options("-Dspring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName())
            .classPath(TestJvm.classPath()
                .stream()
                .filter((jar) -> !isUnused.test(Path.of(jar).getFileName().toString()))
                .toList());
    }

    /** Start a member through a command that executes the rest of its line. */
    TestJvm start(int host, List<String> launcher, List<String> properties) throws IOException {
        return start(host, Feeds.class, launcher, properties);
    }

    synchronized TestJvm start(int host, Class<?> main, List<String> launcher, List<String> properties)
            throws IOException {
        TestJvm member = jvm(host, main).prefix(launcher).start(properties.toArray(String[]::new));
        this.members.put(host, member);
        return member;
    }

    synchronized TestJvm member(int host) {
        return this.members.get(host);
    }

    /** Wait until these members are ready, and see exactly each other. */
    void awaitCluster(String readinessPath, Integer... hosts) {
        for (int host : hosts) {
            awaitReady(host, readinessPath);
            await().untilAsserted(() -> assertThat(get(host, "/members").valueStream()
                .map((member) -> Integer.valueOf(member.asString().replaceAll(".*\\.|:.*", ""))))
                .as("the hosts that host %d sees", host)
                .containsExactlyInAnyOrder(hosts));
        }
    }

    /** Kill the first of three members, once the other two can form a majority. */
    void killFirstVoter() {
        for (int host = 1; host <= 3; host++) {
            TestJvm member = member(host);
            await().untilAsserted(() -> assertThat(member.log()).containsPattern("Voters are \\[\\S+, \\S+, \\S+] "));
        }
        member(1).kill();
    }

    void awaitReady(int host, String path) {
        await().failFast(() -> assertThat(member(host).isAlive()).withFailMessage(member(host)::ending).isTrue())
            .untilAsserted(() -> get(host, path));
    }

    JsonNode get(int host, String path) {
        return get(this.net.controlAddress(host) + ":8080" + path);
    }

    /** Request a URL without its scheme, and assert that the request succeeds. */
    JsonNode get(String url) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + url))
            .timeout(Duration.ofMinutes(1))
            .build();
        try {
            HttpResponse<String> response = this.http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as("%s: %s", url, response.body()).isEqualTo(200);
            return JsonMapper.shared().readTree(response.body());
        }
        catch (IOException | InterruptedException ex) {
            throw new AssertionError("Failed to request " + url, ex);
        }
    }

    /** Kill all programs on the hosts. */
    @Override
    public void close() {
        this.http.shutdownNow();
        this.net.close();
    }

}
