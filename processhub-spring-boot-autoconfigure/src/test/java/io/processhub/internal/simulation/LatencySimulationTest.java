package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that members start, join and keep their children although the database or the
 * network is slow throughout, and that they name the latency if it is too high for a
 * lease.
 */
@Tag("quorum")
@Tag("database")
class LatencySimulationTest {

    private static final PartitionToleranceStrategy PRESET = new LoneVoterArbiter(Duration.ofMinutes(2),
            Duration.ofSeconds(10));

    private static final int CHILDREN = 12;

    private static final String LATENCY_WARNING = " ms to respond";

    private static final class Cluster {

        private final Simulation simulation;

        /** The members that have had a lease, and how often one of them then had none. */
        private final List<SimNode> leased = new ArrayList<>();

        private int gaps;

        Cluster(long seed, PartitionToleranceStrategy strategy) {
            this.simulation = new Simulation(seed, null, strategy);
            this.simulation.setup().setClocks(Duration.ofMillis(1));
            this.simulation.setup().calmChildren();
            this.simulation.network().calm();
        }

        void setRoundTrip(int millis) {
            this.simulation.network()
                .delayRule((from, to, _) -> Duration.ofMillis(to.equals(from.address()) ? 0 : millis / 2));
        }

        void join(int members) {
            IntStream.range(0, members).forEach((_) -> this.simulation.join());
            watch(45);
        }

        void startChildren() {
            this.simulation.client()
                .start(this.simulation.alive().getFirst(),
                        IntStream.range(0, CHILDREN).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
            watch(15);
        }

        void watch(int seconds) {
            for (int i = 0; i < 20 * seconds; i++) {
                this.simulation.run(Duration.ofMillis(50));
                for (SimNode node : this.simulation.alive()) {
                    if (this.leased.contains(node)) {
                        this.gaps += node.leaseLeft().isPositive() ? 0 : 1;
                    }
                    else if (!node.active().isEmpty()) {
                        this.leased.add(node);
                    }
                }
            }
        }

        /** Assert that all members vote and run children, and that none restarts. */
        void assertWorks() {
            List<SimNode> nodes = this.simulation.alive();
            int starts = this.simulation.starts().size();
            watch(30);
            assertThat(nodes).as(this::trace)
                .allMatch((node) -> node.quorum().required() == nodes.size() && !node.active().isEmpty());
            assertThat(nodes.stream().mapToInt((node) -> node.active().size()).sum()).as(this::trace)
                .isEqualTo(CHILDREN);
            assertThat(this.simulation.starts()).as(this::trace).hasSize(starts);
            assertThat(trace()).doesNotContain(LATENCY_WARNING, "evicted", "QuorumLost");
        }

        String trace() {
            return String.join("\n", this.simulation.trace());
        }

    }

    @ParameterizedTest
    @CsvSource({ "50, 1", "300, 1", "600, 1", "1200, 1", "2000, 1", "600, 3", "2000, 3" })
    @Tag("variation")
    void slowDatabaseSuspendsNoChildWhileMembersStartAndJoin(int millis, int first) {
        Seeds.run(1, (seed) -> {
            Cluster cluster = new Cluster(seed, PRESET);
            cluster.simulation.arbiter().setLatency(Duration.ofMillis(millis));
            cluster.join(first);
            cluster.startChildren();
            cluster.assertWorks();
            for (int members = first; members < 3; members++) {
                cluster.join(1);
                cluster.assertWorks();
            }
            assertThat(cluster.gaps).as(cluster::trace).isZero();
        });
    }

    @ParameterizedTest
    @CsvSource({ "300, 0", "1000, 0", "2000, 0", "2000, 2000" })
    @Tag("variation")
    void membersJoinAndKeepTheirChildrenOnASlowNetwork(int roundTripMillis, int databaseMillis) {
        Seeds.run(1, (seed) -> {
            Cluster cluster = new Cluster(seed, PRESET);
            cluster.simulation.arbiter().setLatency(Duration.ofMillis(databaseMillis));
            cluster.setRoundTrip(roundTripMillis);
            cluster.join(1);
            cluster.startChildren();
            cluster.join(2);
            cluster.watch(30);
            cluster.gaps = 0;
            cluster.assertWorks();
            assertThat(cluster.gaps).as(cluster::trace).isZero();
        });
    }

    @Test
    void loneMemberNamesADatabaseThatIsTooSlowForItsLease() {
        Cluster cluster = new Cluster(Seeds.one(), PRESET);
        cluster.join(1);
        cluster.startChildren();
        cluster.simulation.arbiter().setLatency(Duration.ofSeconds(3));
        cluster.watch(45);
        assertThat(cluster.gaps).isPositive();
        assertThat(cluster.trace()).containsOnlyOnce(LATENCY_WARNING)
            .containsPattern("The arbiter database takes [56]\\d{3} ms to respond.* within 4350 ms");
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void membersNameANetworkThatIsTooSlowForVotes(boolean arbiter) {
        Cluster cluster = new Cluster(Seeds.one(), arbiter ? PRESET : new MajorityQuorum(3, true));
        cluster.join(3);
        cluster.setRoundTrip(arbiter ? 5000 : 2000);
        cluster.watch(20);
        assertThat(cluster.trace()).containsPattern(arbiter ? "takes 5\\d{3} ms to respond.* within 4000 ms"
                : "takes 2\\d{3} ms to respond.* within 900 ms");
    }

    @Test
    void onePauseIsNotReportedAsLatency() {
        Cluster cluster = new Cluster(Seeds.one(), PRESET);
        cluster.join(3);
        cluster.simulation.alive().getLast().pause(Duration.ofSeconds(8));
        cluster.watch(20);
        assertThat(cluster.trace()).doesNotContain(LATENCY_WARNING);
    }

}
