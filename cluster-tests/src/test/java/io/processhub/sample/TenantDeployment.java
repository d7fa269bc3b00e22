package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.processhub.deployed.TenantInstance;
import io.processhub.sample.TenantLoad.Mix;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Instances with the defaults of the database preset and long-running tenants, under
 * load. Places are used in turn, and reused once all have been taken.
 */
final class TenantDeployment extends Platform {

    /** How long a cluster must be unchanged to count as stable. */
    private static final Duration CALM = Duration.ofSeconds(3);

    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(10);

    final LoadBalancer balancer = new LoadBalancer();

    final TenantLoad load = new TenantLoad(this.balancer);

    /** The workers that should be members, in the order of their start. */
    final List<Instance> workers = new ArrayList<>();

    private final TenantActivity activity = new TenantActivity(this.net.here());

    private final Map<Integer, CpuLimit> limits = new HashMap<>();

    private List<String> options;

    private double cores;

    private Supplier<TestJvm.Builder> jvms = () -> productionJvm(TenantInstance.class);

    private int lastPlace;

    private long measuredUntil = System.nanoTime();

    TenantDeployment(String name, int addresses, String... options) throws IOException {
        super(name, addresses);
        this.options = List.of(options);
    }

    /** Give each instance a CPU limit. Must be called before the first one starts. */
    void limitCpu(double cores) {
        this.cores = cores;
    }

    /** Use small heaps and only C1, so that many instances fit on one machine. */
    void useSmallJvms() {
        this.jvms = () -> AotCache.jvm(TenantInstance.class);
    }

    /** Use production JVMs with the AOT cache of the documented training run. */
    void useTrainedJvms() throws IOException {
        this.jvms = AotCache.trainForProduction(TenantInstance.class);
    }

    /** Set the application's version for the instances that start from now on. */
    void useVersion(String version) {
        this.options = List.of(TestCluster.merge(this.options, "spring.application.version=" + version));
    }

    /** Start workers at once, without waiting for them. */
    List<Instance> launch(int count) throws IOException {
        List<Instance> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(launch("worker"));
        }
        this.workers.addAll(started);
        return started;
    }

    /** Start workers at once, and wait until they are ready. */
    List<Instance> deploy(int count) throws IOException {
        return awaitReady(launch(count));
    }

    /** Start a call-only member, and wait until it is listening. */
    Instance deployCaller() throws IOException {
        Instance caller = launch("web", "processhub.cluster.call-only=true", "spring.application.name=web");
        await().ignoreExceptions().until(() -> caller.api().get("/actuator/health/liveness").status() == 200);
        return caller;
    }

    private Instance launch(String role, String... more) throws IOException {
        int place = nextPlace();
        TestJvm.Builder jvm = this.jvms.get();
        if (this.cores > 0) {
            if (!this.limits.containsKey(place)) {
                this.limits.put(place, new CpuLimit(this.cores));
            }
            jvm.prefix(this.limits.get(place).launcher());
        }
        // The database is on the control network, so the members would bind to that.
        List<String> properties = new ArrayList<>(List.of("spring.datasource.url=" + urlOf(this.postgres),
                "processhub.cluster.bind-address=" + Net.address(place), "server.tomcat.accept-count=1000",
                "activity.host=" + this.net.here().getHostAddress(), "activity.port=" + this.activity.port()));
        properties.addAll(this.options);
        Instance instance = launch(jvm, place, List.of(role), TestCluster.merge(properties, more));
        this.balancer.add(instance);
        return instance;
    }

    /**
     * Prepare a JVM as in production: with C2, the default garbage collector and no AOT
     * cache. The heap is that of a container with 1 GiB.
     */
    static TestJvm.Builder productionJvm(Class<?> main) {
        return TestJvm.of(main).untuned().options("-Xmx768m", "-XX:+ExitOnOutOfMemoryError");
    }

    private int nextPlace() {
        List<Integer> free = this.net.members()
            .filter((place) -> this.instances.stream()
                .noneMatch((other) -> other.place() == place && other.jvm().isAlive()))
            .boxed()
            .toList();
        this.lastPlace = free.stream().filter((place) -> place > this.lastPlace).findFirst().orElseGet(free::getFirst);
        return this.lastPlace;
    }

    List<Instance> awaitReady(List<Instance> started) {
        await().atMost(STARTUP_TIMEOUT).until(() -> ready(started) == started.size());
        return started;
    }

    void awaitAnyReady(List<Instance> started) {
        await().atMost(STARTUP_TIMEOUT).until(() -> ready(started) > 0);
    }

    private long ready(List<Instance> started) {
        started.forEach(
                (instance) -> assertThat(instance.jvm().isAlive()).withFailMessage(instance.jvm()::ending).isTrue());
        return started.stream().filter(this.balancer.ready()::contains).count();
    }

    /** Wait until the cluster is stable, start the load, and let it run for a while. */
    void warmUp(Mix mix) throws Exception {
        assertThat(awaitStable()).as("cluster is stable after its start").isTrue();
        startLoad(mix);
        measure("warm-up", () -> Trial.hold(Duration.ofSeconds(2)));
    }

    /** Use so many entities that all their ranges start. */
    void startAllRanges() {
        Instance worker = this.workers.getFirst();
        for (int id = 100; id < 400; id++) {
            assertThat(this.load.call(worker, "/call/" + id + "/" + -id).failure()).isEmpty();
        }
        await().until(() -> worker.api().get("/ranges").text().equals("1024"));
    }

    /** Start the load. The next measurement begins now. */
    void startLoad(Mix mix) {
        this.measuredUntil = System.nanoTime();
        this.load.use(mix);
    }

    /**
     * Run a disturbance, wait until the cluster is stable, and print the figures. A
     * measurement begins where the previous one ended, so that no failure is missed.
     */
    Outcome measure(String title, Disturbance disturbance) throws Exception {
        LocalTime time = LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS);
        try {
            disturbance.run();
        }
        catch (Exception | AssertionError ex) {
            evaluate(time, title + " (aborted)", false);
            throw ex;
        }
        return evaluate(time, title, awaitStable());
    }

    private Outcome evaluate(LocalTime time, String title, boolean recovered) {
        Verdict.Span span = new Verdict.Span(this.measuredUntil, System.nanoTime());
        Outcome outcome = new Outcome(title, span, this.load.takeUntil(span.end()), this.activity.calls(), recovered);
        this.activity.discardUntil(span.end());
        this.measuredUntil = span.end();
        System.out.println(time + " " + this.name + ", " + outcome);
        return outcome;
    }

    private boolean awaitStable() {
        long begin = System.nanoTime();
        try {
            await().pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(() -> System.nanoTime() - begin > CALM.toNanos() && tenantsAreSettled() && isOneCluster());
            return true;
        }
        catch (ConditionTimeoutException ex) {
            return false;
        }
    }

    private boolean tenantsAreSettled() {
        long now = System.nanoTime();
        Calls recent = this.activity.callsAfter(now - CALM.plusSeconds(1).toNanos());
        Verdict verdict = Verdict.of(recent, Outcome.TENANTS, TenantInstance.INTERVAL,
                new Verdict.Span(now - CALM.toNanos(), now));
        // In a large cluster, a member may have no tenant by chance.
        return verdict.lost().isEmpty() && verdict.starts().isEmpty()
                && Set.copyOf(recent.callers().values()).size() >= Math.min(this.workers.size(), 3);
    }

    private boolean isOneCluster() {
        return this.workers.stream()
            .map(TenantDeployment::view)
            .allMatch((view) -> hasMembers(view, this.workers.size()) && !view.path("redistributing").asBoolean());
    }

    /** Return whether a worker has a quorum and sees the given number of workers. */
    static boolean sees(Instance worker, int count) {
        return hasMembers(view(worker), count);
    }

    static boolean hasMembers(JsonNode view, int count) {
        return view.path("members").size() == count && !view.path("partitioned").asBoolean();
    }

    private static JsonNode view(Instance worker) {
        return worker.api().get("/cluster").body();
    }

    static String memberId(Instance worker) {
        return SampleCluster.node(worker.jvm(), worker.api()).id();
    }

    /** Return whether a worker has evicted a member because of its silence. */
    boolean evictedForSilence(String member) {
        return this.workers.stream().anyMatch((worker) -> worker.jvm().log().contains(member + FaultCluster.SILENT));
    }

    /** Return the tenants that last ran on another member than the given one. */
    Set<String> tenantsNotOn(Instance worker) {
        Set<String> own = this.activity.calls().calledBy(memberId(worker));
        return Outcome.TENANTS.stream().filter((tenant) -> !own.contains(tenant)).collect(Collectors.toSet());
    }

    void pause(Instance instance, Duration time) throws IOException {
        instance.jvm().pause();
        Trial.hold(time);
        instance.jvm().resume();
    }

    void isolate(Instance instance, Duration time) throws IOException {
        this.links.isolate(instance.place());
        Trial.hold(time);
        this.links.heal();
    }

    /** Remove a worker from the load balancer, and then send it SIGTERM. */
    void terminate(Instance worker) {
        withdraw(worker);
        // Calls that the load balancer has just routed must still arrive.
        Trial.hold(Duration.ofSeconds(1));
        worker.jvm().terminate();
    }

    /** Start a new worker, and stop the oldest one when the new one is ready. */
    Instance replaceOldest() throws IOException {
        Instance started = deploy(1).getFirst();
        Instance oldest = this.workers.getFirst();
        terminate(oldest);
        oldest.jvm().exitCode();
        return started;
    }

    /** Send SIGKILL to a worker. Its operating system closes the connections. */
    void kill(Instance worker) {
        withdraw(worker);
        worker.jvm().close();
    }

    /** Remove a worker's machine, so that its connections and its address fall silent. */
    void vanish(Instance worker) throws IOException {
        withdraw(worker);
        String link = "ip -n " + this.net.namespace(worker.place()) + " link set ";
        Shell.run(List.of(link + "eth0 down", link + "ctl down"));
        worker.jvm().close();
    }

    private void withdraw(Instance worker) {
        this.balancer.remove(worker);
        this.workers.remove(worker);
    }

    @Override
    public void close() throws IOException {
        this.load.close();
        this.balancer.close();
        super.close();
        this.activity.close();
        for (CpuLimit limit : this.limits.values()) {
            limit.close();
        }
    }

}
