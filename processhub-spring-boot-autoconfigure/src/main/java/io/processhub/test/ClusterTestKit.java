package io.processhub.test;

import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Values;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.autoconfigure.DerivedDefaults;
import io.processhub.internal.spring.autoconfigure.DisposableDatabase;
import io.processhub.internal.spring.autoconfigure.TestRows;
import io.processhub.internal.spring.test.ConcurrentStartup;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.logging.LogMuting;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;

import static org.awaitility.Awaitility.await;

/**
 * Runs an application as a cluster of up to five members in one JVM. A test can kill
 * members, shut them down and partition the network between them. No outside member joins
 * the cluster. <pre class="code">
 * try (ClusterTestKit cluster = ClusterTestKit.of(TradesApplication.class).start(2)) {
 *     cluster.hub().start(spec).join().orThrow();
 *     TestMember first = cluster.awaitRunning("EUR/USD");
 *     cluster.kill(first);
 *     cluster.awaitRunningElsewhere("EUR/USD", first);
 * }
 * </pre>
 * <p>
 * A method that waits for a condition fails the test if the condition is not met within
 * one minute. This class is not thread-safe. The rules for the cluster's network and
 * database are in {@code docs/reference/testing.md}.
 */
public final class ClusterTestKit implements AutoCloseable {

    /**
     * The maximum number of members. Larger clusters slow tests down for little benefit.
     */
    private static final int MAX_MEMBERS = 5;

    private static final int PORTS = 10;

    private static final String MANAGEMENT_PORT = "management.server.port";

    private static final Pattern HUB_ID = Pattern.compile("processhub\\.(hubs\\.[^.]+\\.)?hub-?[iI]d");

    private static final String CLOCK = "processHubTestClock";

    private final Class<?>[] sources;

    private final Map<String, String> properties = new LinkedHashMap<>();

    private final List<TestMember> members = new CopyOnWriteArrayList<>();

    private final UUID id = UUID.randomUUID();

    private volatile boolean closing;

    private @Nullable Clock clock;

    private ClusterTestKit(Class<?>[] sources) {
        this.sources = sources;
        this.properties.putAll(Map.of("server.port", "0", "spring.jmx.enabled", "false", "spring.main.banner-mode",
                "off", "processhub.cluster.name", "test-" + this.id, "processhub.cluster.port",
                String.valueOf(FreePorts.first(PORTS)), "processhub.cluster.bind-address", "127.0.0.1",
                "processhub.cluster.join.mode", "single", "processhub.cluster.join.min-members", "1",
                DerivedDefaults.TEST, "true"));
    }

    /**
     * Create a cluster that has no members yet.
     * @param sources the application class, followed by any test configuration classes
     * @return the cluster
     * @throws IllegalArgumentException if no source is given
     */
    public static ClusterTestKit of(Class<?>... sources) {
        if (sources.length == 0) {
            throw new IllegalArgumentException("sources: none given; pass at least the application's class");
        }
        return new ClusterTestKit(sources.clone());
    }

    /**
     * Set properties for the members that start after this call.
     * @param properties the properties, each as {@code name=value}
     * @return this cluster
     */
    public ClusterTestKit properties(String... properties) {
        this.properties.putAll(parse(properties));
        return this;
    }

    /**
     * Set the primary {@link Clock} bean of all members, usually to a {@link TestClock}.
     * It drives alarms and idle timeouts, but not leases, heartbeats or call timeouts.
     * <p>
     * Members notice an advance of the clock within about a second.
     * @param clock the clock
     * @return this cluster
     * @throws IllegalStateException if members are running
     */
    public ClusterTestKit clock(Clock clock) {
        Assert.state(this.members.isEmpty(), "the cluster has members (expected: a call to clock() before start())");
        this.clock = clock;
        return this;
    }

    private static Map<String, String> parse(String... properties) {
        return Arrays.stream(properties)
            .map((property) -> property.split("=", 2))
            .collect(Collectors.toMap((parts) -> parts[0], (parts) -> (parts.length == 2) ? parts[1] : ""));
    }

    /**
     * Start members and wait until all of them see each other and, under a quorum
     * strategy, the expected members have become voters. If a member fails to start, all
     * members are closed, so a test that begins with this call has nothing to clean up.
     * @param members the number of members to start
     * @return this cluster
     * @throws IllegalArgumentException if the number is negative, or the cluster would
     * have more than five members
     */
    public ClusterTestKit start(int members) {
        Values.check(members >= 0, "members", members, "from 0 to " + MAX_MEMBERS);
        requireRoom(members);
        try {
            for (int i = 0; i < members; i++) {
                add();
            }
            awaitVotes();
        }
        catch (RuntimeException | Error ex) {
            close();
            throw ex;
        }
        return this;
    }

    /**
     * Start one more member and wait as {@link #start} does.
     * @param properties properties for this member only, each as {@code name=value}
     * @return the new member
     * @throws IllegalArgumentException if the cluster would have more than five members
     */
    public TestMember join(String... properties) {
        TestMember member = add(properties);
        awaitVotes();
        return member;
    }

    private TestMember add(String... properties) {
        requireRoom(1);
        Map<String, String> all = new LinkedHashMap<>(this.properties);
        all.putAll(parse(properties));
        CuttableNetwork network = new CuttableNetwork(this::addresses);
        SpringApplicationBuilder application = new SpringApplicationBuilder(this.sources).main(this.sources[0])
            .initializers((starting) -> prepare(starting, network, all.keySet()))
            .registerShutdownHook(false);
        ConfigurableApplicationContext context = ConcurrentStartup.run(application,
                all.entrySet()
                    .stream()
                    .map((property) -> "--" + property.getKey() + "=" + property.getValue())
                    .toArray(String[]::new));
        TestMember member = member(context, network);
        this.members.add(member);
        awaitMembers(this.members);
        // A trial of children that send no heartbeat takes a minute.
        await("all members accept children").atMost(Duration.ofMinutes(3))
            .until(() -> this.members.stream()
                .allMatch((other) -> other.hub().members().stream().allMatch(this::isUpOrHalted)));
        return member;
    }

    private boolean isUpOrHalted(Member seen) {
        return seen.isUp() || seen.isUnproven() && this.members.stream()
            .anyMatch((member) -> member.hub().localMember().id().equals(seen.id()) && member.isHalted());
    }

    private static TestMember member(ConfigurableApplicationContext context, CuttableNetwork network) {
        try {
            TestMember member = new TestMember(context, network);
            network.member();
            return member;
        }
        catch (RuntimeException ex) {
            context.close();
            throw ex;
        }
    }

    private void requireRoom(int more) {
        Values.check(this.members.size() + more <= MAX_MEMBERS, "members", this.members.size() + more,
                "at most " + MAX_MEMBERS);
    }

    private void prepare(ConfigurableApplicationContext context, CuttableNetwork network, Set<String> ownProperties) {
        // Isolate a Hazelcast member that the application configures itself, because the
        // kit can reject it only after it has started.
        String cluster = context.getEnvironment().getRequiredProperty("processhub.cluster.name");
        context.addBeanFactoryPostProcessor((beans) -> IsolatedHazelcast.addTo(beans, cluster));
        context.getBeanFactory().registerSingleton("processHubCuttableNetwork", network);
        boolean namesHub = ownProperties.stream().anyMatch(HUB_ID.asMatchPredicate());
        context.addBeanFactoryPostProcessor((beans) -> TestRows.isolate(beans, this.id, !namesHub, () -> this.closing));
        // Each member may have an embedded database or a container of its own.
        DisposableDatabase.NONE.addTo(context.getEnvironment());
        if (this.clock != null) {
            addClock(context, this.clock);
        }
        if (context.getEnvironment().containsProperty(MANAGEMENT_PORT)) {
            // Use a random port, because all members share this machine.
            context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("processhub-member", Map.of(MANAGEMENT_PORT, "0")));
        }
    }

    private static void addClock(ConfigurableApplicationContext context, Clock clock) {
        ((BeanDefinitionRegistry) context.getBeanFactory()).registerBeanDefinition(CLOCK,
                new RootBeanDefinition(Clock.class, () -> clock));
        context
            .addBeanFactoryPostProcessor((beans) -> Arrays.stream(beans.getBeanNamesForType(Clock.class, true, false))
                .filter(beans::containsBeanDefinition)
                .forEach((name) -> beans.getBeanDefinition(name).setPrimary(name.equals(CLOCK))));
    }

    private List<String> addresses() {
        return this.members.stream().map((member) -> member.network().address()).toList();
    }

    /**
     * Return the running members.
     * @return the members, oldest first
     */
    public List<TestMember> members() {
        return List.copyOf(this.members);
    }

    /**
     * Return the hub of the oldest member.
     * @return the hub
     * @throws IllegalStateException if the cluster has no members
     */
    public ProcessHubTemplate hub() {
        Assert.state(!this.members.isEmpty(), "the cluster has no members; call start() or join() first");
        return this.members.getFirst().hub();
    }

    /**
     * Simulate a crash by terminating a member without notifying the others. This method
     * first waits until the cluster's data has been backed up.
     * <p>
     * Unlike a real crash, this interrupts the member's children. The member logs that it
     * is leaving, but hands over no children.
     * @param member the member to kill
     * @throws IllegalArgumentException if the member is not running in this cluster
     */
    public void kill(TestMember member) {
        requireRunning(member);
        HazelcastInstance hazelcast = member.network().member();
        await("Hazelcast backups are complete").until(() -> HazelcastBackups.areComplete(hazelcast));
        this.members.remove(member);
        end(List.of(member));
    }

    private void requireRunning(TestMember member) {
        Values.check(this.members.contains(member), "member", member,
                "a running member of this cluster: " + this.members);
    }

    private static void end(List<TestMember> members) {
        terminate(members.stream().map((member) -> member.network().member()).toList());
        members.parallelStream().forEach((member) -> member.context().close());
    }

    /**
     * Terminate Hazelcast members without logging, as a crash would. Otherwise, the
     * errors of hubs that lose their cluster would make a passing test look like a
     * failure. Synchronized because the log level is global to the JVM.
     */
    private static synchronized void terminate(List<HazelcastInstance> members) {
        LogMuting.run("io.processhub.internal.member.hub.HubRun",
                () -> members.parallelStream().forEach((member) -> member.getLifecycleService().terminate()));
    }

    /**
     * Shut a member down gracefully, so that it hands over its children first.
     * @param member the member to shut down
     * @throws IllegalArgumentException if the member is not running in this cluster
     */
    public void leave(TestMember member) {
        requireRunning(member);
        this.members.remove(member);
        member.context().close();
    }

    /**
     * Partition the network between the given members and the rest, and wait until
     * neither side sees the other. A side without quorum stops its children within one
     * lease after that.
     * @param side the members on one side of the partition
     * @throws IllegalArgumentException if either side would be empty, or a member is not
     * running in this cluster
     */
    public void split(TestMember... side) {
        List<TestMember> one = List.of(side);
        one.forEach(this::requireRunning);
        List<TestMember> other = this.members.stream().filter((member) -> !one.contains(member)).toList();
        Values.check(!one.isEmpty() && !other.isEmpty(), "side", one, "some of the members, but not all");
        one.forEach((member) -> member.network().cut(ports(other)));
        other.forEach((member) -> member.network().cut(ports(one)));
        awaitMembers(one);
        awaitMembers(other);
    }

    private static Set<Integer> ports(List<TestMember> members) {
        return members.stream().map((member) -> member.network().port()).collect(Collectors.toSet());
    }

    /** Restore the network and wait as {@link #start} does. */
    public void heal() {
        this.members.forEach((member) -> member.network().restore());
        awaitMembers(this.members);
        awaitVotes();
    }

    private static void awaitMembers(List<TestMember> some) {
        await("members see each other")
            .until(() -> some.stream().allMatch((member) -> member.hub().members().size() == workers(some).size()));
    }

    /** A member that only calls is neither listed nor a voter. */
    private static List<TestMember> workers(List<TestMember> members) {
        return members.stream().filter((member) -> !member.isCallOnly()).toList();
    }

    /**
     * Wait until new members have become voters, which happens shortly after they join.
     * Until then, losing another member may cost the quorum.
     */
    private void awaitVotes() {
        await("members have become voters").until(() -> workers(this.members).stream()
            .allMatch((member) -> member.hub().quorum().visible() >= voters(member.partitionTolerance())));
    }

    /**
     * Return the expected number of voters, or 0 if the strategy needs no quorum or there
     * are too few members for one.
     */
    private int voters(PartitionToleranceStrategy strategy) {
        int voters = workers(this.members).size();
        if (strategy.quorum(voters) == 0 || strategy.quorum(voters) > voters) {
            return 0;
        }
        while (voters > 1 && 2 * strategy.quorum(voters) <= voters) {
            voters--;
        }
        return voters;
    }

    /**
     * Return the members that run the active replica of a child. This is normally at most
     * one member, or one on each side of a partition.
     * @param id the ID of the child
     * @return the members, empty if the child is not running
     */
    public List<TestMember> running(String id) {
        return this.members.stream().filter((member) -> member.runs(id)).toList();
    }

    /**
     * Wait until exactly one member runs a child.
     * @param id the ID of the child
     * @return the member that runs the child
     */
    public TestMember awaitRunning(String id) {
        return await("child '" + id + "' runs on exactly one member")
            .until(() -> running(id), (found) -> found.size() == 1)
            .getFirst();
    }

    /**
     * Wait until exactly one member runs a child and that member is not the given one.
     * @param id the ID of the child
     * @param before the member that previously ran the child
     * @return the member that now runs the child
     */
    public TestMember awaitRunningElsewhere(String id, TestMember before) {
        return await("child '" + id + "' runs on exactly one member other than " + before)
            .until(() -> running(id), (found) -> found.size() == 1 && !found.contains(before))
            .getFirst();
    }

    /**
     * Wait until an entity is active on exactly one member. This does not activate it.
     * @param type the entity's class, or an interface that only its type implements
     * @param id the ID of the entity
     * @return the member on which the entity is active
     * @throws IllegalArgumentException if no entity type matches, or several do
     */
    public TestMember awaitActive(Class<?> type, String id) {
        return awaitRunning(childId(type, id));
    }

    /**
     * Wait until an entity is not active on any member, and all members know that.
     * @param type the entity's class, or an interface that only its type implements
     * @param id the ID of the entity
     * @throws IllegalArgumentException if no entity type matches, or several do
     */
    public void awaitPassivated(Class<?> type, String id) {
        String child = childId(type, id);
        await("entity '" + id + "' of " + type.getName() + " is passivated")
            .until(() -> this.members.stream().allMatch((member) -> member.isFreeOf(child)));
    }

    /**
     * Return the messages that have not taken effect, at most 10,000 of each kind.
     * @return the pending messages in the order in which they are due, followed by the
     * dead letters
     */
    public List<SentMessage> messages() {
        MessageStore store = members().getFirst().bean(LocalHub.class).messages().requireDatabase().messages();
        return Stream.of(StoredMessage.Status.values())
            .flatMap((status) -> store.list(status, null, MessageStore.Backlog.MAX_COUNT).messages().stream())
            .map(SentMessage::of)
            .toList();
    }

    /**
     * Wait until every message that is due has taken effect or is a dead letter. Under a
     * {@link TestClock}, a message that has failed or was postponed is retried only when
     * the clock advances. A paused message also counts as due.
     */
    public void awaitMessages() {
        MessageDelivery delivery = members().getFirst().bean(LocalHub.class).messages();
        await("all due messages are delivered")
            .until(() -> delivery.requireDatabase().messages().backlog(delivery.now()).due() == 0);
    }

    private String childId(Class<?> type, String id) {
        List<String> names = this.members.stream()
            .flatMap((member) -> member.entityTypes(type).stream())
            .distinct()
            .toList();
        Values.check(names.size() == 1, "type", type.getName(),
                "the class or interface of exactly one entity type, but it matches " + names);
        return EntityKeys.of(names.getFirst(), id).value();
    }

    /**
     * Wait until every child that is not paused runs on exactly one member.
     * @return the member that runs each child, by child ID
     */
    public Map<String, TestMember> awaitAllRunning() {
        return await("every child runs on exactly one member")
            .until(this::allRunning, (found) -> found.values().stream().allMatch((on) -> on.size() == 1))
            .entrySet()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, (child) -> child.getValue().getFirst(), (one, other) -> one,
                    TreeMap::new));
    }

    private Map<String, List<TestMember>> allRunning() {
        Set<String> ids = new TreeSet<>();
        this.members.forEach((member) -> member.hub()
            .children()
            .stream()
            .filter((row) -> !row.isPaused())
            .map(ChildRecord::key)
            .forEach((key) -> ids.add(key.value())));
        return ids.stream().collect(Collectors.toMap((id) -> id, this::running));
    }

    private static ConditionFactory await(String what) {
        // Threads of a killed member may throw exceptions, which must not fail the test.
        return Awaitility.await(what)
            .dontCatchUncaughtExceptions()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofMillis(20));
    }

    /** Terminate all members without handing over their children. */
    @Override
    public void close() {
        this.closing = true;
        end(this.members);
        this.members.clear();
        this.closing = false;
    }

}
