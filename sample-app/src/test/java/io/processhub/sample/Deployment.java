package io.processhub.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.deployed.DeployedInstance;
import tools.jackson.databind.JsonNode;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A container platform: identically configured instances, each in a new network
 * namespace, with PostgreSQL and a load balancer under load.
 */
final class Deployment implements AutoCloseable {

    static final String MEMO = "confidential";

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private static final Set<String> MONITORS = IntStream.range(0, 12)
        .mapToObj((i) -> "site-" + i)
        .collect(Collectors.toSet());

    final Net net;

    final SteppingPostgres postgres;

    final JdbcTemplate jdbc;

    /** The requests of the load that have failed. */
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final String name;

    private final Target target;

    private final long begin = System.nanoTime();

    private final List<Instance> instances = new ArrayList<>();

    private final List<Instance> balanced = new CopyOnWriteArrayList<>();

    private final ReadWriteLock requests = new ReentrantReadWriteLock();

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    private final AtomicInteger sequence = new AtomicInteger();

    private final ScheduledExecutorService load = Executors.newScheduledThreadPool(3);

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

    Deployment(String name, int addresses) throws IOException {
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
        this.postgres = SteppingPostgres.startOrSkip(this.net.here().getHostAddress());
        this.jdbc = new JdbcTemplate(new DriverManagerDataSource(this.postgres.url()));
        this.jdbc.execute("create table ledger (account text, position int, memo text)");
        this.target = new Target(this.net.here());
        for (int i = 0; i < 3; i++) {
            var _ = this.load.scheduleWithFixedDelay(this::request, 0, 100, TimeUnit.MILLISECONDS);
        }
    }

    /** Start a process. Options replace the common ones of the same name. */
    Instance launch(String role, String... options) throws IOException {
        int place = this.instances.size() + 1;
        Map<String, String> properties = new LinkedHashMap<>();
        Stream
            .concat(Stream.of("spring.datasource.url=jdbc:postgresql://127.0.0.1/postgres?user=test",
                    "processhub.preset=database", "processhub.cluster.ssl.key-rotation=5s",
                    "spring.cloud.inetutils.timeout-seconds=0", "server.address=0.0.0.0", "server.port=8080",
                    "sample.demo=false", "management.endpoint.health.show-details=always"), Stream.of(options))
            .forEach((option) -> properties.put(option.substring(0, option.indexOf('=')), "--" + option));
        List<String> arguments = new ArrayList<>(
                List.of(role, this.net.here().getHostAddress(), String.valueOf(this.postgres.port())));
        arguments.addAll(properties.values());
        // Linux divides CPU time among sessions, as it does among containers.
        List<String> launcher = Stream.concat(Stream.of("setsid"), this.net.launcher(place).stream()).toList();
        this.instances.add(new Instance(place,
                SampleJvm.startBy(launcher, this.name + "-" + place, DeployedInstance.class, arguments),
                new Api("http://" + this.net.controlAddress(place) + ":8080")));
        return this.instances.getLast();
    }

    /** Start instances at once, and send requests to each as soon as it is ready. */
    List<Instance> deploy(int count, String role, String... options) throws IOException {
        List<Instance> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(launch(role, options));
        }
        await().until(() -> {
            started.stream()
                .filter((instance) -> !this.balanced.contains(instance) && instance.isReady())
                .forEach(this.balanced::add);
            return this.balanced.containsAll(started);
        });
        return started;
    }

    /** Take instances out of the load balancer, and stop them at once with SIGTERM. */
    void stop(List<Instance> old) throws InterruptedException {
        this.requests.writeLock().lock();
        try {
            this.balanced.removeAll(old);
        }
        finally {
            this.requests.writeLock().unlock();
        }
        old.forEach((instance) -> instance.jvm().terminate());
        for (Instance instance : old) {
            instance.jvm().exitCode();
        }
    }

    /**
     * Kill an instance. Its address stops responding, as that of a removed container
     * does.
     */
    void kill(Instance instance) throws IOException {
        this.balanced.remove(instance);
        instance.jvm().close();
        Shell.run(List.of("ip -n " + this.net.namespace(instance.place()) + " link set eth0 down"));
    }

    void addMonitors(Instance instance) {
        Api.Response response = instance.api()
            .postCsv(MONITORS.stream()
                .map((id) -> id + "," + this.target.url("/") + "," + INTERVAL.toMillis() + "ms")
                .collect(Collectors.joining("\n", "id,url,interval\n", "\n")));
        assertThat(response.status()).as(response.text()).isLessThan(300);
    }

    private void request() {
        int number = this.sequence.incrementAndGet();
        this.requests.readLock().lock();
        try {
            List<Instance> ready = List.copyOf(this.balanced);
            if (!ready.isEmpty()) {
                Instance instance = ready.get(number % ready.size());
                Api.Response response = instance.api()
                    .post(((number % 11 == 0) ? "/send/" : "/call/") + (number % 13) + "/" + MEMO + number,
                            "text/plain", "");
                if (response.status() == 200) {
                    this.acknowledged.add(MEMO + number);
                }
                else {
                    this.failures.add("instance " + instance.place() + ": " + response.text());
                }
            }
        }
        catch (RuntimeException ex) {
            this.failures.add(ex.toString());
        }
        finally {
            this.requests.readLock().unlock();
        }
    }

    /** Wait until every monitor has made a new call. */
    void awaitMonitors() {
        long since = System.nanoTime();
        await().until(() -> this.target.callsAfter(since).children().equals(MONITORS));
    }

    /**
     * Wait until exactly these workers form one cluster that serves, and check that
     * nothing has overlapped or been lost so far.
     */
    void verify(String step, List<Instance> workers) {
        await().untilAsserted(() -> assertThat(workers).allSatisfy((worker) -> {
            JsonNode cluster = worker.api().get("/cluster").body();
            assertThat(List.of(cluster.path("members").size(), cluster.path("required").asInt()))
                .containsOnly(workers.size());
            assertThat(cluster.path("redistributing").asBoolean() || cluster.path("partitioned").asBoolean()).isFalse();
        }));
        awaitMonitors();
        Set<String> committed = Set.copyOf(this.acknowledged);
        await().until(() -> this.acknowledged.size() > committed.size() + 30 && memos().containsAll(committed));
        assertThat(this.jdbc.queryForList(
                "select account from ledger group by account having count(*) <> max(position) or count(*) <> count(distinct position) or count(*) <> count(distinct memo)"))
            .as("accounts whose state and ledger disagree")
            .isEmpty();
        assertThat(verdict(this.begin).overlaps()).isEmpty();
        System.out.printf("%s: %d commits, %d failed requests, at %d s%n", step, this.acknowledged.size(),
                this.failures.size(), Duration.ofNanos(System.nanoTime() - this.begin).toSeconds());
    }

    Set<String> memos() {
        return new HashSet<>(this.jdbc.queryForList("select memo from ledger", String.class));
    }

    Verdict verdict(long since) {
        return Verdict.of(this.target.calls(), MONITORS, INTERVAL, new Verdict.Span(since, System.nanoTime()));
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
        this.load.shutdownNow();
        this.instances.forEach((instance) -> instance.jvm().close());
        this.target.close();
        this.postgres.close();
        this.net.close();
    }

}
