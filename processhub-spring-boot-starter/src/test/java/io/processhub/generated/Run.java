package io.processhub.generated;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.processhub.generated.Application.Request;
import io.processhub.generated.Plan.Access;
import io.processhub.generated.Plan.Behavior;
import io.processhub.generated.Plan.Setting;
import io.processhub.generated.Plan.Sizes;
import io.processhub.support.FixedPlacement;
import io.processhub.support.JvmCluster;
import io.processhub.support.PostgresServer;
import io.processhub.support.SmallSizes;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Executes a {@link Plan}: starts the members, runs the clients, and injects the events.
 */
final class Run implements AutoCloseable {

    /**
     * The manual's delays in the absence of faults add up to 6 s: the longest delay of
     * the features, a poll, and a retry that begins late. The rest is for a busy machine.
     */
    private static final Duration BOUND = Duration.ofSeconds(20);

    /** Allows for some trials of children whose first attempt fails on purpose. */
    private static final Duration PROOF_BOUND = Duration.ofMinutes(2);

    private static final Duration LOCAL_ROUND_TRIP = Duration.ofMillis(2);

    /** To open a connection, find a message, and activate its receiver. */
    private static final int ROUND_TRIPS_TO_BEGIN = 30;

    /** For one transaction with the application's statements and the hub's. */
    private static final int ROUND_TRIPS_PER_TURN = 10;

    /**
     * The rounds by which a client may be ahead of the slowest. They take longer than
     * {@link #BOUND}, so a client that is starved still fails.
     */
    private static final int MAX_LEAD = 20;

    private static final String LIMITED_TYPES = "processhub.messages.receivers.all.types=plain,transactional";

    private final Plan plan;

    private final Random random;

    private final Journal journal;

    private final Database database;

    private final Audit audit;

    private final Members members;

    private final List<Integer> running = new CopyOnWriteArrayList<>();

    private final List<Client> clients = new CopyOnWriteArrayList<>();

    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * The number of members that events remove, which are those with the lowest numbers.
     */
    private final int removed;

    private final @Nullable SmallSizes sizes;

    /** The rounds after which the clients of a slow run stop. */
    private final Map<Client, Integer> lastRounds = new ConcurrentHashMap<>();

    private int started;

    /** The end of the last event, which lies in the future while one is in progress. */
    private volatile Instant calmSince = Instant.EPOCH;

    private volatile boolean ending;

    Run(Plan plan, AtomicReference<PostgresServer> server) throws IOException {
        this.plan = plan;
        this.random = new Random(plan.seed());
        FixedPlacement.useSeed(plan.seed());
        String directory = "generated/" + plan.seed();
        Path file = Files.createDirectories(Path.of("target", directory)).resolve("journal").toAbsolutePath();
        this.journal = new Journal(Files.writeString(file, ""));
        this.database = new Database(server, plan);
        this.audit = new Audit(plan, this.database, this.journal);
        List<Event> events = plan.all(Event.class);
        this.removed = (int) events.stream().filter(Event::removesMember).count();
        // One message per slow round trip would be less than an idle member sends.
        this.sizes = !plan.has(Sizes.SMALL_SIZES) ? null : plan.delay(Delay.Of.NETWORK).isPositive()
                ? SmallSizes.inJvmExcept(plan.seed(), "DeliveryQueue") : SmallSizes.inJvm(plan.seed());
        this.members = events.stream().anyMatch(Event::needsJvms)
                ? new Members.Jvms(new JvmCluster(directory, Application.class, 5,
                        List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"), properties(file)))
                : new Members.Local(properties(file));
    }

    private List<String> properties(Path journal) {
        List<String> properties = new ArrayList<>(List.of("spring.main.web-application-type=none",
                "spring.datasource.url=" + this.database.membersUrl(), "spring.datasource.hikari.minimum-idle=0",
                "spring.autoconfigure.exclude="
                        + (this.plan.has(Access.JPA) ? "" : HibernateJpaAutoConfiguration.class.getName()),
                "processhub.durability.initialize-schema=always",
                "processhub.durability.table-prefix=" + this.database.tablePrefix(),
                this.plan.has(Setting.PRESET) ? "processhub.preset=database" : "processhub.durability.store=jdbc",
                "processhub.cluster.bind-address=127.0.0.1", "test.journal=" + journal,
                "test.starts-per-second=" + (this.plan.has(Setting.START_LIMIT) ? "5" : ""),
                "test.heartbeat-timeout=" + this.plan.heartbeatTimeout().toMillis() + "ms",
                "test.readiness=" + this.plan.has(Setting.READINESS),
                "test.pipelining=" + this.plan.has(Setting.PIPELINING),
                "test.schedules=" + this.plan.has(Feature.SCHEDULES),
                "test.own-data-source=" + this.plan.has(Setting.OWN_DATA_SOURCE),
                "test.idle-timeout=" + (this.plan.has(Setting.SHORT_IDLE_TIMEOUT) ? "200ms" : "10m"),
                // The manual names this for slow methods.
                "processhub.calls.blocked-after=1m"));
        // A lease must outlast its renewal.
        boolean shortLease = this.plan.isDisruptive() && this.plan.latency().toMillis() <= 300;
        properties.add("processhub.lease-duration=" + (shortLease ? "1s" : "5s"));
        // The timeouts for a statement and for loading an entity follow from this one. In
        // a crowd, they include waiting for a connection and opening it.
        Duration silence = this.plan.latency().multipliedBy(15);
        if (!this.plan.all(Crowd.class).isEmpty() && silence.toSeconds() > 10) {
            properties.add("processhub.cluster.silence-timeout=" + silence.toSeconds() + "s");
        }
        properties.add("processhub.messages.receivers.hanging.timeout="
                + this.plan.latency().multipliedBy(ROUND_TRIPS_PER_TURN).plusSeconds(1).toMillis() + "ms");
        // This timeout must not interrupt the method's statements, even on a busy
        // machine. It must also end before the transaction's idle timeout of 30 s.
        properties.add("processhub.messages.receivers.outlasting.timeout="
                + this.plan.delay(Delay.Of.DATABASE).multipliedBy(ROUND_TRIPS_PER_TURN).plusSeconds(3).toMillis()
                + "ms");
        if (this.plan.has(Crowd.MANY_GROUPS)) {
            properties.addAll(List.of("processhub.messages.receivers.grouped.max-concurrent=20",
                    "processhub.messages.receivers.grouped.max-concurrent-per-group=1"));
        }
        if (this.plan.has(Feature.GROUPED_MESSAGES)) {
            properties.addAll(List.of(LIMITED_TYPES, "processhub.messages.receivers.all.max-concurrent-per-group=1"));
        }
        if (this.plan.has(Event.PAUSE)) {
            properties.add("processhub.cluster.heartbeat-timeout=" + (this.plan.has(Setting.PRESET) ? "15s" : "5s"));
        }
        boolean reserves = this.plan.seed() % 2 == 1;
        if (reserves && this.plan.has(Crowd.MANY_GROUPS)) {
            properties.add("processhub.messages.receivers.grouped.reserved-for-high=1");
        }
        if (reserves && this.plan.has(Feature.LIMITED_MESSAGES) && !this.plan.has(Feature.GROUPED_MESSAGES)) {
            // No message is HIGH, so the audit must find the additional place unused.
            properties.addAll(List.of(LIMITED_TYPES, "processhub.messages.receivers.all.reserved-for-high=1",
                    "processhub.messages.receivers.all.max-concurrent=" + (Feature.MESSAGE_LIMIT + 1)));
        }
        else if (this.plan.has(Feature.LIMITED_MESSAGES)) {
            properties.addAll(List.of(LIMITED_TYPES,
                    "processhub.messages.receivers.all.max-concurrent=" + Feature.MESSAGE_LIMIT));
        }
        return properties.stream().distinct().toList();
    }

    void verify() throws Exception {
        try {
            execute();
        }
        catch (Exception | AssertionError ex) {
            // Unlike a stack trace of all threads, this includes the virtual ones.
            Path dump = Path.of("target", "generated", String.valueOf(this.plan.seed()), "threads").toAbsolutePath();
            Files.deleteIfExists(dump);
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
            throw ex;
        }
    }

    private void execute() throws Exception {
        boolean two = this.plan.has(Setting.SECOND_MEMBER) || this.plan.delay(Delay.Of.NETWORK).isPositive()
                || this.plan.all(Event.class).stream().anyMatch(Event::needsSecondMember);
        while (this.started < this.removed + (two ? 2 : 1)) {
            join();
        }
        List<CompletableFuture<?>> loops = new ArrayList<>();
        Target crowded = new Target("crowd", Access.NO_TRANSACTION, Behavior.INSTANT);
        for (Crowd crowd : this.plan.all(Crowd.class).stream().sorted().toList()) {
            loops.add(inBackground(crowd.prepare(new Client(this, crowd.name(), crowded, false))));
        }
        Instant begin = Instant.now();
        int closedBefore = this.database.closedConnections();
        this.database.delayResponses(this.plan.delay(Delay.Of.DATABASE));
        delayNetwork();
        for (Behavior behavior : this.plan.all(Behavior.class)) {
            for (Access access : this.plan.all(Access.class)) {
                loops.addAll(startClients(new Target(behavior + "-" + access, access, behavior)));
            }
        }
        WaitAudit waits = new WaitAudit(this.plan, this.journal);
        loops.add(inBackground(() -> observeWaits(waits)));
        List<Event> events = new ArrayList<>(this.plan.all(Event.class));
        Collections.shuffle(events, this.random);
        for (Event event : events) {
            Thread.sleep(random(3000));
            System.out.println("Injecting " + event);
            this.calmSince = event.isDisruptive() ? Instant.MAX : this.calmSince;
            event.action.apply(this);
            this.calmSince = Instant.now();
        }
        // Without an event, no earlier round is in progress.
        awaitRounds((this.plan.isSlow() && events.isEmpty()) ? 1 : 2, this.plan.isSlow());
        this.ending = true;
        CompletableFuture.anyOf(this.failure, CompletableFuture.allOf(loops.toArray(CompletableFuture[]::new))).join();
        await("all work has ended", bound(), this.audit::isSettled);
        Files.write(Path.of("target", "generated", String.valueOf(this.plan.seed()), "tables"), this.database.dump());
        this.audit.assertSafe();
        waits.verify(bound(), this.audit);
        await("the incidents are published", bound(), waits::hasIncidents);
        if (!this.plan.isDisruptive()) {
            this.audit.assertQuiet();
        }
        if (events.isEmpty()) {
            // Every 10 s, a member opens a connection to see where the database's name
            // leads.
            long probes = this.started * (Duration.between(begin, Instant.now()).toSeconds() / 10 + 2);
            assertThat(this.database.closedConnections() - closedBefore).as("replaced connections")
                .isLessThanOrEqualTo((int) probes);
        }
    }

    private void observeWaits(WaitAudit waits) {
        Random choice = new Random(this.plan.seed());
        while (!this.ending) {
            // This leaves out a member that an event removes.
            waits.add(this.members.execute(Math.max(caller(choice), lastingMember()), WaitAudit.request()));
            Worker.waitIf(true, this.plan.latency().plusSeconds(1));
        }
    }

    private List<CompletableFuture<?>> startClients(Target target) {
        List<CompletableFuture<?>> loops = new ArrayList<>();
        List<Feature> features = this.plan.all(Feature.class);
        Feature waiting = features.get(this.random.nextInt(features.size()));
        for (Feature feature : features) {
            // More of these would use up their timeouts while they wait for a connection.
            if (feature == Feature.OUTLASTING_MESSAGES && (target.access() != this.plan.all(Access.class).getLast()
                    || target.behavior() != this.plan.all(Behavior.class).getFirst())) {
                continue;
            }
            boolean waitsLong = feature == waiting && this.plan.has(Setting.LONG_WAITS);
            loops.add(start(new Client(this, feature + "-" + target.id(), target, waitsLong), feature.script, false));
        }
        Duration call = Collections.max(List.of(Duration.ofMillis(30), this.plan.delay(Delay.Of.CALLS)));
        for (int i = 0; i < 2 && target.behavior() == Behavior.BUSY; i++) {
            loops.add(start(new Client(this, i + "-" + target.id(), target, false),
                    (client, busy) -> client.request(Client.run((hub) -> busy.call(hub).touch(call))), true));
        }
        return loops;
    }

    private CompletableFuture<?> start(Client client, Feature.Script script, boolean busy) {
        this.clients.add(client);
        return inBackground(() -> {
            while (!this.ending) {
                Worker.waitIf(!busy, Duration.ofMillis(client.random(500)));
                // A client that is far ahead slows down, to spare the machine.
                int slowest = this.clients.stream().mapToInt(Client::rounds).min().orElseThrow();
                boolean finished = client.rounds() >= this.lastRounds.getOrDefault(client, Integer.MAX_VALUE);
                int lead = client.rounds() - slowest;
                if (busy || (!finished && (lead < 3 || (lead < MAX_LEAD && client.random(8) == 0)))) {
                    client.completeRound(script);
                }
            }
        });
    }

    private CompletableFuture<?> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, this.threads).exceptionally((ex) -> {
            this.failure.completeExceptionally(ex);
            return null;
        });
    }

    /** Wait until every client has begun and completed another round. */
    void awaitRound() {
        awaitRounds(2, false);
    }

    private void awaitRounds(int rounds, boolean last) {
        List<Integer> before = this.clients.stream().map(Client::rounds).toList();
        for (int i = 0; last && i < before.size(); i++) {
            this.lastRounds.put(this.clients.get(i), before.get(i) + rounds);
        }
        for (int i = 0; i < before.size(); i++) {
            // Each client enforces the bound on its own steps.
            while (this.clients.get(i).rounds() < before.get(i) + rounds) {
                this.failure.getNow(null);
                if (!this.plan.isDisruptive()) {
                    this.audit.assertUndisturbed();
                }
                Worker.waitIf(true, Duration.ofMillis(200));
            }
        }
    }

    void await(String description, Duration bound, BooleanSupplier condition) {
        Instant begin = Instant.now();
        Instant deadline = begin.plus(bound);
        while (!condition.getAsBoolean()) {
            // The check reads the whole journal, on the members' processors.
            if (Instant.now().isAfter(deadline)) {
                deadline = assertInTime(description, begin, bound);
            }
            this.failure.getNow(null);
            Worker.waitIf(true, Duration.ofMillis(100));
        }
    }

    /** Return the bound on a step of a feature, which waits for the other clients. */
    Duration bound() {
        boolean sharedLimit = this.plan.has(Feature.LIMITED_MESSAGES) || this.plan.has(Feature.GROUPED_MESSAGES);
        int entities = sharedLimit ? this.plan.all(Behavior.class).size() * this.plan.all(Access.class).size() : 1;
        int attempts = this.plan.all(Feature.class).stream().mapToInt(Feature::turns).sum()
                * (this.plan.has(Behavior.THROWING) ? 2 : 1);
        // A compensation queues behind all others again.
        int passes = this.plan.has(Feature.COMPENSATED_MESSAGES) ? 2 : 1;
        int turns = entities * attempts * (sharedLimit ? groups(entities) * passes : 1);
        return bound(turns + (this.plan.has(Behavior.BUSY) ? 2 : 0));
    }

    /**
     * Return how many groups can be busy at once. The messages without a group count as
     * one, so each of their turns follows one of every other group.
     */
    private int groups(int entities) {
        return 1 + (this.plan.has(Feature.GROUPED_MESSAGES) ? 2 : 0)
                + (this.plan.has(Feature.POSTPONED_MESSAGES) ? entities : 0)
                + (this.plan.has(Feature.ERASURES) ? entities : 0)
                + (this.plan.has(Feature.PAUSED_MESSAGES) ? entities : 0);
    }

    /**
     * Return {@link #BOUND}, plus the events' recovery times, plus
     * {@code 30 * latency + turns * (10 * latency + 2 * call)}. Two calls that keep the
     * entity busy can precede each turn.
     */
    Duration bound(int turns) {
        Duration turn = Collections.max(List.of(this.plan.latency(), LOCAL_ROUND_TRIP))
            .multipliedBy(ROUND_TRIPS_PER_TURN)
            .plus(this.plan.delay(Delay.Of.CALLS).multipliedBy(2));
        return this.plan.all(Event.class)
            .stream()
            .map((event) -> event.recovery)
            .reduce(BOUND, Duration::plus)
            .plus(this.plan.latency().multipliedBy(ROUND_TRIPS_TO_BEGIN))
            .plus(turn.multipliedBy(turns));
    }

    /**
     * Fail if a step has taken longer than its bound. The time during which a slow method
     * or an event may delay it does not count.
     * @return the earliest time at which the step can be late
     */
    Instant assertInTime(String description, Instant begin, Duration bound) {
        Instant since = Collections.max(List.of(begin, this.calmSince));
        Instant now = Instant.now();
        if (!since.isBefore(now.minus(bound))) {
            return now;
        }
        Duration remaining = bound.minus(this.audit.timeWithoutSlowWork(since, now));
        if (remaining.isNegative()) {
            throw new AssertionError("Expected within " + bound + " after " + since + ": " + description);
        }
        return now.plus(remaining);
    }

    void join() throws IOException {
        int member = this.started++;
        List<String> properties = new ArrayList<>(
                List.of("spring.application.version=" + (this.plan.has(Setting.VERSIONS) ? member : "")));
        if (this.plan.has(Sizes.SMALL_SIZES)) {
            properties.add("test.small-sizes=" + this.plan.seed());
        }
        this.members.join(member, properties.toArray(String[]::new));
        this.running.add(member);
        if (!this.clients.isEmpty()) {
            delayNetwork();
        }
        if (this.plan.has(Setting.READINESS)) {
            await("member " + member + " has proved itself", PROOF_BOUND.plus(bound()),
                    () -> Boolean.parseBoolean(this.members.execute(member, (hub, _) -> hub.localMember().isUp())));
        }
    }

    private void delayNetwork() {
        if (this.plan.delay(Delay.Of.NETWORK).isPositive()) {
            this.members.delayNetwork(this.plan.delay(Delay.Of.NETWORK));
        }
    }

    int oldest() {
        return this.running.getFirst();
    }

    void onOldest(Request request) {
        String reply = this.members.execute(oldest(), request);
        assertThat(reply.startsWith("error") && !this.plan.isDisruptive()).as(reply).isFalse();
    }

    int retireOldest() {
        return this.running.removeFirst();
    }

    int lastingMember() {
        return this.removed;
    }

    /** Choose a member as a load balancer does, which avoids one whose hub will stop. */
    int caller(Random choice) {
        int avoided = this.removed + (this.plan.has(Event.DRAIN) ? 1 : 0);
        List<Integer> callers = this.running.stream()
            .filter((member) -> member >= avoided || this.plan.isDisruptive())
            .toList();
        return callers.get(choice.nextInt(callers.size()));
    }

    long random(int bound) {
        return this.random.nextInt(bound);
    }

    Plan plan() {
        return this.plan;
    }

    Journal journal() {
        return this.journal;
    }

    Database database() {
        return this.database;
    }

    Audit audit() {
        return this.audit;
    }

    Members members() {
        return this.members;
    }

    JvmCluster jvms() {
        return ((Members.Jvms) this.members).cluster();
    }

    @Override
    public void close() throws IOException {
        this.ending = true;
        this.threads.shutdownNow();
        this.database.delayResponses(Duration.ZERO);
        try (SmallSizes _ = this.sizes) {
            this.members.close();
        }
        this.threads.close();
        this.database.close();
    }

}
