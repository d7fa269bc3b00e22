package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.support.FixedPlacement;
import io.processhub.support.TestJvm;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster of member JVMs, with a name and ports that no other test uses. */
final class SampleCluster implements AutoCloseable {

    /** The heartbeat timeout on which the limits of the quorum tests are based. */
    static final String HEARTBEAT_TIMEOUT = "--processhub.cluster.heartbeat-timeout=5s";

    /** The lease duration on which the limits of the quorum tests are based. */
    static final String LEASE_DURATION = "--processhub.lease-duration=1s";

    private final int port = FixedPlacement.ports();

    private final String name;

    private final List<String> options;

    private final Supplier<TestJvm.Builder> starter;

    private final List<TestJvm> jvms = new ArrayList<>();

    private final List<Node> all = new ArrayList<>();

    /**
     * A member of the cluster.
     *
     * @param jvm the member's process
     * @param id the boot ID
     * @param api a client for the member's REST API
     */
    record Node(TestJvm jvm, String id, Api api) {
    }

    /**
     * Create a cluster without starting any members.
     * @param options the arguments for every member
     */
    SampleCluster(String name, String... options) {
        this(name, SampleCluster::jvm, options);
    }

    SampleCluster(String name, Supplier<TestJvm.Builder> starter, String... options) {
        this.starter = starter;
        this.name = name + "-" + this.port;
        this.options = List.of(options);
    }

    /** Prepare a member with 31 partitions instead of 271, which speeds up joins. */
    static TestJvm.Builder jvm() {
        return AotCache.jvm(SampleApplication.class).options("-Dhazelcast.partition.count=31");
    }

    /** Start members concurrently and wait until all members see each other. */
    List<Node> start(int count) throws IOException {
        int before = this.jvms.size();
        for (int i = 0; i < count; i++) {
            this.jvms.add(this.starter.get().name(this.name + "-" + this.jvms.size()).start(arguments()));
        }
        List<Node> started = this.jvms.stream().skip(before).map(SampleCluster::node).toList();
        this.all.addAll(started);
        awaitMembers(nodes().size());
        return started;
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of("--spring.application.name=" + this.name,
                "--processhub.cluster.port=" + this.port, "--server.port=0", "--sample.demo=false",
                "--logging.level.com.hazelcast=info", "--logging.level.com.hazelcast.internal.partition=info"));
        arguments.addAll(this.options);
        // Most scenarios test what the cluster's memory preserves without a database.
        if (this.options.stream().noneMatch((option) -> option.matches("--sample\\.(database|directory)=.*"))) {
            arguments.add("--processhub.durability.store=none");
        }
        return arguments;
    }

    /** Wait until the JVM is listening and return its member. */
    static Node node(TestJvm jvm) {
        return node(jvm, Api.of(jvm));
    }

    static Node node(TestJvm jvm, Api api) {
        String id = api.get("/cluster")
            .list("members")
            .filter((member) -> member.path("self").asBoolean())
            .map((member) -> member.path("id").asString())
            .findFirst()
            .orElseThrow();
        return new Node(jvm, id, api);
    }

    /** Wait until every live member sees the given number of members. */
    void awaitMembers(int count) {
        await().untilAsserted(() -> assertThat(nodes())
            .allSatisfy((node) -> assertThat(node.api().get("/cluster").list("members")).hasSize(count)));
    }

    /**
     * Start monitors, and wait until they run on all members.
     * @param path the URL path of the request
     */
    Set<String> startMonitors(String path, Target target, int count, Duration interval) {
        Set<String> ids = IntStream.range(0, count).mapToObj((i) -> "site-" + i).collect(Collectors.toSet());
        String body = ids.stream()
            .map((id) -> "{\"id\":\"%s\",\"url\":\"%s\",\"interval\":\"%dms\"}".formatted(id, target.url("/"),
                    interval.toMillis()))
            .collect(Collectors.joining(",", "[", "]"));
        // The request is rejected until there is a quorum.
        await().untilAsserted(
                () -> assertThat(nodes().getFirst().api().post(path, "application/json", body).list("outcomes"))
                    .allSatisfy((outcome) -> assertThat(outcome.path("outcome").asString()).isIn("started", "exists"))
                    .hasSize(count));
        awaitSpread(ids);
        return ids;
    }

    /**
     * Wait until the monitors are spread over all live members, all members agree on the
     * owners, and all are voters. A joining member runs monitors a few seconds before it
     * becomes a voter, and killing it in that window would not affect the quorum.
     */
    void awaitSpread(Set<String> monitors) {
        await().untilAsserted(() -> {
            Map<String, String> owners = owners(nodes().getFirst());
            assertThat(owners.keySet()).containsAll(monitors);
            assertThat(owners.values()).hasSameElementsAs(nodes().stream().map(Node::id).toList());
            assertThat(agreesWith(owners)).isTrue();
            assertThat(nodes())
                .allSatisfy((node) -> assertThat(node.api().get("/cluster").body().path("visible").asInt())
                    .isEqualTo(nodes().size()));
        });
    }

    /** Return the live members, oldest first. */
    List<Node> nodes() {
        return this.all.stream().filter((node) -> node.jvm().isAlive()).toList();
    }

    /** Return whether every member's view of the owners matches the observed callers. */
    boolean agreesWith(Map<String, String> callers) {
        return nodes().stream().allMatch((node) -> callers.equals(owners(node)));
    }

    /** Return the member that runs each monitor, according to the given member. */
    static Map<String, String> owners(Node node) {
        return node.api()
            .monitors()
            .collect(Collectors.toMap((row) -> row.path("id").asString(), SampleCluster::owner));
    }

    private static String owner(JsonNode row) {
        return row.path("member").asString("nobody");
    }

    @Override
    public void close() {
        TestJvm.kill(this.jvms);
    }

}
