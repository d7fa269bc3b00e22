package io.processhub.test;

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
import java.util.stream.Collectors;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.autoconfigure.TestRows;
import io.processhub.internal.hazelcast.HazelcastBackups;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/**
 * A cluster in one JVM: the application on up to five members, which can be killed, leave
 * and be cut off from each other. Nobody else joins. What is awaited comes true within a
 * minute, or the test fails. Not for several threads.
 */
public final class ClusterTestKit implements AutoCloseable {

    /** More take longer than they tell. */
    private static final int MOST = 5;

    private static final int PORTS = 10;

    private static final String MANAGEMENT_PORT = "management.server.port";

    private final Class<?>[] sources;

    private final Map<String, String> properties = new LinkedHashMap<>();

    private final List<TestMember> members = new CopyOnWriteArrayList<>();

    private final UUID id = UUID.randomUUID();

    private volatile boolean closing;

    private ClusterTestKit(Class<?>[] sources) {
        this.sources = sources;
        this.properties.putAll(Map.of("server.port", "0", "spring.jmx.enabled", "false", "spring.main.banner-mode",
                "off", "processhub.cluster.name", "test-" + this.id, "processhub.cluster.port",
                String.valueOf(FreePorts.first(PORTS)), "processhub.cluster.bind-address", "127.0.0.1",
                "processhub.cluster.join.mode", "single", "processhub.cluster.join.min-members", "1"));
    }

    /**
     * A cluster without members.
     * @param sources the application's class, and perhaps configuration of the test
     */
    public static ClusterTestKit of(Class<?>... sources) {
        if (sources.length == 0) {
            throw new IllegalArgumentException("sources: none (expected: at least the application's class)");
        }
        return new ClusterTestKit(sources.clone());
    }

    /**
     * Sets properties of the members that start from now on.
     * @param properties each as {@code name=value}
     */
    public ClusterTestKit properties(String... properties) {
        this.properties.putAll(parse(properties));
        return this;
    }

    private static Map<String, String> parse(String... properties) {
        return Arrays.stream(properties)
            .map((property) -> property.split("=", 2))
            .collect(Collectors.toMap((parts) -> parts[0], (parts) -> (parts.length == 2) ? parts[1] : ""));
    }

    /**
     * Starts so many members, and waits until all see each other, and have the votes that
     * a quorum strategy gives them. If one of them fails, all members end: a test that
     * begins with this has nothing to close yet.
     * @throws IllegalArgumentException if there would be more than five, or the number is
     * negative
     */
    public ClusterTestKit start(int members) {
        if (members < 0) {
            throw new IllegalArgumentException("members: " + members + " (expected: from 0 to " + MOST + ")");
        }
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
     * Starts one more member, and waits as {@link #start} does.
     * @param properties of this member only, each as {@code name=value}
     * @throws IllegalArgumentException if there would be more than five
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
        ConfigurableApplicationContext context = new SpringApplicationBuilder(this.sources).main(this.sources[0])
            .initializers((starting) -> prepare(starting, network))
            .registerShutdownHook(false)
            .run(all.entrySet()
                .stream()
                .map((property) -> "--" + property.getKey() + "=" + property.getValue())
                .toArray(String[]::new));
        TestMember member = member(context, network);
        this.members.add(member);
        awaitTogether();
        await("a member that takes children").until(
                () -> this.members.stream().allMatch((other) -> other.hub().members().stream().allMatch(Member::isUp)));
        return member;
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
        if (this.members.size() + more > MOST) {
            throw new IllegalArgumentException(
                    "members: " + (this.members.size() + more) + " (expected: at most " + MOST + ")");
        }
    }

    private void prepare(ConfigurableApplicationContext context, CuttableNetwork network) {
        // a member that the application configures itself is refused once it has started
        String cluster = context.getEnvironment().getRequiredProperty("processhub.cluster.name");
        context.addBeanFactoryPostProcessor((beans) -> AloneHazelcast.addTo(beans, cluster));
        context.getBeanFactory().registerSingleton("processHubCuttableNetwork", network);
        context.addBeanFactoryPostProcessor((beans) -> TestRows.isolateArbiter(beans, this.id, () -> this.closing));
        if (context.getEnvironment().containsProperty(MANAGEMENT_PORT)) {
            // the members share this machine
            context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("processhub-member", Map.of(MANAGEMENT_PORT, "0")));
        }
    }

    private List<String> addresses() {
        return this.members.stream().map((member) -> member.network().address()).toList();
    }

    /** Those that run, eldest first. */
    public List<TestMember> members() {
        return List.copyOf(this.members);
    }

    /** The hub of the eldest member. */
    public ProcessHubTemplate hub() {
        if (this.members.isEmpty()) {
            throw new IllegalStateException("the cluster has no members (expected: start or join before)");
        }
        return this.members.getFirst().hub();
    }

    /**
     * Ends a member as a crash does: it tells nobody. What the cluster keeps has its
     * backups before.
     */
    public void kill(TestMember member) {
        requireRunning(member);
        HazelcastInstance hazelcast = member.network().member();
        await("backups").until(() -> HazelcastBackups.areComplete(hazelcast));
        this.members.remove(member);
        end(List.of(member));
    }

    private void requireRunning(TestMember member) {
        if (!this.members.contains(member)) {
            throw new IllegalArgumentException(
                    "member: " + member + " (expected: one that runs in this cluster: " + this.members + ")");
        }
    }

    private static void end(List<TestMember> members) {
        SilentDeath.of(members.stream().map((member) -> member.network().member()).toList());
        members.parallelStream().forEach((member) -> member.context().close());
    }

    /** Ends a member in order: it hands its children over before. */
    public void leave(TestMember member) {
        requireRunning(member);
        this.members.remove(member);
        member.context().close();
    }

    /**
     * Cuts the network between these members and the others; returns when neither side
     * sees the other. A side without a quorum stops its children within a lease after
     * that.
     * @throws IllegalArgumentException if one of the two sides has no member
     */
    public void split(TestMember... side) {
        List<TestMember> one = List.of(side);
        one.forEach(this::requireRunning);
        List<TestMember> other = this.members.stream().filter((member) -> !one.contains(member)).toList();
        if (one.isEmpty() || other.isEmpty()) {
            throw new IllegalArgumentException("side: " + one + " (expected: some of the members, but not all)");
        }
        one.forEach((member) -> member.network().cut(ports(other)));
        other.forEach((member) -> member.network().cut(ports(one)));
        awaitMembers(one);
        awaitMembers(other);
    }

    private static Set<Integer> ports(List<TestMember> members) {
        return members.stream().map((member) -> member.network().port()).collect(Collectors.toSet());
    }

    /** Mends the network, and waits as {@link #start} does. */
    public void heal() {
        this.members.forEach((member) -> member.network().mend());
        awaitTogether();
        awaitVotes();
    }

    private void awaitTogether() {
        awaitMembers(this.members);
    }

    private static void awaitMembers(List<TestMember> some) {
        await("members that see each other")
            .until(() -> some.stream().allMatch((member) -> member.hub().members().size() == some.size()));
    }

    /**
     * Newcomers vote a moment later: until then the loss of another one may cost the
     * quorum.
     */
    private void awaitVotes() {
        await("members that vote").until(() -> this.members.stream()
            .allMatch((member) -> member.hub().quorum().visible() >= voters(member.partitionTolerance())));
    }

    /** How many of the members are to vote, 0 if none are or they are too few. */
    private int voters(PartitionToleranceStrategy strategy) {
        int voters = this.members.size();
        if (strategy.quorum(voters) == 0 || strategy.quorum(voters) > voters) {
            return 0;
        }
        while (voters > 1 && 2 * strategy.quorum(voters) <= voters) {
            voters--;
        }
        return voters;
    }

    /** The members that run a child: none, one, or one on each side of a split. */
    public List<TestMember> running(String id) {
        return this.members.stream().filter((member) -> member.runs(id)).toList();
    }

    /** Waits until exactly one member runs a child; answers which. */
    public TestMember awaitRunning(String id) {
        return await("child '" + id + "' running once").until(() -> running(id), (found) -> found.size() == 1)
            .getFirst();
    }

    /** Waits until exactly one member runs a child, and another one than before. */
    public TestMember awaitRunningElsewhere(String id, TestMember before) {
        return await("child '" + id + "' running elsewhere than on " + before)
            .until(() -> running(id), (found) -> found.size() == 1 && !found.contains(before))
            .getFirst();
    }

    /** Waits until each child runs on exactly one member; answers which, by its name. */
    public Map<String, TestMember> awaitAllRunning() {
        return await("all children running once")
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
            .map(ChildRecord::key)
            .forEach((key) -> ids.add(key.value())));
        return ids.stream().collect(Collectors.toMap((id) -> id, this::running));
    }

    private static ConditionFactory await(String what) {
        // threads of a member that was killed may fail
        return Awaitility.await(what)
            .dontCatchUncaughtExceptions()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofMillis(20));
    }

    /** Ends all members, without waiting for anything to be handed over. */
    @Override
    public void close() {
        this.closing = true;
        end(this.members);
        this.members.clear();
        this.closing = false;
    }

}
