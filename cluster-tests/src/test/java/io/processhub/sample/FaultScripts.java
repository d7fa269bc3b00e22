package io.processhub.sample;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.sample.Fault.Script;
import io.processhub.sample.Links.BlockMode;
import io.processhub.sample.Links.Route;
import io.processhub.support.TestJvm;

import static org.awaitility.Awaitility.await;

/**
 * The scripts of the fault suite. Members are identified by age, with 0 as the oldest.
 */
final class FaultScripts {

    static final List<Integer> ALL = IntStream.range(0, FaultCluster.SIZE).boxed().toList();

    private FaultScripts() {
    }

    /** Kill members, wait for the takeover, and then start replacements. */
    static Script kill(Integer... ages) {
        List<Integer> killed = List.of(ages);
        return (trial) -> {
            trial.kill(killed);
            trial.awaitTakeover(except(killed));
            trial.assertNotRemovedForSilence(killed);
            trial.replace(killed);
        };
    }

    static Script freeze(int age, Duration time) {
        return (trial) -> {
            trial.each(List.of(age), TestJvm::pause);
            trial.awaitTakeover(except(List.of(age)));
            trial.holdUntil(time);
            trial.each(List.of(age), TestJvm::resume);
        };
    }

    /** Briefly pause each member in turn. */
    static Script pauses(int count, Duration time) {
        return (trial) -> {
            for (int i = 0; i < count; i++) {
                List<Integer> one = List.of(i % ALL.size());
                trial.each(one, TestJvm::pause);
                Trial.hold(time);
                trial.each(one, TestJvm::resume);
                Trial.hold(Duration.ofMillis(500));
            }
        };
    }

    /** Simulate CPU starvation by repeatedly pausing and resuming a member. */
    static Script starve(int age, Duration stopped, Duration running, Duration time) {
        return (trial) -> {
            for (Duration spent = Duration.ZERO; spent.compareTo(time) < 0; spent = spent.plus(stopped).plus(running)) {
                trial.each(List.of(age), TestJvm::pause);
                Trial.hold(stopped);
                trial.each(List.of(age), TestJvm::resume);
                Trial.hold(running);
            }
        };
    }

    /**
     * Partition a cluster whose members are all starved of CPU time, and keep starving
     * them while they merge, so that leases flap throughout.
     */
    static Script splitStarved(Duration split, Duration merge, List<List<Integer>> groups) {
        return (trial) -> {
            Random random = new Random(1);
            starveAll(trial, random, Duration.ofSeconds(3));
            trial.split(BlockMode.DROP, groups);
            starveAll(trial, random, split);
            trial.heal();
            starveAll(trial, random, merge);
        };
    }

    /** Stop one to three members at a time, each time for about a lease. */
    private static void starveAll(Trial trial, Random random, Duration time) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            List<Integer> ages = new ArrayList<>(ALL);
            Collections.shuffle(ages, random);
            List<Integer> stopped = ages.subList(0, 1 + random.nextInt(3));
            trial.each(stopped, TestJvm::pause);
            Trial.hold(Duration.ofMillis(300 + random.nextInt(1100)));
            trial.each(stopped, TestJvm::resume);
        }
    }

    /** Shut down each group in turn and start its replacements concurrently. */
    static Script restart(List<List<Integer>> groups) {
        return (trial) -> {
            for (List<Integer> group : groups) {
                trial.each(group, TestJvm::terminate);
                trial.replace(group);
            }
        };
    }

    /** Partition the cluster until the first group runs every monitor. */
    static Script split(BlockMode refusal, List<Integer> more, List<Integer> fewer) {
        return (trial) -> {
            trial.split(refusal, List.of(more, fewer));
            trial.awaitTakeover(more);
            trial.noteSilence(fewer);
            trial.assertRejected(fewer);
            trial.heal();
        };
    }

    /** Partition the cluster until any one group runs every monitor. */
    static Script part(BlockMode refusal, List<List<Integer>> groups) {
        return (trial) -> {
            trial.split(refusal, groups);
            List<Integer> losers = except(trial.awaitWinner(groups));
            trial.noteSilence(losers);
            trial.assertRejected(losers);
            trial.heal();
        };
    }

    /** Make the database unreachable for the given time. */
    static Script hideDatabase(Duration time) {
        return (trial) -> {
            trial.cluster.hideDatabase(true);
            Trial.hold(time);
            trial.cluster.hideDatabase(false);
        };
    }

    /** Partition the cluster so that no group has a majority. */
    static Script shatter(Duration time, List<List<Integer>> groups) {
        return (trial) -> {
            trial.split(BlockMode.DROP, groups);
            Trial.hold(time);
            trial.noteSilence(ALL);
            trial.assertRejected(ALL);
            trial.heal();
        };
    }

    /** Block a member's outgoing packets until the other members run every monitor. */
    static Script mute(BlockMode refusal, int age) {
        return oneWay(refusal, age, Route::oneWay);
    }

    /** Block a member's incoming packets until the other members run every monitor. */
    static Script deafen(BlockMode refusal, int age) {
        return oneWay(refusal, age, (one, others) -> Route.oneWay(others, one));
    }

    /**
     * Cut a member off from all members except the oldest until the others run every
     * monitor. The fault then continues for a while, during which the member rediscovers
     * the cluster through the oldest member. Under {@code divergence}, the member stays
     * in the cluster and keeps its monitors.
     */
    static Script strand(int age, Duration time) {
        List<Integer> one = List.of(age);
        return (trial) -> {
            trial.split(BlockMode.DROP, List.of(one, except(List.of(0, age))));
            if (trial.cluster.needsQuorum()) {
                trial.awaitTakeover(except(one));
                trial.noteSilence(one);
                trial.assertRejected(one);
            }
            trial.holdUntil(time);
            trial.heal();
        };
    }

    private interface Direction {

        Set<Route> ways(Collection<Integer> one, Collection<Integer> others);

    }

    private static Script oneWay(BlockMode refusal, int age, Direction direction) {
        List<Integer> one = List.of(age);
        return (trial) -> {
            trial.cut(refusal, direction.ways(trial.places(one), trial.places(except(one))));
            trial.awaitTakeover(except(one));
            trial.noteSilence(one);
            trial.assertRejected(one);
            trial.heal();
        };
    }

    /** Repeatedly partition and heal the network. */
    static Script flap(int times, Duration cut, Duration open, List<List<Integer>> groups) {
        return (trial) -> {
            for (int i = 0; i < times; i++) {
                trial.split(BlockMode.DROP, groups);
                Trial.hold(cut);
                // Separated sides contact each other only periodically, so wait for a
                // dropped packet.
                await().atMost(Duration.ofSeconds(30)).until(() -> trial.cluster.links.hits() > 0);
                trial.heal();
                Trial.hold(open);
            }
        };
    }

    /** Degrade the network for the given time. */
    static Script disturb(Duration time, Disturbance disturbance) {
        return (trial) -> {
            disturbance.begin(trial);
            Trial.hold(time);
            trial.heal();
        };
    }

    /** A fault that affects the links between members. */
    interface Disturbance {

        void begin(Trial trial) throws Exception;

    }

    private static List<Integer> except(List<Integer> ages) {
        List<Integer> others = new ArrayList<>(ALL);
        others.removeAll(ages);
        return others;
    }

}
