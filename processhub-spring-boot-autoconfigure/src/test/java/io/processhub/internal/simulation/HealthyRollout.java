package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.internal.simulation.SimUpstream.Behavior;
import io.processhub.internal.simulation.SimUpstream.Refusal;

import static org.assertj.core.api.Assertions.assertThat;

/** A deployment in which the children behave in the same way on all members. */
final class HealthyRollout {

    private final Simulation simulation;

    private final SplittableRandom random;

    /** What happens in each second. */
    private final List<Runnable> events = new ArrayList<>();

    private final List<SimNode> joined = new ArrayList<>();

    /** What the seed has selected, for the message of a failure. */
    private final List<String> choices = new ArrayList<>();

    private int second;

    private int started;

    HealthyRollout(long seed) {
        this.simulation = new Simulation(seed, null,
                new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10)));
        this.random = new SplittableRandom(seed);
        this.simulation.useChildTable();
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        this.simulation.setup().calmChildren();
        this.simulation.setup().allowReplicas(2);
        this.simulation.network().calm();
    }

    /** Return a rollout whose new members have just begun to join. */
    static HealthyRollout generated(long seed) {
        HealthyRollout rollout = new HealthyRollout(seed);
        rollout.drawChildren();
        rollout.drawMembers();
        return rollout;
    }

    private void drawChildren() {
        SimUpstream upstream = this.simulation.upstream();
        if (chance("refusals", 0.5)) {
            upstream.setRefusal(chance("after a close", 0.5) ? Refusal.AFTER_A_CLOSE : Refusal.AFTER_A_MOVE,
                    Duration.ofSeconds(draw("refusal", 1, 30)));
        }
        if (chance("heartbeats", 0.6)) {
            int interval = chance("gaps", 0.5) ? draw("poll interval", 1, 100) : 0;
            upstream.setPollInterval(Duration.ofSeconds(interval));
            this.simulation.setup().useHeartbeats(Duration.ofSeconds(10 + 3L * interval));
        }
        if (chance("slow starts", 0.25)) {
            upstream.setBuildTime(Duration.ofSeconds(draw("constructor", 1, 45)));
        }
        if (chance("slow stops", 0.2)) {
            upstream.behave((_, _) -> Behavior.STOPS_SLOWLY);
        }
        if (chance("start limit", 0.25)) {
            this.simulation.setup().limitStarts(Duration.ofMillis(draw("ms per start", 100, 2000)));
        }
        if (chance("hot swap", 0.15)) {
            this.simulation.setup().useMigration(new HotSwap(true));
        }
        if (chance("failures", 0.4)) {
            double rate = 1.0 / draw("seconds between failures", 300, 1800);
            this.events.add(() -> fail(rate));
        }
    }

    private void drawMembers() {
        int children = chance("few children", 0.5) ? draw("children", 1, 3) : draw("children", 4, 8);
        int replicas = chance("standbys", 0.3) ? 2 : 1;
        startOldRelease(draw("old members", 1, 3), children, replicas);
        List<SimNode> old = List.copyOf(this.simulation.alive());
        if (chance("short lives", 0.2)) {
            int life = draw("life", 2, 60);
            this.events.add(() -> {
                if (this.second % life == 0) {
                    this.simulation.client().stop(client(), keys(this.started - children, this.started));
                    start(children, replicas);
                }
            });
        }
        String version = chance("versions", 0.7) ? "2" : "1";
        join(version, draw("new members", 1, 3));
        if (chance("late member", 0.2)) {
            at(draw("joins at", 1, 10), () -> join(version, 1));
        }
        for (SimNode node : old) {
            if (chance("leaves", 0.2)) {
                at(draw("at", 1, 60), chance("killed", 0.3) ? () -> this.simulation.crash(node) : node::drain);
            }
        }
    }

    private boolean chance(String name, double probability) {
        boolean chosen = this.random.nextDouble() < probability;
        if (chosen) {
            this.choices.add(name);
        }
        return chosen;
    }

    private int draw(String name, int min, int max) {
        int value = this.random.nextInt(min, max + 1);
        this.choices.add(name + "=" + value);
        return value;
    }

    private void at(int delay, Runnable action) {
        int due = this.second + delay;
        this.events.add(() -> {
            if (this.second == due) {
                action.run();
            }
        });
    }

    Simulation simulation() {
        return this.simulation;
    }

    void startOldRelease(int members, int children, int replicas) {
        this.simulation.setup().deploy("1");
        this.simulation.formCluster(members);
        start(children, replicas);
        run(3 + (int) this.simulation.upstream().buildTime().toSeconds() + this.random.nextInt(12));
    }

    private void start(int children, int replicas) {
        this.simulation.client()
            .start(client(),
                    keys(this.started, this.started + children).stream()
                        .map((key) -> Simulation.spec(key).replicas(replicas))
                        .toList());
        this.started += children;
    }

    private SimNode client() {
        return this.simulation.alive().getLast();
    }

    private static List<ChildKey> keys(int from, int to) {
        return IntStream.range(from, to).mapToObj((i) -> ChildKey.of("k" + i)).toList();
    }

    List<SimNode> join(int count) {
        return join("2", count);
    }

    List<SimNode> join(String version, int count) {
        this.simulation.setup().deploy(version);
        this.simulation.setup().awaitApplications();
        this.simulation.setup().useProbation();
        List<SimNode> nodes = IntStream.range(0, count).mapToObj((_) -> this.simulation.join()).toList();
        this.joined.addAll(nodes);
        this.simulation.run(Duration.ofSeconds(1));
        nodes.forEach((node) -> node.cordon(false));
        return nodes;
    }

    void dropConnections() {
        fail(1);
    }

    private void fail(double probability) {
        for (SimNode node : List.copyOf(this.simulation.alive())) {
            List.copyOf(node.active().keySet())
                .stream()
                .filter((_) -> this.random.nextDouble() < probability)
                .forEach(node.children()::fail);
        }
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            this.second++;
            List.copyOf(this.events).forEach(Runnable::run);
            this.simulation.run(Duration.ofSeconds(1));
        }
    }

    /** Return how long the last new member needs, and fail if it exceeds the limit. */
    int secondsUntilReady(int limit) {
        int seconds = 0;
        for (; seconds < limit && !this.joined.stream().allMatch(SimNode::isProven); seconds++) {
            run(1);
        }
        if (seconds > 250) {
            System.out.println("Slow rollout: " + seconds + " s with " + this.choices);
        }
        assertThat(this.joined.stream().filter((node) -> !node.isProven()).map(SimNode::objection).toList())
            .withFailMessage(() -> "Unready after " + limit + " s with " + this.choices + ": "
                    + this.joined.stream().map(SimNode::objection).toList())
            .isEmpty();
        return seconds;
    }

}
