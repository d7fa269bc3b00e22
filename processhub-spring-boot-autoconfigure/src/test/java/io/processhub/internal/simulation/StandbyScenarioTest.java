package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates children with standbys, whose upstream refuses some or all members. */
@Tag("replicas")
@Tag("supervision")
@Tag("variation")
@ParameterizedClass
@ValueSource(booleans = { false, true })
class StandbyScenarioTest {

    private static final Duration SETTLE = Duration.ofSeconds(10);

    private static final Duration STEP = Duration.ofMillis(100);

    private final Simulation simulation;

    private final List<SimNode> nodes;

    /** The times at which a child was found active under a new epoch or incarnation. */
    private final Map<ChildKey, Map<Claim, Instant>> attempts = new TreeMap<>();

    StandbyScenarioTest(boolean quorum) {
        this.simulation = new Simulation(Seeds.one(), null, quorum ? new MajorityQuorum(1, true) : new Divergence());
        this.simulation.network().calm();
        this.simulation.setup().allowReplicas(3);
        this.nodes = Stream.generate(this.simulation::join).limit(3).toList();
        this.simulation.run(SETTLE.multipliedBy(2));
    }

    @Test
    void changingTheNumberNeverRestartsTheActiveReplica() {
        start((spec) -> spec.replicas(2));
        refuse(this.nodes.subList(0, 1), Duration.ZERO, SETTLE);
        Map<ChildKey, Claim> active = active();
        for (int replicas : List.of(1, 3, 2, 1, 2, 3, 1)) {
            this.simulation.client().update(this.nodes.getLast(), specs((spec) -> spec.replicas(replicas)));
            this.simulation.run(SETTLE.multipliedBy(2));
            assertThat(active()).isEqualTo(active);
            assertThat(this.nodes.stream().flatMap((node) -> node.running().keySet().stream()))
                .hasSize(replicas * active.size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 15 })
    void activeRoleFindsTheOnlyMemberThatIsAccepted(int secondsToFail) {
        start((spec) -> spec.replicas(3));
        refuse(this.nodes.subList(0, 2), Duration.ofSeconds(secondsToFail), SETTLE.plusSeconds(6L * secondsToFail));
        assertAllActiveOn(this.nodes.getLast());
        assertThat(this.nodes).allSatisfy((node) -> assertThat(node.running()).hasSameSizeAs(RandomFaults.KEYS));
    }

    @Test
    void standbyDoesNotReplaceAParkedReplica() {
        start((spec) -> spec.replicas(3)
            .restart(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0, SETTLE, RestartPolicy.Backoff.DEFAULT)));
        Set<ChildKey> accepted = activeOn(this.nodes.getLast()).keySet();

        refuse(this.nodes.subList(0, 2), Duration.ZERO, SETTLE);

        assertThat(this.nodes).allSatisfy((node) -> assertThat(node.running()).containsOnlyKeys(accepted));
    }

    @Test
    void occasionalFailuresDoNotMoveTheRole() {
        start((spec) -> spec.replicas(2));
        Map<ChildKey, Claim> before = active();
        refuse(this.nodes, Duration.ofSeconds(121), Duration.ofSeconds(400));
        assertThat(active()).hasSameSizeAs(before).allSatisfy((key, claim) -> {
            assertThat(claim.incarnation()).isEqualTo(4);
            assertThat(claim.epoch()).isEqualTo(before.get(key).epoch());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 15 })
    void childThatFailsEverywhereBacksOffAndRecovers(int secondsToFail) {
        start((spec) -> spec.replicas(2));
        Duration run = Duration.ofSeconds(secondsToFail);
        refuse(this.nodes, run, Duration.ofMinutes(4).plus(run.multipliedBy(24)));
        // The maximum backoff is 30 s, with a jitter of 20 %.
        assertThat(this.attempts.values()).hasSameSizeAs(RandomFaults.KEYS).allSatisfy((times) -> {
            List<Instant> latest = times.values().stream().sorted().toList().reversed();
            for (int i = 0; i < 2; i++) {
                assertThat(Duration.between(latest.get(i + 1), latest.get(i)).minus(run))
                    .isBetween(Duration.ofSeconds(24), Duration.ofSeconds(37));
            }
        });
        this.simulation.run(Duration.ofSeconds(37));
        assertThat(active()).containsOnlyKeys(RandomFaults.KEYS);
    }

    /** A joining member would otherwise take the child for a working one. */
    @Test
    void childKeepsItsErrorUntilThePromotedStandbyHasRecovered() {
        start((spec) -> spec.replicas(2));
        SimNode leaving = this.nodes.getFirst();
        Set<ChildKey> failed = activeOn(leaving).keySet();
        failed.forEach(leaving.children()::fail);
        this.simulation.run(Duration.ofMillis(500));

        leaving.drain();

        this.simulation.run(Duration.ofSeconds(1));
        assertThat(failed).map(this::registeredActive).allSatisfy((claim) -> {
            assertThat(claim.member()).isNotEqualTo(leaving.id());
            assertThat(claim.error()).isNotNull();
        });
        this.simulation.run(SETTLE);
        assertThat(failed).map(this::registeredActive).allMatch((claim) -> claim.error() == null);
    }

    private Claim registeredActive(ChildKey key) {
        return this.nodes.getLast().view().get(key).active().orElseThrow();
    }

    private void start(UnaryOperator<ChildSpec> options) {
        this.simulation.client().start(this.nodes.getFirst(), specs(options));
        this.simulation.run(SETTLE);
        assertThat(active().values().stream().map(Claim::member).distinct()).hasSize(3);
    }

    private static List<ChildSpec> specs(UnaryOperator<ChildSpec> options) {
        return RandomFaults.KEYS.stream().map(Simulation::spec).map(options).toList();
    }

    /** Fail each replica on the given members once it has been active for some time. */
    private void refuse(List<SimNode> refused, Duration timeToFail, Duration duration) {
        for (long i = 0; i < duration.dividedBy(STEP); i++) {
            Instant now = this.simulation.scheduler().now();
            refused.forEach((node) -> activeOn(node).forEach((key, claim) -> {
                Instant since = this.attempts.computeIfAbsent(key, (_) -> new HashMap<>())
                    .computeIfAbsent(claim, (_) -> now);
                if (!since.plus(timeToFail).isAfter(now)) {
                    node.children().fail(key);
                }
            }));
            this.simulation.run(STEP);
        }
    }

    private void assertAllActiveOn(SimNode node) {
        assertThat(activeOn(node)).containsOnlyKeys(RandomFaults.KEYS);
    }

    private Map<ChildKey, Claim> active() {
        Map<ChildKey, Claim> active = new TreeMap<>();
        this.nodes.forEach((node) -> active.putAll(activeOn(node)));
        return active;
    }

    private static Map<ChildKey, Claim> activeOn(SimNode node) {
        Map<ChildKey, Claim> replicas = node.children().replicas();
        replicas.values().removeIf((claim) -> claim.role() != Role.ACTIVE);
        return replicas;
    }

}
