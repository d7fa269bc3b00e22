package io.processhub.sample;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.sample.Links.BlockMode;

import static io.processhub.sample.FaultScripts.ALL;
import static io.processhub.sample.FaultScripts.deafen;
import static io.processhub.sample.FaultScripts.disturb;
import static io.processhub.sample.FaultScripts.flap;
import static io.processhub.sample.FaultScripts.freeze;
import static io.processhub.sample.FaultScripts.hideDatabase;
import static io.processhub.sample.FaultScripts.kill;
import static io.processhub.sample.FaultScripts.mute;
import static io.processhub.sample.FaultScripts.part;
import static io.processhub.sample.FaultScripts.pauses;
import static io.processhub.sample.FaultScripts.restart;
import static io.processhub.sample.FaultScripts.shatter;
import static io.processhub.sample.FaultScripts.split;
import static io.processhub.sample.FaultScripts.splitStarved;
import static io.processhub.sample.FaultScripts.starve;
import static io.processhub.sample.FaultScripts.strand;

/**
 * The scenarios of the fault suite. Members are identified by age, with 0 as the oldest.
 */
final class FaultSuite {

    /**
     * Expected takeover time if the oldest member is lost: the others must first agree on
     * a successor.
     */
    private static final Duration OLDEST_LOST = Duration.ofSeconds(5 + 1 + 2 + 5);

    static final String DIVERGENCE = "divergence";

    static final String DATABASE = "database";

    /** Selects {@code processhub.preset=database} with its default timeouts. */
    static final String PRESET = "preset";

    /** The preset's expected takeover time for a silent member. */
    static final Duration PRESET_TAKEOVER = Duration.ofSeconds(15);

    /**
     * Expected takeover time after a kill. Closed connections are detected before the
     * heartbeat timeout.
     */
    private static final Duration KILLED = Duration.ofMillis(4500);

    private FaultSuite() {
    }

    /** Return the settings of a partition tolerance strategy for five members. */
    static List<String> options(String strategy) {
        String prefix = "--processhub.partition-tolerance." + strategy;
        return switch (strategy) {
            // A handover or merge could hide a lost state.
            case DIVERGENCE -> List.of("--processhub.migration.strategy=cold-swap",
                    "--processhub.migration.cold-swap.handover=false", "--sample.merge-results=false");
            case PRESET -> List.of("--processhub.preset=database");
            case DATABASE -> List.of("--processhub.lease-duration=1s");
            case "static-quorum" -> List.of(prefix + ".quorum-size=3", "--processhub.lease-duration=1s");
            case "majority-quorum" -> List.of(prefix + ".initial-cluster-size=5", "--processhub.lease-duration=1s");
            case "dynamic-quorum" -> List.of(prefix + ".quorum-size=60", "--processhub.lease-duration=1s");
            default -> throw new IllegalArgumentException("faults.strategies: " + strategy
                    + " (expected: divergence, preset, database, static-quorum, dynamic-quorum or majority-quorum)");
        };
    }

    /** Return the scenarios of the short suite or of the full suite. */
    static List<Fault> faults(String strategy, boolean isBrief) {
        boolean preset = strategy.equals(PRESET);
        List<Fault> faults = (FaultCluster.SIZE == 2) ? ofTwo() : ofFive(isBrief, preset);
        return preset
                ? Stream.concat(faults.stream(), shortSilences().stream()).map(FaultSuite::withPresetTakeover).toList()
                : faults;
    }

    /** Return the scenarios that the preset must wait out. */
    private static List<Fault> shortSilences() {
        Duration time = Duration.ofSeconds(8);
        List<List<Integer>> halves = List.of(ALL.subList(0, ALL.size() / 2), ALL.subList(ALL.size() / 2, ALL.size()));
        return List.of(Fault.of("2 pauses of 8 s, one member at a time", pauses(2, time)).stopping(time).harmless(),
                Fault.of("a partition for 8 s, dropping", disturb(time, (trial) -> trial.split(BlockMode.DROP, halves)))
                    .harmless());
    }

    /** Expect a later takeover with the preset, except after a kill. */
    private static Fault withPresetTakeover(Fault fault) {
        // A side with fewer than half of the voters first gives a larger one time to act.
        Duration expected = fault.title().startsWith("2|2|1") ? PRESET_TAKEOVER.plusSeconds(2) : PRESET_TAKEOVER;
        return (fault.traits().takeover().compareTo(KILLED) > 0) ? fault.expectingTakeover(expected) : fault;
    }

    /**
     * Return the scenarios for two members, either of which may continue after a
     * partition.
     */
    private static List<Fault> ofTwo() {
        List<List<Integer>> each = List.of(List.of(0), List.of(1));
        return List.of(Fault.of("kill -9 of the older", kill(0)).expectingTakeover(Duration.ofSeconds(2)),
                Fault.of("kill -9 of the younger", kill(1)).expectingTakeover(Duration.ofSeconds(2)),
                Fault.of("1|1, dropping", part(BlockMode.DROP, each)).split(),
                Fault.of("1|1, rejecting", part(BlockMode.REJECT, each)).split(),
                Fault.of("SIGSTOP of the older for 20 s", freeze(0, Duration.ofSeconds(20)))
                    .stopping(Duration.ofSeconds(20))
                    .expectingTakeover(OLDEST_LOST),
                Fault.of("no database for 60 s", hideDatabase(Duration.ofSeconds(60))).harmless());
    }

    private static List<Fault> ofFive(boolean isBrief, boolean preset) {
        return Stream.of(ends(), stops(isBrief, preset), splits(preset), links(preset))
            .flatMap(List::stream)
            .filter((fault) -> fault.traits().isBrief() || !isBrief)
            .toList();
    }

    private static List<Fault> ends() {
        return List.of(Fault.of("kill -9 of one", kill(2)).expectingTakeover(KILLED),
                Fault.of("kill -9 of the oldest", kill(0)).expectingTakeover(KILLED),
                Fault.of("kill -9 of two within 10 ms, both restarted at once", kill(1, 3))
                    .permitting(Fault.StateLoss.REPORTED)
                    .expectingTakeover(KILLED)
                    .brief(),
                Fault.of("rolling restart without delays", restart(ALL.stream().map(List::of).toList())),
                Fault.of("SIGTERM of two at once, then both restarted", restart(List.of(List.of(1, 3)))),
                Fault.of("SIGTERM of three at once, then all restarted", restart(List.of(List.of(0, 2, 4)))),
                Fault.of("SIGTERM of all five, all restarted at once", restart(List.of(ALL)))
                    .permitting(Fault.StateLoss.ALL));
    }

    private static List<Fault> stops(boolean isBrief, boolean preset) {
        int pauses = isBrief ? 3 : 10;
        Duration pause = Duration.ofSeconds(isBrief ? 12 : 20);
        return List.of(
                Fault.of("SIGSTOP of one for " + pause.toSeconds() + " s", freeze(2, pause)).stopping(pause).brief(),
                Fault.of("SIGSTOP of the oldest for 20 s", freeze(0, Duration.ofSeconds(20)))
                    .stopping(Duration.ofSeconds(20))
                    .expectingTakeover(OLDEST_LOST),
                Fault.of(pauses + " pauses of 2 s, one member at a time", pauses(pauses, Duration.ofSeconds(2)))
                    .stopping(Duration.ofSeconds(2))
                    .harmless()
                    .brief(),
                Fault
                    .of("one starved for 15 s: paused 400 of every 500 ms",
                            starve(3, Duration.ofMillis(400), Duration.ofMillis(100), Duration.ofSeconds(15)))
                    .stopping(Duration.ofSeconds(2))
                    .harmlessIf(preset));
    }

    private static List<Fault> splits(boolean preset) {
        List<List<Integer>> thirds = List.of(List.of(0, 1), List.of(2, 3), List.of(4));
        List<Integer> four = List.of(0, 1, 2, 3);
        return List.of(
                Fault
                    .of("3|2, the oldest with the three, dropping",
                            split(BlockMode.DROP, List.of(0, 1, 2), List.of(3, 4)))
                    .split(),
                Fault
                    .of("3|2, the oldest with the two, dropping",
                            split(BlockMode.DROP, List.of(2, 3, 4), List.of(0, 1)))
                    .expectingTakeover(OLDEST_LOST)
                    .split()
                    .brief(),
                Fault
                    .of("3|2 for 14 s, starved: members pause for up to 1.4 s until 25 s after it",
                            splitStarved(Duration.ofSeconds(14), Duration.ofSeconds(25),
                                    List.of(List.of(0, 1, 2), List.of(3, 4))))
                    .stopping(Duration.ofSeconds(8))
                    .split(),
                Fault.of("4|1, dropping", split(BlockMode.DROP, four, List.of(4))).split(),
                Fault.of("4|1, rejecting", split(BlockMode.REJECT, four, List.of(4))).split(),
                Fault
                    .of("2|2|1, dropping",
                            preset ? part(BlockMode.DROP, thirds) : shatter(Duration.ofSeconds(10), thirds))
                    .split(),
                Fault.of("one reaches only the oldest for 40 s, dropping", strand(4, Duration.ofSeconds(40))),
                Fault.of("inbound traffic of one blocked, dropping", deafen(BlockMode.DROP, 4)).split(),
                Fault.of("inbound traffic of one blocked, rejecting", deafen(BlockMode.REJECT, 4)).split(),
                Fault.of("outbound traffic of one blocked, dropping", mute(BlockMode.DROP, 4)).split(),
                Fault.of("outbound traffic of one blocked, rejecting", mute(BlockMode.REJECT, 4)).split());
    }

    private static List<Fault> links(boolean preset) {
        Duration time = Duration.ofSeconds(15);
        return List.of(
                Fault.of("a bridge for 15 s: two halves, the oldest sees both",
                        disturb(time, (trial) -> trial.split(BlockMode.DROP, List.of(List.of(1, 2), List.of(3, 4))))),
                Fault
                    .of("flapping 3|2: six times cut for 2 s and open for 1 s",
                            flap(6, Duration.ofSeconds(2), Duration.ofSeconds(1),
                                    List.of(List.of(0, 1, 2), List.of(3, 4))))
                    .harmlessIf(preset),
                Fault.of("20% packet loss for 15 s", disturb(time, (trial) -> trial.cluster.links.lose(20))),
                Fault.of("slow links for 15 s: 200 ms, or 128 kbit/s where the kernel has no netem",
                        disturb(time, (trial) -> trial.cluster.links.slow())));
    }

}
