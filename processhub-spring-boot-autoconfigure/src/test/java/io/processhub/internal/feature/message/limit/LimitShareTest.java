package io.processhub.internal.feature.message.limit;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

import io.processhub.internal.core.protocol.Allowance;
import io.processhub.support.Seeds;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates members that share a limit, and a partner that counts each request at some
 * time during its message.
 */
@Tag("messages")
class LimitShareTest {

    private static final long MILLI = 1_000_000;

    private static final class Cluster {

        private final Random random;

        private final Allowance limit;

        private final Map<String, Node> nodes = new LinkedHashMap<>();

        private final PriorityQueue<Map.Entry<Long, Runnable>> events = new PriorityQueue<>(Map.Entry.comparingByKey());

        private final Deque<Long> arrivals = new ArrayDeque<>();

        private ToIntFunction<Node> millis = (_) -> 20;

        /** How often a write takes effect although its member sees it fail. */
        private double unconfirmed;

        private @Nullable String table;

        private long now;

        private int running;

        private int mostRunning;

        private int mostRecent;

        Cluster(long seed, int maxConcurrent, double maxPerSecond, int members) {
            this.random = new Random(seed);
            this.limit = new Allowance(maxConcurrent, maxPerSecond);
            IntStream.range(0, members).forEach((i) -> join("m" + i));
        }

        Node join(String name) {
            Node node = new Node(name);
            this.nodes.put(name, node);
            after(0, node::read);
            return node;
        }

        void after(int delay, Runnable event) {
            this.events.add(Map.entry(this.now + delay * MILLI, event));
        }

        /** Run for some time, and return how many messages have begun in it. */
        int run(int seconds) {
            int before = started();
            long end = this.now + seconds * 1000L * MILLI;
            while (this.events.element().getKey() < end) {
                Map.Entry<Long, Runnable> event = this.events.remove();
                this.now = event.getKey();
                event.getValue().run();
            }
            return started() - before;
        }

        int started() {
            return this.nodes.values().stream().mapToInt((node) -> node.started).sum();
        }

        void arrive() {
            this.arrivals.removeIf((time) -> this.now - time >= 1000 * MILLI);
            this.arrivals.add(this.now);
            this.mostRecent = Math.max(this.mostRecent, this.arrivals.size());
        }

        private final class Node {

            private final LimitShare share;

            /** The members' clocks have nothing in common. */
            private final long offset = Cluster.this.random.nextLong() / 4;

            private boolean alive = true;

            private int started;

            Node(String name) {
                this.share = new LimitShare(name, Cluster.this.limit);
            }

            long clock() {
                return Cluster.this.now + this.offset;
            }

            void read() {
                String stored = Cluster.this.table;
                Set<String> members = new HashSet<>(Cluster.this.nodes.keySet());
                members.removeIf((name) -> !Cluster.this.nodes.get(name).alive);
                LimitShare.Proposal proposal = this.share.propose(LimitShare.decode(stored), 1000, members, true,
                        clock());
                after(Cluster.this.random.nextInt(3), () -> write(stored, proposal));
            }

            void write(@Nullable String stored, LimitShare.Proposal proposal) {
                if (this.alive && Objects.equals(stored, Cluster.this.table)) {
                    Cluster.this.table = LimitShare.encode(proposal.table());
                    if (Cluster.this.random.nextDouble() >= Cluster.this.unconfirmed) {
                        IntStream.range(0, proposal.permits()).forEach((_) -> execute(this.share.take()));
                    }
                }
                if (this.alive) {
                    after(Cluster.this.random.nextInt(5, 20), this::read);
                }
            }

            void execute(LimitShare.Slot permit) {
                int duration = Cluster.this.millis.applyAsInt(this);
                this.started++;
                this.share.start(permit, clock());
                Cluster.this.mostRunning = Math.max(Cluster.this.mostRunning, ++Cluster.this.running);
                // A slow first request, as on a new member, arrives at its very end.
                after((this.started <= 3) ? duration : Cluster.this.random.nextInt(Math.min(100, duration)),
                        Cluster.this::arrive);
                after(duration, () -> {
                    Cluster.this.running--;
                    this.share.end(permit, clock());
                });
            }

        }

    }

    @ParameterizedTest
    @CsvSource({ "1, 20, 20", "3, 20, 20", "3, 400, 400", "3, 50, 450" })
    @Tag("scaled")
    @Tag("variation")
    void bothLimitsHoldAtFourFifthsOfTheRate(int members, int minMillis, int maxMillis) {
        Seeds.run(5, (seed) -> {
            Cluster cluster = new Cluster(seed, 10, 20, members);
            cluster.unconfirmed = 0.05;
            cluster.millis = (node) -> (node.started < 3) ? 900 : cluster.random.nextInt(minMillis, maxMillis + 1);
            cluster.after(30_000, () -> cluster.join("new"));

            assertThat(cluster.run(100)).isGreaterThan(1600);
            assertThat(cluster.mostRunning).isEqualTo(10);
            assertThat(cluster.mostRecent).isEqualTo(20);
        });
    }

    @Test
    @Tag("scaled")
    @Tag("variation")
    void aLimitOfOneStarvesNoMember() {
        Seeds.run(5, (seed) -> {
            Cluster cluster = new Cluster(seed, 1, 0, 3);
            cluster.millis = (_) -> 1000;

            assertThat(cluster.run(90)).isGreaterThan(85);
            assertThat(cluster.mostRunning).isOne();
            assertThat(cluster.nodes.values()).allMatch((node) -> node.started > 15);
        });
    }

    @Test
    void aFractionalRateSpacesItsMessages() {
        assertThat(new Cluster(1, 0, 0.25, 2).run(400)).isBetween(95, 100);
    }

    @Test
    void thePermitsOfADeadMemberReturn() {
        Cluster cluster = new Cluster(1, 1, 0, 1);
        cluster.millis = (_) -> 3_600_000;
        cluster.run(1);
        cluster.millis = (_) -> 20;
        cluster.join("survivor");
        assertThat(cluster.run(10)).isZero();

        cluster.nodes.get("m0").alive = false;

        assertThat(cluster.run(3)).isPositive();
    }

    @Test
    void aLostTableIsWrittenAgain() {
        Cluster cluster = new Cluster(1, 2, 0, 1);
        cluster.millis = (_) -> 3_600_000;
        cluster.run(1);

        cluster.table = null;
        cluster.run(1);
        cluster.join("new");

        assertThat(cluster.run(10)).isZero();
    }

    @Test
    void aMemberThatHasNotIntroducedItselfKeepsItsPermitsAsLongAsItsClaims() {
        LimitShare share = new LimitShare("old", new Allowance(1, 0));
        Map<String, LimitShare.Usage> table = Map.of("new", new LimitShare.Usage(1, 0, false));

        assertThat(IntStream.of(0, 3000, 9000, 11_000)
            .map((millis) -> share.propose(table, 1, Set.of("old"), false, millis * MILLI).permits()))
            .containsExactly(0, 0, 0, 1);
    }

}
