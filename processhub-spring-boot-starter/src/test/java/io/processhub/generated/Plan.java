package io.processhub.generated;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An application and what happens to it. The seed selects a subset of each dimension,
 * which includes magnitudes, and also determines the timing.
 */
record Plan(long seed, List<Enum<?>> choices) {

    private static final int KINDS = 5;

    private static final int ALL = Integer.MAX_VALUE;

    /** How a method reaches the database. */
    enum Access {

        NO_TRANSACTION, JDBC, JPA

    }

    enum Behavior {

        INSTANT, SLOW_BEFORE, SLOW_BETWEEN, SLOW_AFTER,

        /** The first attempt throws after it has made its changes. */
        THROWING,

        /** Other calls are always waiting for the entity. */
        BUSY

    }

    /** The manual's recommendations, followed by other variations. */
    enum Setting {

        PRESET, ROLE_IDLE_TIMEOUT, SYNCHRONOUS_STANDBY, OWN_SCHEMA, OWN_DATA_SOURCE, SOCKET_TIMEOUT, VERSIONS,

        START_LIMIT, SECOND_MEMBER, SHORT_IDLE_TIMEOUT,

        /** One call of each slow method outlasts the hub's timeouts for the database. */
        LONG_WAITS,

        /** The entities run a call while earlier ones wait for their commit. */
        PIPELINING,

        /** A joining member has to prove itself, as in the readiness group. */
        READINESS

    }

    enum Sizes {

        /** The hub's pages, batches and caches hold one to three items. */
        SMALL_SIZES

    }

    /** No seed selects these; a plan has to name them. */
    enum Driver {

        /** The members connect through the AWS Advanced JDBC Wrapper. */
        AWS_WRAPPER

    }

    static Plan of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Plan magnitudes = new Plan(seed, magnitudes(seed, random));
        long latency = magnitudes.latency().toMillis();
        // The features take turns on an entity, so a slow run has time for only a few.
        boolean narrow = magnitudes.isSlow();
        int features = (latency > 1200) ? 1 : (latency > 600) ? 2 : 3;
        Set<Enum<?>> choices = new LinkedHashSet<>();
        choices.addAll(atMost(narrow ? features : ALL, subset(Feature.values(), 0.35, 1, random), random));
        choices.addAll(atMost(narrow ? 1 : ALL, subset(Behavior.values(), 0.45, 1, random), random));
        choices.addAll(atMost(narrow ? 1 : ALL, subset(Access.values(), 0.5, 1, random), random));
        choices.addAll(subset(Setting.values(), 0.65, 0, random));
        if (narrow) {
            choices.remove(Setting.LONG_WAITS);
        }
        // A crowd on a slow database takes long enough without an event.
        if (Math.floorMod(seed, KINDS) != 0 && random.nextDouble() < ((latency > 300) ? 0.4 : 0.6)) {
            // Separate JVMs take several times as long, so they are rarer.
            boolean jvms = random.nextInt(4) == 0;
            List<Event> events = Stream.of(Event.values())
                .filter((event) -> (jvms || !event.needsJvms()) && event.suits(magnitudes))
                .toList();
            choices.addAll(atMost(narrow ? 1 : random.nextInt(1, 4), events, random));
        }
        choices.addAll(magnitudes.choices);
        // A fault directly after the receiver's own commit leaves a dead letter.
        if (new Plan(seed, List.copyOf(choices)).isDisruptive() && choices.remove(Feature.POSTPONED_AFTER_COMMITS)) {
            choices.add(Feature.POSTPONED_MESSAGES);
        }
        return new Plan(seed, List.copyOf(choices));
    }

    /**
     * Consecutive seeds take turns, because ten minutes are too few runs to leave the
     * kinds of magnitude to chance.
     */
    private static List<Enum<?>> magnitudes(long seed, SplittableRandom random) {
        int kind = Math.floorMod(seed, KINDS);
        long turn = Math.floorDiv(seed, KINDS);
        List<Enum<?>> choices = new ArrayList<>(switch (kind) {
            case 0 -> List.of(inTurn(Delay.Of.DATABASE.choices().subList(2, 5), turn), Crowd.MANY_RECEIVERS);
            case 1 -> List.of(inTurn(Delay.Of.CALLS.choices(), turn), Behavior.BUSY);
            case 2 -> List.of(inTurn(Delay.Of.DATABASE.choices(), turn));
            case 3 -> List.of(inTurn(Delay.Of.NETWORK.choices(), turn + 2));
            default -> List.<Enum<?>>of();
        });
        // Permits are held during calls, and exchanged over the network.
        if ((kind == 1 && turn % 3 != 0) || (kind == 3 && random.nextBoolean())) {
            choices.add(Feature.LIMITED_MESSAGES);
        }
        if (kind != 0) {
            choices.addAll(subset(Crowd.values(), 0.15, 0, random));
            // This makes half of all seeds.
            choices.addAll(subset(Sizes.values(), 5.0 / 8, 0, random));
        }
        if ((kind == 1 || kind == 3) && random.nextInt(5) == 0) {
            choices.add(Delay.Of.DATABASE.choices().get(random.nextInt(3)));
        }
        return choices;
    }

    private static Delay inTurn(List<Delay> delays, long turn) {
        return delays.get(Math.floorMod(turn, delays.size()));
    }

    private static <T> List<T> atMost(int limit, List<T> choices, SplittableRandom random) {
        List<T> kept = new ArrayList<>(choices);
        while (kept.size() > limit) {
            kept.remove(random.nextInt(kept.size()));
        }
        return kept;
    }

    private static List<Enum<?>> subset(Enum<?>[] all, double probability, int minimum, SplittableRandom random) {
        List<Enum<?>> subset = Stream.of(all).filter((_) -> random.nextDouble() < probability).toList();
        return (subset.size() >= minimum) ? subset : subset(all, probability, minimum, random);
    }

    static Plan of(long seed, String names) {
        List<Enum<?>> all = Stream
            .<Enum<?>[]>of(Feature.values(), Behavior.values(), Access.values(), Setting.values(), Event.values(),
                    Delay.values(), Crowd.values(), Sizes.values(), Driver.values())
            .flatMap(Stream::of)
            .toList();
        return new Plan(seed,
                Stream.of(names.split(","))
                    .<Enum<?>>map((name) -> all.stream()
                        .filter((choice) -> choice.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(name + " is not one of " + all)))
                    .toList());
    }

    boolean has(Enum<?> choice) {
        return this.choices.contains(choice);
    }

    <T> List<T> all(Class<T> dimension) {
        return this.choices.stream().filter(dimension::isInstance).map(dimension::cast).toList();
    }

    Duration delay(Delay.Of kind) {
        return kind.choices().stream().filter(this::has).map(Delay::duration).reduce(Duration.ZERO, Duration::plus);
    }

    /** Return the time for a round trip to the database and one to another member. */
    Duration latency() {
        return delay(Delay.Of.DATABASE).plus(delay(Delay.Of.NETWORK));
    }

    /** The timeout includes the loading of the child's state. */
    Duration heartbeatTimeout() {
        return latency().multipliedBy(10).plusSeconds(3);
    }

    /** Return whether the simplest request takes about a second or more. */
    boolean isSlow() {
        return latency().plus(delay(Delay.Of.CALLS)).toMillis() >= 300;
    }

    /** Return whether the manual allows calls to fail and work to be repeated. */
    boolean isDisruptive() {
        return all(Event.class).stream().anyMatch(Event::isDisruptive);
    }

    /** Remove ever smaller groups of choices, as long as the plan still fails. */
    Plan shrink(Predicate<Plan> fails) {
        Plan smallest = this;
        for (int size = 4; size > 0; size /= 2) {
            List<Enum<?>> candidates = smallest.choices.reversed();
            for (int from = 0; from < candidates.size(); from += size) {
                List<Enum<?>> group = candidates.subList(from, Math.min(from + size, candidates.size()));
                Plan smaller = new Plan(this.seed,
                        smallest.choices.stream().filter((choice) -> !group.contains(choice)).toList());
                if (smaller.hasWork() && fails.test(smaller)) {
                    smallest = smaller;
                }
            }
        }
        return smallest;
    }

    private boolean hasWork() {
        return Stream.of(Feature.class, Behavior.class, Access.class).noneMatch((type) -> all(type).isEmpty());
    }

    @Override
    public String toString() {
        return "-Dprocesshub.seed=" + this.seed + " -Dprocesshub.choices="
                + this.choices.stream().map(Enum::name).collect(Collectors.joining(","));
    }

}
