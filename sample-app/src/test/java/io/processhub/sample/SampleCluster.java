package io.processhub.sample;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.processhub.test.FreePorts;
import tools.jackson.databind.JsonNode;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A cluster of member JVMs, with a name and ports that no other test uses. */
final class SampleCluster implements AutoCloseable {

    /** The heartbeat timeout on which the limits of the quorum tests are based. */
    static final String HEARTBEAT_TIMEOUT = "--processhub.cluster.heartbeat-timeout=5s";

    /** The lease duration on which the limits of the quorum tests are based. */
    static final String LEASE_DURATION = "--processhub.lease-duration=1s";

    private static final int PORTS = 10;

    private final int port = FreePorts.first(PORTS);

    private final String name;

    private final List<String> options;

    private final Starter starter;

    private final List<SampleJvm> jvms = new ArrayList<>();

    private final List<Node> all = new ArrayList<>();

    /**
     * A member of the cluster.
     *
     * @param jvm the member's process
     * @param id the boot ID
     * @param api a client for the member's REST API
     */
    record Node(SampleJvm jvm, String id, Api api) {
    }

    /** Starts the JVM of a member. */
    interface Starter {

        SampleJvm start(String name, List<String> arguments) throws IOException;

    }

    /**
     * Create a cluster without starting any members.
     * @param options the arguments for every member
     */
    SampleCluster(String name, String... options) {
        this(name, SampleJvm::start, options);
    }

    SampleCluster(String name, Starter starter, String... options) {
        this.starter = starter;
        this.name = name + "-" + this.port;
        this.options = List.of(options);
    }

    /** Start members concurrently and wait until all members see each other. */
    List<Node> start(int count) throws IOException {
        return start(count, 0);
    }

    /** Start a member with the given HTTP port. */
    Node startAt(int httpPort) throws IOException {
        return start(1, httpPort).getFirst();
    }

    private List<Node> start(int count, int httpPort) throws IOException {
        int before = this.jvms.size();
        for (int i = 0; i < count; i++) {
            this.jvms.add(this.starter.start(this.name + "-" + this.jvms.size(), arguments(httpPort)));
        }
        List<Node> started = this.jvms.stream().skip(before).map(SampleCluster::node).toList();
        this.all.addAll(started);
        awaitMembers(nodes().size());
        return started;
    }

    private List<String> arguments(int httpPort) {
        List<String> arguments = new ArrayList<>(List.of("--spring.application.name=" + this.name,
                "--processhub.cluster.port=" + this.port, "--server.port=" + httpPort, "--sample.demo=false",
                "--logging.level.com.hazelcast=info", "--logging.level.com.hazelcast.internal.partition=info"));
        arguments.addAll(this.options);
        // Most scenarios test what the cluster's memory preserves without a database.
        if (this.options.stream().noneMatch((option) -> option.matches("--sample\\.(database|directory)=.*"))) {
            arguments.add("--processhub.durability.store=none");
        }
        return arguments;
    }

    /** Wait until the JVM is listening and return its member. */
    static Node node(SampleJvm jvm) {
        return node(jvm, jvm.api());
    }

    static Node node(SampleJvm jvm, Api api) {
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
        this.jvms.forEach(SampleJvm::close);
    }

}
