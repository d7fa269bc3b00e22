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
import io.processhub.benchmarks.peers.PekkoDurableMember;
import io.processhub.benchmarks.peers.PekkoMember;
import io.processhub.benchmarks.sql.SqlMember;
import org.h2.tools.Server;

/**
 * A system and configuration to benchmark.
 *
 * @param name the value of the {@code strategies} option, and the column in the report
 * @param main the main class of each member
 * @param jvm additional JVM flags
 * @param arguments the application arguments that configure the hub
 * @param child the child type
 * @param phases the phases that the subject supports
 */
record Subject(String name, Class<?> main, List<String> jvm, List<String> arguments, String child,
        List<String> phases) {

    /** The suffix of a subject whose members use an AOT cache. */
    static final String CACHED = "+aot";

    /** The subjects that need PostgreSQL, for which no cache is trained. */
    private static final List<String> DURABLE = List.of("entities", "state", "plain-state", "jpa-state", "pekko-jdbc");

    private static final List<String> OF_PEKKO = List.of("start", "ask", "idle", "kill", "join", "crash", "freeze");

    /** Pekko's remoting accesses this package through Agrona. */
    private static final List<String> PEKKO_JVM = List.of("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");

    /** Ignite moves no running singleton service to a joining member. */
    private static final List<String> OF_IGNITE = List.of("start", "ask", "idle", "kill", "crash", "freeze");

    private static final String LIBRARY = "processhub-spring-boot-autoconfigure";

    private static final String HUB_JARS = "hazelcast|spring-boot";

    private static final String PEKKO_JARS = "pekko|scala|slick|jackson-[a-z0-9_.-]*-2\\.\\d+\\.\\d";

    private static final String IGNITE_JARS = "ignite|cache-api";

    private static final String TOLERANCE = "--processhub.partition-tolerance.";

    private static final String HOT = "--processhub.migration.strategy=hot-swap";

    /**
     * Return the subject with the given name: a partition tolerance strategy, {@code
     * patient} (a heartbeat timeout that tolerates long GC pauses), {@code tls},
     * {@code hot-swap}, {@code handover} (hot swap with state), {@code threadless}
     * (children without a thread), {@code entities} (which call {@code save}),
     * {@code state} (entities with a {@code State}), {@code plain-state} (the same
     * without a proxy), {@code jpa-state} (the same with JPA), {@code pekko},
     * {@code pekko-jdbc} or {@code ignite}. A suffix, as in {@code divergence@38d1d94},
     * selects the library of that commit. It may follow {@value #CACHED}.
     */
    static Subject named(String name) {
        String kind = kind(name);
        if (isCached(name) && DURABLE.contains(kind)) {
            throw new IllegalArgumentException("strategies: " + name + " (expected: no cache for " + DURABLE + ")");
        }
        return switch (kind) {
            case "pekko" -> new Subject(name, PekkoMember.class, PEKKO_JVM, List.of(), "idle", OF_PEKKO);
            case "ignite" -> new Subject(name, IgniteMember.class, IgniteMember.JVM, List.of(), "idle", OF_IGNITE);
            case "pekko-jdbc" ->
                new Subject(name, PekkoDurableMember.class, PEKKO_JVM, List.of(), "wallet", List.of("writes"));
            case "entities" -> hub(name, "wallet", List.of("writes"), TOLERANCE + "strategy=database",
                    "--processhub.durability.store=jdbc", "--processhub.durability.initialize-schema=always");
            case "state" ->
                new Subject(name, SqlMember.class, List.of(), named("entities").arguments(), "purse", List.of());
            case "plain-state" -> new Subject(name, SqlMember.class, List.of("-Dbenchmark.plain=true"),
                    named("entities").arguments(), "jar", List.of());
            case "jpa-state" -> new Subject(name, SqlMember.class, List.of("-Dbenchmark.jpa=true"),
                    named("entities").arguments(), "purse", List.of());
            case "threadless" -> hub(name, "threadless", Trial.USUAL);
            case "hot-swap" ->
                hub(name, "idle", List.of("join"), HOT, "--processhub.migration.hot-swap.handover=false");
            case "handover" ->
                hub(name, "stateful", List.of("join", "sigterm"), HOT, "--processhub.migration.hot-swap.handover=true");
            case "patient" -> hub(name, "idle", Trial.USUAL, "--processhub.cluster.heartbeat-timeout=60s");
            case "tls" -> hub(name, "idle", Trial.USUAL, tlsArguments());
            case "static-quorum" -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind,
                    TOLERANCE + "static-quorum.quorum-size=2");
            case "majority-quorum" -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind,
                    TOLERANCE + "majority-quorum.initial-cluster-size=3");
            case "database" ->
                hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind, "--processhub.durability.store=none",
                        "--processhub.durability.initialize-schema=always", "--benchmark.database=" + databaseUrl());
            case "divergence", "dynamic-quorum" -> hub(name, "idle", Trial.USUAL, TOLERANCE + "strategy=" + kind);
            default -> throw new IllegalArgumentException(
                    "strategies: " + name + " (expected: a name that docs/contributing/benchmarks.md lists)");
        };
    }

    /** Return the name without its suffixes. */
    static String kind(String name) {
        return name.split("@", 2)[0].replace(CACHED, "");
    }

    static boolean isCached(String name) {
        return name.contains(CACHED);
    }

    /** Return the names, each followed by its variant with a cache if it has one. */
    static List<String> withCachedVariants(List<String> names) {
        return names.stream()
            .flatMap((name) -> (isCached(name) || DURABLE.contains(kind(name))) ? Stream.of(name)
                    : Stream.of(name, kind(name) + CACHED + name.substring(kind(name).length())))
            .distinct()
            .toList();
    }

    Subject withoutCache() {
        return new Subject(this.name.replace(CACHED, ""), this.main, this.jvm, this.arguments, this.child, this.phases);
    }

    private static Subject hub(String name, String child, List<String> phases, String... arguments) {
        // Without a strategy, a frozen member would never be replaced.
        List<String> all = Stream.of(arguments).anyMatch((argument) -> argument.startsWith(TOLERANCE))
                ? List.of(arguments)
                : Stream.concat(Stream.of(TOLERANCE + "strategy=divergence"), Stream.of(arguments)).toList();
        return new Subject(name, MemberApplication.class, List.of(), all, child, phases);
    }

    /** Create a self-signed certificate, and return the arguments that use it. */
    private static String[] tlsArguments() {
        try {
            Path store = Files.createTempDirectory("benchmark-tls").resolve("cluster.p12");
            Process keytool = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                    "-genkeypair", "-keyalg", "EC", "-dname", "CN=benchmark", "-storepass", "benchmark", "-keystore",
                    store.toString())
                .start();
            if (keytool.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("Failed to create a certificate with keytool");
            }
            String bundle = "--spring.ssl.bundle.jks.cluster.";
            return new String[] { "--processhub.cluster.ssl.bundle=cluster", bundle + "keystore.location=" + store,
                    bundle + "keystore.password=benchmark", bundle + "truststore.location=" + store,
                    bundle + "truststore.password=benchmark" };
        }
        catch (IOException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /** Start an H2 server that runs until this JVM exits, and return its URL. */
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
     * Return the members' class path, based on this JVM's. It excludes the libraries of
     * the other systems, which would slow down the startup. A hub uses the library that
     * {@code benchmarks/run} has built if the name specifies a commit.
     */
    String classPath() {
        String ours = System.getProperty("java.class.path");
        String others = isHub() ? PEKKO_JARS + "|" + IGNITE_JARS : HUB_JARS + "|" + switch (kind(this.name)) {
            case "ignite" -> PEKKO_JARS;
            case "pekko" -> IGNITE_JARS + "|pekko-.*(typed|query|jackson|jdbc)";
            default -> IGNITE_JARS;
        };
        return Stream.of(withLibrary(ours).split(File.pathSeparator))
            .filter((entry) -> !new File(entry).getName().matches("(" + others + ").*\\.jar"))
            .map(AotCaches::asJar)
            .collect(Collectors.joining(File.pathSeparator));
    }

    private String withLibrary(String ours) {
        String[] parts = this.name.split("@", 2);
        if (parts.length == 1) {
            return ours;
        }
        Path jar = Path.of("target", "commits", parts[1] + ".jar");
        if (!Files.exists(jar) || !ours.contains(LIBRARY)) {
            throw new IllegalArgumentException(
                    "The library for '" + this.name + "' has not been built. Use benchmarks/run.");
        }
        return Stream.of(ours.split(File.pathSeparator))
            .map((entry) -> entry.contains(LIBRARY) ? jar.toString() : entry)
            .collect(Collectors.joining(File.pathSeparator));
    }

    boolean isHub() {
        return this.main == MemberApplication.class || this.main == SqlMember.class;
    }

    /**
     * Return a member's arguments for the given cluster name, first port and member
     * number.
     */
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
