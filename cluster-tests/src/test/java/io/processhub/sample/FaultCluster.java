package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.support.TestJvm;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

import static org.awaitility.Awaitility.await;

/**
 * A cluster of members in network namespaces (five, or {@code -Dfaults.members}), with
 * its monitors and their target server. Members are identified by their place, starting
 * at 1. A replacement member takes the place of its predecessor.
 */
final class FaultCluster implements AutoCloseable {

    static final int SIZE = Integer.getInteger("faults.members", 5);

    static final Duration INTERVAL = Duration.ofMillis(Integer.getInteger("faults.interval-millis", 100));

    /** Follows a member's ID in the hub's log if it has reached the silence timeout. */
    static final String SILENT = " was evicted, because it has been silent";

    private static final int MONITORS = Integer.getInteger("faults.monitors", 40);

    private static final int PORT = 5701;

    /** Numbers the log files, so that a new cluster does not overwrite a failed one's. */
    private static final AtomicInteger STARTED = new AtomicInteger();

    final Set<String> monitors = IntStream.range(0, MONITORS)
        .mapToObj((i) -> "site-" + i)
        .collect(Collectors.toUnmodifiableSet());

    final Net net;

    final Links links;

    final Target target;

    private final String strategy;

    private final @Nullable FaultDatabase database;

    private final Path configuration;

    private final List<String> options;

    private final List<TestJvm> jvms = new ArrayList<>();

    private final SortedMap<Integer, SampleCluster.Node> nodes = new TreeMap<>();

    /**
     * Create a cluster without starting any members.
     * @param options additional arguments for every member
     */
    FaultCluster(Net net, String strategy, String... options) throws IOException {
        this.net = net;
        this.options = new ArrayList<>(List.of(options));
        if (Boolean.getBoolean("faults.tls")) {
            this.options.addAll(DocumentedCertificates.arguments());
        }
        this.links = new Links(net);
        this.links.heal();
        this.target = new Target(net.here());
        this.strategy = strategy;
        this.database = (usesPreset() || strategy.equals(FaultSuite.DATABASE)) ? new FaultDatabase(net, usesPreset())
                : null;
        this.configuration = Path.of("target", "faults-" + strategy + ".yml").toAbsolutePath();
        Files.writeString(this.configuration, this.monitors.stream()
            .sorted()
            .map((id) -> String.format("  - {id: %s, type: uptime-monitor, args: {url: '%s', interval: %dms}}%n", id,
                    this.target.url("/"), INTERVAL.toMillis()))
            .collect(Collectors.joining("", "processhub.children:\n", "")));
    }

    /** Start members concurrently and wait until they are listening. */
    void start(Collection<Integer> places) throws IOException {
        SortedMap<Integer, TestJvm> started = new TreeMap<>();
        for (int place : places) {
            started.put(place,
                    AotCache.jvm(SampleApplication.class)
                        .prefix(this.net.launcher(place))
                        .name(this.strategy + "-" + place + "-" + STARTED.getAndIncrement())
                        .start(arguments(place)));
            this.jvms.add(started.get(place));
        }
        started.forEach((place, jvm) -> this.nodes.put(place, SampleCluster.node(jvm)));
    }

    /** Start all members, and wait until the cluster is healthy. */
    void start() throws IOException {
        start(this.net.members().boxed().toList());
        awaitHealthy();
    }

    void awaitHealthy() {
        await().ignoreExceptions().until(this::isHealthy);
    }

    private List<String> arguments(int place) {
        List<String> arguments = new ArrayList<>(List.of("--spring.application.name=faults", "--sample.demo=false",
                "--spring.config.additional-location=file:" + this.configuration, "--sample.timeout=1s",
                "--server.address=" + this.net.controlAddress(place), "--server.port=8080",
                "--processhub.cluster.bind-address=" + Net.address(place), "--processhub.cluster.port=" + PORT));
        if (!usesPreset()) {
            arguments.addAll(List.of("--processhub.cluster.join.mode=tcp",
                    "--processhub.cluster.join.members=" + this.net.members()
                        .mapToObj((member) -> Net.address(member) + ":" + PORT)
                        .collect(Collectors.joining(",")),
                    "--processhub.partition-tolerance.strategy=" + this.strategy, SampleCluster.HEARTBEAT_TIMEOUT,
                    "--processhub.cluster.ssl.generate-keys=false"));
        }
        arguments.addAll(this.options);
        arguments.addAll(FaultSuite.options(this.strategy));
        if (this.database != null) {
            arguments.addAll(this.database.options());
        }
        return arguments;
    }

    /** Block or restore the members' access to the database. */
    void hideDatabase(boolean hidden) throws IOException {
        Objects.requireNonNull(this.database).hide(hidden);
    }

    boolean usesPreset() {
        return this.strategy.equals(FaultSuite.PRESET);
    }

    boolean needsQuorum() {
        return !this.strategy.equals(FaultSuite.DIVERGENCE);
    }

    TestJvm jvm(int place) {
        return node(place).jvm();
    }

    SampleCluster.Node node(int place) {
        return Objects.requireNonNull(this.nodes.get(place));
    }

    /** Return the boot IDs of the members at the given places. */
    Set<String> ids(Collection<Integer> places) {
        return places.stream().map((place) -> node(place).id()).collect(Collectors.toSet());
    }

    /** Return the places of the live members, oldest first. */
    List<Integer> oldestFirst() {
        Map<String, Integer> places = living().entrySet()
            .stream()
            .collect(Collectors.toMap((entry) -> entry.getValue().id(), Map.Entry::getKey));
        return living().values()
            .iterator()
            .next()
            .api()
            .get("/cluster")
            .list("members")
            .map((member) -> places.get(member.path("id").asString()))
            .toList();
    }

    Map<Integer, SampleCluster.Node> living() {
        Map<Integer, SampleCluster.Node> living = new TreeMap<>(this.nodes);
        living.values().removeIf((node) -> !node.jvm().isAlive());
        return living;
    }

    /** Return the log lines of all members, including those that have exited. */
    Stream<String> log() {
        return this.jvms.stream().flatMap((jvm) -> jvm.log().lines());
    }

    /** Count the errors that the hub has logged. */
    long errors() {
        return log().filter((line) -> line.contains(" ERROR ") && line.contains(" io.processhub.")).count();
    }

    /** Describe each member's view of the given monitors, for failure diagnostics. */
    String report(Collection<String> monitors) {
        return monitors.stream()
            .limit(3)
            .flatMap((id) -> living().values()
                .stream()
                .map((node) -> id + " as " + node.id() + " sees it: "
                        + node.api().get("/monitors/" + id).text().replaceFirst("\"results\".*", "")))
            .collect(Collectors.joining("\n"));
    }

    /** Describe how members have exited, for failure diagnostics. */
    String endings() {
        return this.nodes.values()
            .stream()
            .map(SampleCluster.Node::jvm)
            .filter((jvm) -> !jvm.isAlive())
            .map(TestJvm::ending)
            .collect(Collectors.joining());
    }

    /** Return the calls of the last few intervals. */
    Calls recentCalls() {
        return this.target.callsAfter(System.nanoTime() - Verdict.MISSED * INTERVAL.toNanos());
    }

    /**
     * Return whether the cluster is healthy: all members are alive, see each other and
     * are voters; each monitor runs on one member; all members agree on which; and no
     * monitor is about to move. Voters are added one at a time, so the check must wait
     * for all of them: with only four voters, two are not a majority.
     */
    boolean isHealthy() {
        Calls calls = recentCalls();
        return living().size() == SIZE && calls.children().equals(this.monitors)
                && calls.byChild()
                    .values()
                    .stream()
                    .allMatch((each) -> each.stream().map(Target.Call::member).distinct().count() == 1)
                && living().values().stream().allMatch((node) -> sees(node, calls.callers()));
    }

    private static boolean sees(SampleCluster.Node node, Map<String, String> callers) {
        JsonNode cluster = node.api().get("/cluster").body();
        return cluster.path("members").size() == SIZE && cluster.path("visible").asInt() == SIZE
                && !cluster.path("redistributing").asBoolean() && callers.equals(SampleCluster.owners(node));
    }

    @Override
    public void close() {
        TestJvm.kill(this.jvms);
        this.target.close();
        if (this.database != null) {
            this.database.close();
        }
    }

}
