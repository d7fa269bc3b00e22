package io.processhub.benchmarks.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.benchmarks.member.MemberApplication;
import io.processhub.benchmarks.peers.IgniteMember;
import io.processhub.benchmarks.peers.PekkoMember;
import org.h2.tools.Server;

/**
 * What a cluster is made of.
 *
 * @param name how it is chosen, and its column in the table
 * @param main class that runs as each member
 * @param jvm flags that its JVM needs besides those of all
 * @param arguments what makes a member of a hub one of this subject
 * @param child type of the children
 * @param phases what can be measured of it
 */
record Subject(String name, Class<?> main, List<String> jvm, List<String> arguments, String child,
        List<String> phases) {

    private static final List<String> OF_PEERS = List.of("start", "ask", "idle", "kill", "join", "freeze");

    private static final String LIBRARY = "processhub-spring-boot-autoconfigure";

    private static final String TOLERANCE = "--processhub.partition-tolerance.";

    private static final String HOT = "--processhub.migration.strategy=hot-swap";

    /**
     * Named so: a strategy of partition tolerance; {@code patient}, whose members bear
     * with long collections of each other; {@code hot-swap}, and with states
     * {@code handover}; or a peer. {@code divergence@38d1d94} is a hub of that commit.
     */
    static Subject named(String name) {
        String kind = kind(name);
        return switch (kind) {
            case "pekko" -> new Subject(name, PekkoMember.class, List.of(), List.of(), "idle", OF_PEERS);
            case "ignite" -> new Subject(name, IgniteMember.class, IgniteMember.JVM, List.of(), "idle", OF_PEERS);
            case "hot-swap" -> hub(name, "idle", List.of("join"), HOT);
            case "handover" ->
                hub(name, "stateful", List.of("join", "sigterm"), HOT, "--processhub.migration.hot-swap.handover=true");
            case "patient" -> hub(name, "idle", Trial.USUAL, "--processhub.cluster.heartbeat-timeout=60s");
            case "static-quorum" -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind,
                    TOLERANCE + "static-quorum.quorum-size=2");
            case "majority-quorum" -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind,
                    TOLERANCE + "majority-quorum.initial-cluster-size=3");
            case "database" -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind,
                    "--processhub.durability.initialize-schema=always", "--benchmark.database=" + databaseUrl());
            default -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind);
        };
    }

    /** A name without its commit. */
    static String kind(String name) {
        return name.split("@", 2)[0];
    }

    private static Subject hub(String name, String child, List<String> phases, String... arguments) {
        return new Subject(name, MemberApplication.class, List.of(), List.of(arguments), child, phases);
    }

    /** A server in this JVM, for as long as it lives. */
    private static String databaseUrl() {
        try {
            Path directory = Files.createTempDirectory("benchmark-database");
            Server server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", directory.toString());
            return "jdbc:h2:tcp://127.0.0.1:" + server.start().getPort() + "/./hubs";
        }
        catch (IOException | SQLException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /**
     * Ours. That of a hub is without Ignite, whose provider of caches Hazelcast would
     * find, and has the library of another commit if the name has one: {@code run} has
     * built it.
     */
    String classPath() {
        String ours = System.getProperty("java.class.path");
        if (!isHub()) {
            return ours;
        }
        return Stream.of(withLibrary(ours).split(File.pathSeparator))
            .filter((entry) -> !new File(entry).getName().matches("(ignite|cache-api)-.*\\.jar"))
            .collect(Collectors.joining(File.pathSeparator));
    }

    private String withLibrary(String ours) {
        String[] parts = this.name.split("@", 2);
        if (parts.length == 1) {
            return ours;
        }
        Path jar = Path.of("target", "commits", parts[1] + ".jar");
        if (!Files.exists(jar) || !ours.contains(LIBRARY)) {
            throw new IllegalArgumentException("no library for '" + this.name + "': start by benchmarks/run");
        }
        return Stream.of(ours.split(File.pathSeparator))
            .map((entry) -> entry.contains(LIBRARY) ? jar.toString() : entry)
            .collect(Collectors.joining(File.pathSeparator));
    }

    boolean isHub() {
        return this.main == MemberApplication.class;
    }

    /** What a member is told: its cluster, the first port of that, and its number. */
    List<String> arguments(String cluster, int port, int number) {
        if (!isHub()) {
            return List.of(cluster, String.valueOf(port), String.valueOf(number));
        }
        return Stream
            .concat(this.arguments.stream(), Stream.of("--spring.application.name=" + cluster,
                    "--processhub.cluster.port=" + port, "--spring.main.banner-mode=off"))
            .toList();
    }

}
