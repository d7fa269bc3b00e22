package io.processhub.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.support.PostgresServer;
import io.processhub.support.Prerequisites;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** A container platform: a network namespace for each instance, and PostgreSQL. */
abstract class Platform implements AutoCloseable {

    final String name;

    final Net net;

    final Links links;

    final PostgresServer postgres;

    final JdbcTemplate jdbc;

    /** All instances in the order of their start, including those that have exited. */
    final List<Instance> instances = new ArrayList<>();

    record Instance(int place, TestJvm jvm, Api api) {

        boolean isReady() {
            assertThat(this.jvm.isAlive()).withFailMessage(this.jvm::ending).isTrue();
            try {
                return this.api.get("/actuator/health/readiness").status() == 200;
            }
            catch (UncheckedIOException ex) {
                return false;
            }
        }

        String health() {
            return this.api.get("/actuator/health").text();
        }

    }

    /** A fault or a change of the deployment. */
    interface Disturbance {

        void run() throws Exception;

    }

    Platform(String name, int addresses) throws IOException {
        this.name = name;
        this.net = Net.createOrSkip(addresses);
        this.links = new Links(this.net);
        Shell.run(this.net.members()
            .mapToObj((place) -> "ip -n " + this.net.namespace(place) + " route add default dev eth0")
            .toList());
        this.postgres = PostgresServer.startOrSkip(this.net.here().getHostAddress());
        this.jdbc = this.postgres.jdbc();
        this.jdbc.execute("create table ledger (account text, position int, memo text)");
    }

    /** Return the server's URL with the driver's default timeouts, as in production. */
    static String urlOf(PostgresServer server) {
        return server.url().replaceFirst("&connectTimeout=\\d+", "");
    }

    /**
     * Start a JVM as a container at a place.
     * @param leading the arguments before the properties
     * @param properties the properties, of which the last one with each name applies
     */
    Instance launch(TestJvm.Builder jvm, int place, List<String> leading, String... properties) throws IOException {
        List<String> defaults = List.of("processhub.preset=database", "spring.cloud.inetutils.timeout-seconds=0",
                "server.address=0.0.0.0", "server.port=8080", "sample.demo=false",
                "management.endpoint.health.show-details=always");
        Stream<String> arguments = Stream.of(TestCluster.merge(defaults, properties)).map("--"::concat);
        // Linux divides CPU time among sessions, as it does among containers.
        jvm.prefix(List.of("setsid"))
            .prefix(this.net.launcher(place))
            .name(this.name + "-" + (this.instances.size() + 1));
        this.instances.add(new Instance(place, jvm.start(Stream.concat(leading.stream(), arguments).toList()),
                new Api("http://" + this.net.controlAddress(place) + ":8080")));
        return this.instances.getLast();
    }

    /** Return the packets that cross the members' bridge during an action. */
    String capture(Disturbance action) throws Exception {
        Path file = Path.of("target", "members", this.name + ".pcap");
        Process tcpdump = new ProcessBuilder("ip", "netns", "exec", this.net.namespace(0), "tcpdump", "-i", "br0",
                "--immediate-mode", "-U", "-w", "-")
            .redirectOutput(file.toFile())
            .start();
        try {
            Prerequisites.require(String.valueOf(tcpdump.errorReader().readLine()).contains("listening"),
                    "requires tcpdump");
            action.run();
        }
        finally {
            tcpdump.destroy();
            tcpdump.waitFor();
        }
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        this.instances.forEach((instance) -> instance.jvm().close());
        this.postgres.close();
        this.net.close();
    }

}
