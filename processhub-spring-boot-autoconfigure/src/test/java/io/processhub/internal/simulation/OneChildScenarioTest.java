package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks under the preset that each limit and operation means the same for a child with
 * standbys as for one without.
 */
@Tag("replicas")
@Tag("supervision")
@Tag("extended")
class OneChildScenarioTest {

    private static final Duration SETTLE = Duration.ofSeconds(20);

    private final Simulation simulation = new Simulation(Seeds.one(), null,
            new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10)));

    private List<ChildSpec> specs = List.of();

    OneChildScenarioTest() {
        this.simulation.useChildTable();
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        this.simulation.setup().calmChildren();
        this.simulation.setup().allowReplicas(3);
        this.simulation.network().calm();
    }

    @Test
    void promotionsOfFailingChildrenNeedPermits() {
        limitStarts(10);
        start(2, 60, 2);
        this.simulation.starts().clear();

        refuse((_) -> true, Duration.ofSeconds(60));

        assertThat(peak()).isBetween(9, 12);
    }

    @Test
    void promotionsAfterACrashNeedPermitsAndPrecedeNewStandbys() {
        limitStarts(10);
        start(3, 90, 2);
        this.simulation.starts().clear();
        SimNode lost = nodes().getLast();
        int promotions = lost.active().size();

        this.simulation.kill(lost);

        run(Duration.ofSeconds(4).plusMillis(100L * promotions));
        assertThat(active()).hasSameSizeAs(this.specs);
        assertThat(peak()).isBetween(9, 12);
    }

    @Test
    void activeReplicasOfALeavingMemberKeepRunningUntilTheirPromotionHasAPermit() {
        limitStarts(10);
        start(2, 60, 2);
        this.simulation.starts().clear();

        nodes().getLast().drain();

        assertThat(mostDown(SETTLE)).isBetween(1, 4);
        assertThat(nodes()).hasSize(1);
        assertThat(peak()).isLessThanOrEqualTo(13);
    }

    @ParameterizedTest
    @CsvSource({ "1, 15, 2000", "2, 15, 2000", "3, 15, 2000", "1, 300, 0", "2, 300, 0" })
    void restartLimitCountsTheFailuresOfAllActiveReplicas(int replicas, int window, int fixedBackoff) {
        Duration delay = Duration.ofMillis(fixedBackoff);
        this.simulation.setup()
            .useRestartPolicy(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 5, Duration.ofSeconds(window),
                    delay.isZero() ? RestartPolicy.Backoff.DEFAULT : new RestartPolicy.Backoff(delay, 1, delay, 0)));
        start(3, 12, replicas);

        refuse((_) -> true, Duration.ofSeconds(70));

        assertThat(connectionsPerChild()).hasSameSizeAs(this.specs).containsOnly(5L);
        assertAllParked();

        this.simulation.upstream().acceptAll();
        this.specs.forEach((spec) -> restart(spec.key()));
        run(SETTLE);
        assertThat(active()).hasSameSizeAs(this.specs);
        assertThat(instances()).hasSize(replicas * this.specs.size());
    }

    @ParameterizedTest
    @CsvSource({ "1, 1, 3", "2, 1, 3", "1, 5, 11", "2, 5, 5" })
    void childIsRelocatedOnceUnlessAStandbyHasAlreadyFailedToo(int replicas, int limit, long attempts) {
        this.simulation.setup()
            .useRestartPolicy(new RestartPolicy(RestartPolicy.Mode.PERMANENT, limit, Duration.ofMinutes(5),
                    RestartPolicy.Backoff.DEFAULT, RestartPolicy.Escalation.RELOCATE));
        start(3, 12, replicas);

        refuse((_) -> true, Duration.ofSeconds(70));

        assertThat(connectionsPerChild()).hasSameSizeAs(this.specs).containsOnly(attempts);
        assertAllParked();
    }

    @Test
    void failuresOfAStandbyCountOnlyForIt() {
        this.simulation.setup()
            .useRestartPolicy(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 2, Duration.ofMinutes(5),
                    RestartPolicy.Backoff.DEFAULT));
        start(2, 1, 2);
        ChildKey key = this.specs.getFirst().key();
        SimNode first = activeNode(key);
        SimNode standby = nodes().get(1 - nodes().indexOf(first));

        for (int i = 0; i < 3; i++) {
            standby.children().fail(key);
            run(Duration.ofSeconds(1));
        }
        first.children().fail(key);
        run(Duration.ofSeconds(1));

        assertThat(standby.running()).isEmpty();
        assertThat(first.active()).containsKey(key);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void rolesReturnToARestartedMemberAndOnlyTheirFormerInstancesEnd(boolean boundedLoad) {
        if (boundedLoad) {
            this.simulation.setup().useBoundedLoad();
        }
        start(2, 60, 2);
        SimNode first = nodes().getFirst();
        SimNode lost = nodes().getLast();
        int before = lost.active().size();
        this.simulation.kill(lost);
        run(SETTLE);
        SimNode back = this.simulation.restartInPlace(lost);
        run(Duration.ofSeconds(8));
        assertThat(back.running()).hasSameSizeAs(this.specs);
        assertThat(back.active()).as("standbys that have only just started").isEmpty();
        List<SimChild> instances = instances();

        assertThat(mostDown(SETTLE)).isBetween(1, 5);

        assertThat(back.active().size()).isBetween(boundedLoad ? 27 : before, boundedLoad ? 33 : before);
        assertThat(first.active()).hasSize(60 - back.active().size());
        assertThat(instances()).hasSameSizeAs(instances)
            .filteredOn((instance) -> !instances.contains(instance))
            .hasSize(back.active().size())
            .noneMatch(SimChild::isActive);
    }

    @ParameterizedTest
    @CsvSource({ "false, true", "true, true", "false, false", "true, false" })
    void rollingDeploymentEndsBalancedWithFewReconnections(boolean boundedLoad, boolean surge) {
        if (boundedLoad) {
            this.simulation.setup().useBoundedLoad();
        }
        this.simulation.setup().deploy("1", "worker");
        start(3, 60, 2);
        this.simulation.setup().deploy("2", "worker");
        this.simulation.setup().awaitApplications();

        for (SimNode old : nodes()) {
            if (surge) {
                startApplication();
            }
            old.drain();
            run(SETTLE);
            if (!surge) {
                startApplication();
            }
        }

        assertThat(nodes()).hasSize(3).allSatisfy((node) -> assertThat(node.active().size()).isBetween(10, 28));
        // If members leave first, the first one has no successor, and the last one adds a
        // share.
        assertThat(this.simulation.upstream().takeConnections().size()).isLessThanOrEqualTo((surge ? 2 : 3) * 60);
    }

    @Test
    void roleDoesNotMoveToANewVersionUntilTheDeploymentHasEnded() {
        this.simulation.setup().deploy("1", "worker");
        start(2, 12, 3);
        this.simulation.setup().deploy("2", "worker");

        SimNode newer = this.simulation.join();
        run(SETTLE.multipliedBy(2));

        assertThat(newer.running()).hasSameSizeAs(this.specs);
        assertThat(newer.active()).isEmpty();
    }

    @Test
    void roleThatHasMovedBecauseOfFailuresStaysUntilARebalance() {
        start(2, 12, 2);
        Map<ChildKey, SimNode> before = active();
        SimNode refused = nodes().getFirst();
        refuse(refused::equals, SETTLE);
        this.simulation.upstream().acceptAll();

        SimNode visitor = this.simulation.join();
        run(SETTLE);
        visitor.drain();
        run(SETTLE.multipliedBy(2));
        assertThat(refused.active()).isEmpty();

        refused.signal(new CoordinatorInput.Rebalance());
        run(SETTLE);
        assertThat(active()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({ "2, 5", "2, 10", "2, 20", "2, 40", "3, 10", "3, 20", "3, 40" })
    void rolesReturnAfterAnOutageForAllMembers(int replicas, int seconds) {
        start(replicas, 12, replicas);
        Map<ChildKey, SimNode> before = active();

        refuse((_) -> true, Duration.ofSeconds(seconds));
        this.simulation.upstream().acceptAll();
        run(SETTLE.multipliedBy(4));

        assertThat(active()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = { 2, 3 })
    void rolesSettleOnTheOnlyMemberThatIsAcceptedAfterAnOutage(int replicas) {
        start(replicas, 12, replicas);
        SimNode accepted = nodes().getFirst();

        refuse((_) -> true, SETTLE);
        refuse(Predicate.not(accepted::equals), SETTLE.multipliedBy(12));
        this.simulation.upstream().takeConnections();
        run(SETTLE.multipliedBy(3));

        assertThat(accepted.active()).hasSameSizeAs(this.specs);
        assertThat(this.simulation.upstream().takeConnections()).isEmpty();
    }

    @Test
    void roleMovesManuallyToAStandbyAndStaysUntilARebalance() {
        start(2, 1, 2);
        ChildKey key = this.specs.getFirst().key();
        SimNode first = activeNode(key);
        SimNode standby = nodes().get(1 - nodes().indexOf(first));
        SimChild former = first.children().find(key);
        SimChild promoted = standby.children().find(key);

        this.simulation.move(first, key, standby);
        run(Duration.ofSeconds(2));
        assertThat(first.moveResults()).containsExactly("null");
        assertThat(instances()).hasSize(2).contains(promoted).doesNotContain(former);
        SimNode visitor = this.simulation.join();
        run(SETTLE);
        visitor.drain();
        run(SETTLE.multipliedBy(2));
        assertThat(activeNode(key)).isSameAs(standby);

        first.signal(new CoordinatorInput.Rebalance());
        run(SETTLE);
        assertThat(activeNode(key)).isSameAs(first);
    }

    @Test
    void roleDoesNotMoveToAStandbyThatKeepsFailing() {
        start(1, 12, 2);
        SimNode joined = this.simulation.join();

        for (int i = 0; i < 12; i++) {
            run(Duration.ofSeconds(5));
            assertThat(joined.active()).isEmpty();
            this.specs.forEach((spec) -> joined.children().fail(spec.key()));
        }

        run(SETTLE.multipliedBy(3));
        assertThat(joined.active()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void roleStaysOnACordonedMemberAndWhileMovesArePaused(boolean cordon) {
        start(1, 12, 2);
        SimNode first = nodes().getFirst();
        Function<Boolean, CoordinatorInput> hold = cordon ? CoordinatorInput.Cordon::new
                : CoordinatorInput.PauseMoves::new;
        first.signal(hold.apply(true));
        SimNode joined = this.simulation.join();
        run(SETTLE.multipliedBy(2));
        assertThat(joined.running()).hasSameSizeAs(this.specs);
        assertThat(joined.active()).isEmpty();

        first.signal(hold.apply(false));
        run(SETTLE);
        assertThat(joined.active()).isNotEmpty();
    }

    @Test
    void cordonedMemberReceivesNoActiveRoleThatAnotherMemberCanTake() {
        start(3, 30, 2);
        SimNode cordoned = nodes().getFirst();
        SimNode failing = nodes().getLast();
        cordoned.cordon(true);
        run(Duration.ofSeconds(1));
        Set<ChildKey> before = cordoned.active().keySet();

        refuse(failing::equals, SETTLE);
        this.simulation.kill(failing);
        run(SETTLE);

        assertThat(active()).hasSameSizeAs(this.specs);
        assertThat(cordoned.active().keySet()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void childrenKeepRunningUntilTheirUpdateOrRestartHasAPermit(boolean update) {
        limitStarts(100);
        int children = LongRun.size(200, 2000);
        start(2, children, 1);
        List<SimChild> instances = instances();
        this.simulation.starts().clear();

        renew(update);

        assertThat(mostDown(Duration.ofSeconds(2).plusMillis(11L * children))).isBetween(1, 25);
        assertThat(instances()).hasSameSizeAs(instances).doesNotContainAnyElementsOf(instances);
        assertThat(peak()).isLessThanOrEqualTo(115);
    }

    @Test
    void failedChildDoesNotWaitForTheUpdatesOfRunningOnes() {
        limitStarts(2);
        start(1, 40, 1);
        renew(true);
        run(Duration.ofSeconds(2));

        this.specs.subList(0, 3).forEach((spec) -> nodes().getFirst().children().fail(spec.key()));

        run(Duration.ofSeconds(5));
        assertThat(active().size()).isGreaterThanOrEqualTo(39);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void standbyThatAwaitsItsUpdateOrRestartIsNeverPromotedAsItIs(boolean update) {
        limitStarts(10);
        start(2, 60, 2);
        SimNode survivor = nodes().getFirst();
        List<SimChild> outdated = instances().stream().filter((child) -> !child.isActive()).toList();
        renew(update);
        run(Duration.ofSeconds(2));

        this.simulation.kill(nodes().getLast());
        run(SETTLE);

        assertThat(survivor.active()).hasSameSizeAs(this.specs);
        assertThat(outdated).noneMatch(SimChild::isActive);
    }

    private void startApplication() {
        SimNode node = this.simulation.join();
        run(Duration.ofSeconds(2));
        node.cordon(false);
        run(SETTLE);
    }

    private void limitStarts(int perSecond) {
        this.simulation.setup().limitStarts(Duration.ofSeconds(1).dividedBy(perSecond));
    }

    private void start(int members, int children, int replicas) {
        this.simulation.formCluster(members);
        this.specs = IntStream.range(0, children)
            .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)).replicas(replicas))
            .toList();
        this.simulation.client().start(nodes().getFirst(), this.specs);
        run(SETTLE.plusSeconds(5));
        assertThat(active()).hasSize(children);
        this.simulation.upstream().takeConnections();
    }

    private void renew(boolean update) {
        if (update) {
            this.simulation.client()
                .update(nodes().getFirst(), this.specs.stream().map((spec) -> spec.args(new Json("1"))).toList());
        }
        else {
            this.specs.forEach((spec) -> restart(spec.key()));
        }
    }

    private void restart(ChildKey key) {
        this.simulation.client().restart(nodes().getFirst(), key);
    }

    private void refuse(Predicate<SimNode> members, Duration duration) {
        this.simulation.upstream().refuse(nodes(), members);
        run(duration);
    }

    private void assertAllParked() {
        assertThat(instances()).isEmpty();
        assertThat(this.simulation.sides().first().map().rows()).flatMap(ChildRecord::claims)
            .allMatch((claim) -> claim.state() == Claim.State.FAILED);
    }

    private Collection<Long> connectionsPerChild() {
        return this.simulation.upstream()
            .takeConnections()
            .stream()
            .collect(Collectors.groupingBy(SimUpstream.Connection::key, Collectors.counting()))
            .values();
    }

    /** Advance the time, and return how many children at once had no active replica. */
    private int mostDown(Duration duration) {
        int most = 0;
        for (int i = 0; i < duration.toMillis(); i += 50) {
            run(Duration.ofMillis(50));
            most = Math.max(most, this.specs.size() - active().size());
        }
        return most;
    }

    private int peak() {
        return SimUpstream.peakPerSecond(this.simulation.starts());
    }

    private Map<ChildKey, SimNode> active() {
        Map<ChildKey, SimNode> active = new HashMap<>();
        nodes().forEach((node) -> node.forEachActive((key, _) -> active.put(key, node)));
        return active;
    }

    private SimNode activeNode(ChildKey key) {
        return Objects.requireNonNull(active().get(key));
    }

    private List<SimChild> instances() {
        return nodes().stream().flatMap((node) -> node.running().keySet().stream().map(node.children()::find)).toList();
    }

    private List<SimNode> nodes() {
        return this.simulation.alive();
    }

    private void run(Duration duration) {
        this.simulation.run(duration);
    }

}
