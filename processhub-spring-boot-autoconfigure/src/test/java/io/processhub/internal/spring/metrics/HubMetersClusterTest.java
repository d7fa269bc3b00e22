package io.processhub.internal.spring.metrics;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.support.PrometheusScrape;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the meters that Prometheus scrapes from three members. */
@Tag("actuator")
@Tag("messages")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class HubMetersClusterTest {

    private static final int IDLE = 90;

    private static final String RUNNING = "state=\"running\"";

    private static final Pattern METER = Pattern.compile("`(processhub[a-z.]+)`");

    private static final Set<String> DOCUMENTED = documented();

    @AutoClose
    private final ClusterTestKit cluster = WebMember.kit("logging.level.io.processhub=info");

    private final List<WebMember> members = new ArrayList<>();

    private void start(String... properties) {
        this.cluster.properties(properties)
            .start(3)
            .members()
            .forEach((member) -> this.members.add(WebMember.of(member.context())));
    }

    private ProcessHubTemplate hub() {
        return this.members.getFirst().hub();
    }

    private WebMember alone() {
        return this.members.getLast();
    }

    private List<WebMember> others() {
        return this.members.subList(0, 2);
    }

    private static double sum(List<WebMember> members, String name, String... labels) {
        return members.stream()
            .mapToDouble((member) -> PrometheusScrape.of(member).sum(name, labels))
            .filter((value) -> !Double.isNaN(value))
            .sum();
    }

    /** Sum over all members, skipping those that do not have the meter yet. */
    private double sum(String name, String... labels) {
        return sum(this.members, name, labels);
    }

    @Test
    void metersReflectStartsCrashesCallsMoveAndPartition(CapturedOutput log) {
        start("processhub.partition-tolerance.strategy=static-quorum",
                "processhub.partition-tolerance.static-quorum.quorum-size=2", "processhub.migration.strategy=hot-swap",
                "processhub.migration.hot-swap.handover=true", "processhub.max-state-size=1KB",
                "processhub.messages.receivers.idle.max-concurrent=1");
        await().untilAsserted(() -> assertThat(sum("processhub_quorum", "hub=\"default\"")).isEqualTo(3));
        await().untilAsserted(() -> {
            Health health = TestApplications.health(alone().context());
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.getDetails()).isEqualTo(Map.of("visible", 3, "required", 2));
        });
        startChildren();
        await().untilAsserted(() -> {
            assertThat(sum("processhub_children", "type=\"idle\"", RUNNING, "role=\"active\"")).isEqualTo(IDLE);
            assertThat(sum("processhub_children", "type=\"doomed\"", "state=\"failed\"")).isEqualTo(1);
            assertThat(sum("processhub_child_restarts_total", "type=\"doomed\"")).isEqualTo(1);
            assertThat(sum("processhub_child_start_seconds_count", "type=\"idle\"", "error=\"none\"")).isEqualTo(IDLE);
            assertThat(sum("processhub_child_start_seconds_count", "type=\"doomed\"", "error=\"none\"")).isEqualTo(2);
            assertThat(this.members).map((member) -> PrometheusScrape.of(member).sum("processhub_registry_size"))
                .containsOnly(IDLE + 1.0);
        });
        assertThat(sum("processhub_children", "type=\"unknown\"")).isZero();
        assertThat(this.members).map(PrometheusScrape::of).allSatisfy((scrape) -> {
            assertThat(scrape.sum("processhub_members")).isEqualTo(3);
            assertThat(scrape.sum("processhub_members_required")).isEqualTo(2);
            assertThat(scrape.sum("processhub_loop_lag_seconds")).isBetween(0.0, 60.0);
            assertThat(scrape.sum("processhub_lease_remaining_seconds")).isBetween(0.0, 2.5);
        });
        stopTen();
        callAndMove();
        refuseAMove();
        split();
        heal();
        drain();
        hub().resetClusterSize(2);
        assertEventsAreLogged(log);
        PrometheusScrape scrape = PrometheusScrape.of(this.members.getFirst());
        assertThat(scrape.text()).doesNotContain("key-");
        // These members have no schedules or sources. ScheduleEndpointClusterTest and
        // SourceVisibilityClusterTest cover those meters.
        assertThat(scrape.meters().stream().map(HubMetersClusterTest::documented).collect(Collectors.toSet()))
            .isEqualTo(DOCUMENTED.stream()
                .filter((name) -> !name.startsWith("processhub_schedule_") && !name.startsWith("processhub_source_"))
                .collect(Collectors.toSet()));
    }

    /**
     * Return the documented name of a meter, without Prometheus's unit and type suffixes.
     */
    private static String documented(String name) {
        return DOCUMENTED.stream()
            .filter((meter) -> name.matches(meter + "(_active)?(_seconds|_bytes)?(_total|_count|_sum|_max|_bucket)?"))
            .max(Comparator.comparingInt(String::length))
            .orElse(name);
    }

    /** Return the names in the first column of the documented table of meters. */
    private static Set<String> documented() {
        return ThrowingSupplier.of(() -> Files.readAllLines(Path.of("../docs/reference/actuator.md")))
            .get()
            .stream()
            .filter((line) -> line.startsWith("| `processhub."))
            .flatMap((line) -> METER.matcher(line.substring(0, line.indexOf('|', 1))).results())
            .map((meter) -> meter.group(1).replace('.', '_'))
            .collect(Collectors.toSet());
    }

    private void startChildren() {
        List<ChildSpec> specs = new ArrayList<>(WebMember.Idle.specs("key-", IDLE));
        specs.add(ChildSpec.of("key-doomed", "doomed", null));
        hub().startAll(specs).join().orThrow();
    }

    private void stopTen() {
        hub().stopAll(IntStream.range(0, 10).mapToObj((i) -> "key-" + i).toList()).join().orThrow();
        await().untilAsserted(() -> {
            assertThat(sum("processhub_child_stop_seconds_count", "type=\"idle\"")).isEqualTo(10);
            assertThat(PrometheusScrape.of(alone()).sum("processhub_registry_size")).isEqualTo(IDLE - 9);
        });
    }

    private void callAndMove() {
        startKeeper("key-kept", "ab");
        await()
            .untilAsserted(() -> assertThat(sum("processhub_checkpoints_total", "outcome=\"written\"")).isEqualTo(1));
        hub().move("key-kept", elsewhere("key-kept")).join();
        assertThat(hub().ask("key-kept", "c", String.class).join()).isEqualTo("abc");
        await().untilAsserted(() -> {
            assertThat(sum("processhub_migration_seconds_count")).isEqualTo(1);
            assertThat(sum("processhub_migration_seconds_sum")).isBetween(0.0, 60.0);
            assertThat(sum("processhub_handover_total", "outcome=\"delivered\"")).isEqualTo(1);
            assertThat(sum("processhub_handover_size_bytes_total")).isEqualTo("\"ab\"".length());
            assertThat(sum("processhub_message_send_seconds_count", "error=\"none\"")).isEqualTo(2);
            assertThat(sum("processhub_message_handle_seconds_count", "type=\"keeper\"")).isEqualTo(2);
            assertThat(sum("processhub_checkpoints_total", "outcome=\"written\""))
                .as("one for each of two starts, and one for the move")
                .isEqualTo(3);
        });
        assertThat(sum("processhub_handover_total")).isEqualTo(1);
    }

    private void startKeeper(String id, String state) {
        hub().start(ChildSpec.of(id, "keeper", null)).join().orThrow();
        assertThat(hub().ask(id, state, String.class).join()).isEqualTo(state);
    }

    private MemberId elsewhere(String id) {
        MemberId holder = hub().activeReplica(id).orElseThrow().member();
        return hub().members()
            .stream()
            .map(Member::id)
            .filter((member) -> !member.equals(holder))
            .findFirst()
            .orElseThrow();
    }

    private void refuseAMove() {
        startKeeper("key-heavy", "x".repeat(2000));
        await().untilAsserted(() -> {
            // Retry, because the move fails immediately if this member does not know the
            // child yet.
            hub().move("key-heavy", elsewhere("key-heavy"));
            assertThat(sum("processhub_handover_total", "outcome=\"refused\"")).isPositive();
            assertThat(sum("processhub_checkpoints_total", "outcome=\"refused\""))
                .as("the child also tries to checkpoint the state")
                .isPositive();
        });
        hub().stop("key-heavy").join().orThrow();
    }

    private void split() {
        double taken = alone().hub().children(Scope.LOCAL).size();
        assertThat(sum("processhub_takeover_total")).isZero();
        this.cluster.split(this.cluster.members().getLast());
        await().untilAsserted(() -> {
            PrometheusScrape minority = PrometheusScrape.of(alone());
            assertThat(minority.sum("processhub_members")).isEqualTo(1);
            assertThat(minority.sum("processhub_quorum")).isZero();
            assertThat(minority.sum("processhub_lease_remaining_seconds")).isZero();
            assertThat(minority.sum("processhub_children")).isZero();
            assertThat(alone().hub().children(Scope.LOCAL)).as("local children, none reported as running")
                .hasSize((int) taken)
                .map((row) -> row.claimOf(alone().hub().localMember().id()))
                .noneMatch((claim) -> claim.state() == Claim.State.RUNNING);
            assertThat(sum(others(), "processhub_members")).isEqualTo(4);
            assertThat(sum(others(), "processhub_quorum")).isEqualTo(2);
            assertThat(sum(others(), "processhub_takeover_total")).isEqualTo(taken).isPositive();
            assertThat(sum(others(), "processhub_children", "type=\"idle\"", RUNNING)).isEqualTo(IDLE - 10);
        });
    }

    /** The log is the only record that an operator has after an incident. */
    private void assertEventsAreLogged(CapturedOutput log) {
        MemberId alone = alone().hub().localMember().id();
        assertThat(log.getOut()).containsPattern("Quorum lost: .* quorum again: [1-9]\\d* \\[.*key-");
        // Moves are logged in batches, after a short delay.
        await().untilAsserted(() -> assertThat(log).contains("Child key-doomed is parked", "move child key-kept to ",
                ": Quorum reached: ", "lost its quorum. Unresponsive voters: [127.0.0.1:",
                "Member " + alone + " was lost: ", "Member " + alone + " left",
                "Children moved from " + alone + " (lost) to ", "Member " + alone + " joined",
                "drain " + alone + " from the application", "Children moved from " + alone + " (leaving) to ",
                "Hub default: Drained this member", "reset the cluster size to 2 from the application"));
    }

    private void heal() {
        this.cluster.heal();
        await().untilAsserted(() -> {
            assertThat(sum("processhub_members")).isEqualTo(9);
            assertThat(sum("processhub_quorum")).isEqualTo(3);
            assertThat(sum("processhub_children", "type=\"idle\"", RUNNING)).isEqualTo(IDLE - 10);
            assertThat(sum(List.of(alone()), "processhub_children", RUNNING)).isPositive();
        });
        assertThat(sum("processhub_conflicts_total")).as("nothing ran twice").isZero();
    }

    /** The application keeps running without a hub, which must not trigger alerts. */
    private void drain() {
        alone().hub().drain().join();
        await().untilAsserted(() -> {
            PrometheusScrape drained = PrometheusScrape.of(alone());
            assertThat(List.of("processhub_members", "processhub_quorum", "processhub_registry_size"))
                .allSatisfy((name) -> assertThat(drained.sum(name)).isNaN());
            assertThat(drained.sum("processhub_children")).isZero();
            assertThat(sum(others(), "processhub_members")).isEqualTo(4);
            assertThat(sum(others(), "processhub_quorum")).isEqualTo(2);
        });
    }

    @Tag("long")
    @Test
    void duplicatesAfterPartitionCountAsConflictsAndRepairsAreCounted() {
        start("processhub.synchronization.pubsub.sync-interval=1s");
        startChildren();
        assertThat(PrometheusScrape.of(alone()).sum("processhub_lease_remaining_seconds"))
            .as("divergence uses no lease")
            .isNaN();
        this.cluster.split(this.cluster.members().getLast());
        await().untilAsserted(() -> {
            assertThat(sum(List.of(alone()), "processhub_children", RUNNING)).isEqualTo(IDLE);
            assertThat(sum(others(), "processhub_children", RUNNING)).isEqualTo(IDLE);
        });
        assertThat(sum("processhub_conflicts_total")).isZero();
        this.cluster.heal();
        await().untilAsserted(() -> {
            assertThat(sum("processhub_conflicts_total"))
                .as("some children migrate back before the duplicate is detected")
                .isBetween(IDLE / 2.0, (double) IDLE);
            assertThat(sum("processhub_children", RUNNING)).isEqualTo(IDLE);
            // Wait for pending writes, because a record that is about to be written needs
            // no repair.
            assertThat(this.members).noneMatch((member) -> member.hub().isLocked());
        });
        double before = sum("processhub_registry_repairs_total");
        this.members.getFirst()
            .context()
            .getBean(HazelcastInstance.class)
            .getMap(HazelcastConfigs.registryName("default"))
            .clear();
        await().untilAsserted(
                () -> assertThat(sum("processhub_registry_repairs_total")).isGreaterThanOrEqualTo(before + IDLE));
    }

}
