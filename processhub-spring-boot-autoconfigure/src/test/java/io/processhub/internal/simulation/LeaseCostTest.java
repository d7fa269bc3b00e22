package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that faults do not make the lease depend on the number of children. */
@Tag("quorum")
class LeaseCostTest {

    private static final int CHILDREN = 450;

    private final ScenarioCluster cluster = new ScenarioCluster(Seeds.one(),
            new DatabaseArbiter(Duration.ofMinutes(1)));

    private final Simulation simulation = this.cluster.simulation();

    private final SimNode a = this.cluster.a();

    private final SimNode b = this.cluster.b();

    private int holdingsSentByA;

    private int grantsSentByA;

    private DelayRule fault = DelayRule.NONE;

    private void startChildren() {
        this.simulation.setup().calmChildren();
        this.simulation.client()
            .start(this.a,
                    IntStream.range(0, CHILDREN).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
        this.cluster.advance(2000);
        assertThat(this.a.active()).hasSizeGreaterThan(100);
        this.holdingsSentByA = 0;
    }

    @BeforeEach
    void countMessages() {
        this.simulation.network().delayRule((from, to, message) -> {
            if (from == this.a && message instanceof VotingMessage.LeaseRequest request) {
                this.holdingsSentByA += (int) request.changes().values().stream().filter((epoch) -> epoch > 0).count();
            }
            if (from == this.a && message instanceof VotingMessage.TableResponse response) {
                this.grantsSentByA += response.grants().size();
            }
            return this.fault.delay(from, to, message);
        });
    }

    private void delay(Class<? extends Message> kind, Duration delay) {
        this.fault = (_, _, message) -> kind.isInstance(message) ? delay : Duration.ZERO;

    }

    private void assertQuorumKeptFor(int millis) {
        assertThat(this.cluster.advanceUntil(millis, () -> !this.a.quorum().held() || !this.b.quorum().held()))
            .as("lost a quorum")
            .isFalse();
    }

    @Test
    @Tag("variation")
    void aPausedVoterIsSentNoHoldingsAgain() {
        startChildren();
        this.cluster.c().pause(Duration.ofMillis(2500));
        assertQuorumKeptFor(5400);
        assertThat(this.holdingsSentByA).isZero();
    }

    @Test
    @Tag("variation")
    void leasesStayValidWhileANewVoterReadsTheGrantsSlowly() {
        startChildren();
        int held = this.a.active().size();
        delay(VotingMessage.TableResponse.class, Duration.ofMillis(2800));
        this.simulation.join().cordon(true);
        assertThat(this.cluster.advanceUntil(6000, () -> this.a.leaseLeft().isNegative())).as("lease expired")
            .isFalse();
        assertThat(this.a.quorum().required()).isEqualTo(4);
        assertThat(this.holdingsSentByA).isBetween(held, 2 * held);
        // One copy may precede the new voter set, and one is a retry.
        assertThat(this.grantsSentByA).isBetween(CHILDREN, 3 * CHILDREN);
    }

    @Test
    @Tag("variation")
    void lostHoldingsAndGrantsAreSentAgain() {
        startChildren();
        Set<List<Object>> lost = new HashSet<>();
        this.fault = (from, _,
                message) -> ((message instanceof VotingMessage.TableResponse
                        || message instanceof VotingMessage.LeaseRequest request && request.changes().size() > 100)
                        && lost.add(List.of(from, message.getClass()))) ? DelayRule.LOST : Duration.ZERO;
        this.simulation.join();
        assertQuorumKeptFor(6000);

        ChildKey key = ChildKey.of("later");
        this.cluster.start(key, this.a);
        this.cluster.await("a grant", () -> this.a.view().get(key) != null);
        assertThat(this.a.quorum().required()).isEqualTo(4);
        assertThat(lost).hasSizeGreaterThan(3);
    }

    @Test
    void slowEvictionOnlySuspendsTheChildrenOfTheMajority() {
        List.of(this.a, this.b).forEach((node) -> this.simulation.arbiter().cut(node, Duration.ofSeconds(3)));
        this.cluster.c().pause(Duration.ofMillis(2500));
        assertQuorumKeptFor(6000);
    }

    @Test
    void votersThatAreStillReadingReplaceTheOthersIfThoseCrash() {
        delay(VotingMessage.TableResponse.class, DelayRule.LOST);
        List<SimNode> joined = List.of(this.simulation.join(), this.simulation.join());
        this.cluster.await("a new voter", () -> this.a.quorum().required() > 3);
        this.cluster.advance(500);
        List.of(this.a, this.b, this.cluster.c()).forEach(this.simulation::kill);
        this.fault = DelayRule.NONE;
        this.cluster.await("new voters", () -> joined.stream().allMatch((node) -> node.quorum().required() == 2));
        this.cluster.await("new leases", () -> joined.stream().allMatch((node) -> node.leaseLeft().isPositive()));
    }

}
