package io.processhub.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A container platform: a network namespace for each instance, and PostgreSQL. */
abstract class Platform implements AutoCloseable {

    final String name;

    final Net net;

    final PostgresServer postgres;

    final JdbcTemplate jdbc;

    /** All instances in the order of their start, including those that have exited. */
    final List<Instance> instances = new ArrayList<>();

    record Instance(int place, SampleJvm jvm, Api api) {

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

    Platform(String name, int addresses) throws IOException {
        this.name = name;
        try {
            this.net = new Net(addresses);
        }
        catch (IOException ex) {
            throw Prerequisites.missing("requires root, iproute2 and nftables: " + ex.getMessage());
        }
        Shell.run(this.net.members()
            .mapToObj((place) -> "ip -n " + this.net.namespace(place) + " route add default dev eth0")
            .toList());
        this.postgres = PostgresServer.startOrSkip(this.net.here().getHostAddress());
        this.jdbc = new JdbcTemplate(new DriverManagerDataSource(this.postgres.url()));
        this.jdbc.execute("create table ledger (account text, position int, memo text)");
    }

    /** Return the command prefix that runs a program as a container at a place. */
    List<String> launcher(int place) {
        // Linux divides CPU time among sessions, as it does among containers.
        return Stream.concat(Stream.of("setsid"), this.net.launcher(place).stream()).toList();
    }

    /**
     * Convert options to arguments. An option replaces an earlier one of the same name.
     */
    static List<String> arguments(Stream<String> options) {
        Map<String, String> properties = new LinkedHashMap<>();
        Stream
            .concat(Stream.of("processhub.preset=database", "spring.cloud.inetutils.timeout-seconds=0",
                    "server.address=0.0.0.0", "server.port=8080", "sample.demo=false",
                    "management.endpoint.health.show-details=always"), options)
            .forEach((option) -> properties.put(option.substring(0, option.indexOf('=')), "--" + option));
        return List.copyOf(properties.values());
    }

    Instance register(int place, SampleJvm jvm) {
        this.instances.add(new Instance(place, jvm, new Api("http://" + this.net.controlAddress(place) + ":8080")));
        return this.instances.getLast();
    }

    /** Return the packets that cross the members' bridge during an action. */
    String capture(Callable<?> action) throws Exception {
        Path file = Path.of("target", "members", this.name + ".pcap");
        Process tcpdump = new ProcessBuilder("ip", "netns", "exec", this.net.namespace(0), "tcpdump", "-i", "br0",
                "--immediate-mode", "-U", "-w", "-")
            .redirectOutput(file.toFile())
            .start();
        try {
            Prerequisites.require(String.valueOf(tcpdump.errorReader().readLine()).contains("listening"),
                    "requires tcpdump");
            action.call();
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
