package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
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

import io.processhub.deployed.DeployedInstance;
import io.processhub.support.TestCluster;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Identically configured instances of the sample, with monitors and a load balancer under
 * load.
 */
final class Deployment extends Platform {

    static final String MEMO = "confidential";

    private static final Duration INTERVAL = Duration.ofMillis(200);

    private static final Set<String> MONITORS = IntStream.range(0, 12)
        .mapToObj((i) -> "site-" + i)
        .collect(Collectors.toSet());

    /** The requests of the load that have failed. */
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final Target target;

    private final long begin = System.nanoTime();

    private final List<Instance> balanced = new CopyOnWriteArrayList<>();

    private final ReadWriteLock requests = new ReentrantReadWriteLock();

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    private final AtomicInteger sequence = new AtomicInteger();

    private final ScheduledExecutorService load = Executors.newScheduledThreadPool(3);

    private volatile Duration timeout = TenantLoad.LONG_TIMEOUT;

    Deployment(String name, int addresses) throws IOException {
        super(name, addresses);
        this.target = new Target(this.net.here());
        for (int i = 0; i < 3; i++) {
            var _ = this.load.scheduleWithFixedDelay(this::request, 0, 100, TimeUnit.MILLISECONDS);
        }
    }

    /** Start a process. Options replace the common ones of the same name. */
    Instance launch(String role, String... options) throws IOException {
        return launch(AotCache.jvm(DeployedInstance.class), this.instances.size() + 1,
                List.of(role, this.net.here().getHostAddress(), String.valueOf(this.postgres.port())),
                TestCluster.merge(List.of("spring.datasource.url=jdbc:postgresql://127.0.0.1/postgres?user=test",
                        "processhub.cluster.ssl.key-rotation=5s"), options));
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
    void stop(List<Instance> old) {
        this.requests.writeLock().lock();
        try {
            this.balanced.removeAll(old);
        }
        finally {
            this.requests.writeLock().unlock();
        }
        old.forEach((instance) -> instance.jvm().terminate());
        old.forEach((instance) -> instance.jvm().exitCode());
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

    /** Use the default timeout from now on, so that expected failures end sooner. */
    void expectFailures() {
        this.timeout = TenantLoad.DEFAULT_TIMEOUT;
    }

    private void request() {
        int number = this.sequence.incrementAndGet();
        this.requests.readLock().lock();
        try {
            List<Instance> ready = List.copyOf(this.balanced);
            if (!ready.isEmpty()) {
                Instance instance = ready.get(number % ready.size());
                String path = ((number % 11 == 0) ? "/send/" : "/call/") + (number % 13) + "/" + MEMO + number;
                Duration limit = this.timeout;
                Api.Response response = instance.api().post(path + "?timeout=" + limit, limit.plusSeconds(20));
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
        return Verdict.of(this.target, MONITORS, INTERVAL, since);
    }

    @Override
    public void close() throws IOException {
        this.load.shutdownNow();
        super.close();
        this.target.close();
    }

}
