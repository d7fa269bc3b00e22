package io.processhub.sample;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.processhub.deployed.ListenerInstance;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestJvm;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Cuts off a member whose children work on threads of their own, and changes a member's
 * address. The members run the preset in network namespaces.
 */
@Tag("quorum")
@Tag("database")
@Tag("long")
class CutOffIT {

    private static final Pattern WORK = Pattern.compile("WORK (\\S+) (\\S+) (\\d+)\\R");

    private final Net net = Net.createOrSkip(3);

    private final Links links = new Links(this.net);

    private final PostgresServer postgres = PostgresServer.startOrSkip(this.net.here().getHostAddress());

    private final List<TestJvm> members = new ArrayList<>();

    CutOffIT() throws IOException {
    }

    private record Work(String child, String instance, long time) {
    }

    @AfterEach
    void end() {
        TestJvm.kill(this.members);
        this.postgres.close();
        this.net.close();
    }

    @ParameterizedTest
    @CsvSource({ "database, DROP, true", "database, DROP, false", "database, REJECT, false",
            "majority-quorum, DROP, true" })
    void childrenStopTheirThreadsBeforeTheirSuccessorsBegin(String strategy, Links.BlockMode mode,
            boolean reachesDatabase) throws IOException {
        start(3, "processhub.partition-tolerance.strategy=" + strategy,
                "processhub.partition-tolerance.majority-quorum.initial-cluster-size=1");
        TestJvm isolated = this.members.getLast();
        long since = System.nanoTime();
        this.links.cut(Links.Route.between(List.of(List.of(1, 2), List.of(3))), mode);
        if (!reachesDatabase) {
            this.links.hideDatabase(URI.create(this.postgres.url().substring("jdbc:".length())).getPort(), List.of(3));
        }
        awaitAllOn(this.members.subList(0, 2));
        Timings.report(strategy + ", " + mode + ": takeover from a member that is cut off",
                Duration.ofNanos(System.nanoTime() - since), Duration.ofSeconds(16));
        await().until(() -> working(isolated).isEmpty());
        assertNoOverlap();
    }

    @Test
    void aMemberWithANewAddressEvictsNobodyAndRequestsARestart() throws IOException {
        start(2);
        TestJvm healthy = this.members.getFirst();
        TestJvm moved = this.members.getLast();
        Set<String> instances = instances(healthy);
        changeAddress(2, Net.address(2), Net.address(12));
        moved.awaitLog("LIVENESS BROKEN");
        awaitAllOn(List.of(healthy));
        assertThat(moved.log()).contains(Net.address(2) + ", is no longer assigned", "Restart the application");
        assertThat(instances(healthy)).as("running instances").containsAll(instances);
        await().until(() -> working(moved).isEmpty());
        assertNoOverlap();
    }

    @Test
    void anAddressThatReturnsWithinTheSilenceTimeoutRestartsNothing() throws IOException {
        start(2);
        List<Set<String>> instances = this.members.stream().map(CutOffIT::instances).toList();
        changeAddress(2, Net.address(2), Net.address(12));
        Callable<Boolean> unchanged = () -> this.members.stream().map(CutOffIT::instances).toList().equals(instances);
        await().during(Duration.ofSeconds(5)).until(unchanged);
        changeAddress(2, Net.address(12), Net.address(2));
        await().during(Duration.ofSeconds(12)).until(unchanged);
        assertThat(this.members.getLast().log()).doesNotContain("LIVENESS BROKEN");
    }

    @Test
    void theOnlyMemberContinuesWithANewAddress() throws IOException {
        start(1);
        TestJvm only = this.members.getFirst();
        Set<String> instances = instances(only);
        changeAddress(1, Net.address(1), Net.address(11));
        await().during(Duration.ofSeconds(14)).until(() -> instances(only).equals(instances));
        assertThat(only.log()).doesNotContain("LIVENESS BROKEN");
    }

    private void changeAddress(int member, String from, String to) throws IOException {
        String command = "ip -n " + this.net.namespace(member) + " addr ";
        Shell.run(List.of(command + "del " + from + "/24 dev eth0", command + "add " + to + "/24 dev eth0"));
    }

    private void start(int count, String... properties) throws IOException {
        for (int member = 1; member <= count; member++) {
            List<String> arguments = new ArrayList<>(
                    List.of("spring.application.name=listeners", "spring.datasource.url=" + this.postgres.url(),
                            "processhub.preset=database", "processhub.durability.initialize-schema=always",
                            "processhub.cluster.bind-address=" + Net.address(member)));
            arguments.addAll(List.of(properties));
            TestJvm jvm = TestJvm.of(ListenerInstance.class)
                .prefix(this.net.launcher(member))
                .start(arguments.toArray(String[]::new));
            this.members.add(jvm);
            await().until(() -> !working(jvm).isEmpty());
        }
        // Wait until the last children have moved.
        List<Set<String>> last = new ArrayList<>();
        await().during(Duration.ofSeconds(3)).until(() -> {
            List<Set<String>> before = List.copyOf(last);
            last.clear();
            this.members.forEach((member) -> last.add(instances(member)));
            return last.equals(before) && last.stream().mapToInt(Set::size).sum() == ListenerInstance.CHILDREN;
        });
    }

    private static void awaitAllOn(List<TestJvm> jvms) {
        await().until(() -> jvms.stream()
            .flatMap((jvm) -> working(jvm).stream())
            .map(Work::child)
            .distinct()
            .count() == ListenerInstance.CHILDREN);
    }

    private static List<Work> work(TestJvm jvm) {
        return WORK.matcher(jvm.log())
            .results()
            .map((line) -> new Work(line.group(1), line.group(1) + " " + line.group(2), Long.parseLong(line.group(3))))
            .toList();
    }

    /** Return the work of the last two seconds. */
    private static List<Work> working(TestJvm jvm) {
        long since = System.nanoTime() - Duration.ofSeconds(2).toNanos();
        return work(jvm).stream().filter((work) -> work.time() > since).toList();
    }

    private static Set<String> instances(TestJvm jvm) {
        return working(jvm).stream().map(Work::instance).collect(Collectors.toSet());
    }

    private void assertNoOverlap() {
        Map<String, Map<String, LongSummaryStatistics>> periods = this.members.stream()
            .flatMap((jvm) -> work(jvm).stream())
            .collect(Collectors.groupingBy(Work::child,
                    Collectors.groupingBy(Work::instance, Collectors.summarizingLong(Work::time))));
        assertThat(periods).hasSize(ListenerInstance.CHILDREN).allSatisfy((child, instances) -> {
            List<LongSummaryStatistics> ordered = instances.values()
                .stream()
                .sorted(Comparator.comparingLong(LongSummaryStatistics::getMin))
                .toList();
            for (int i = 1; i < ordered.size(); i++) {
                assertThat(Duration.ofNanos(ordered.get(i).getMin() - ordered.get(i - 1).getMax()))
                    .as("time between two instances of " + child)
                    .isPositive();
            }
        });
    }

}
