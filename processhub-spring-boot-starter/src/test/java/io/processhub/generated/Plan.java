package io.processhub.generated;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An application and what happens to it. The seed selects a subset of each dimension, and
 * also determines the timing.
 */
record Plan(long seed, List<Enum<?>> choices) {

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
        LONG_WAITS

    }

    static Plan of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Enum<?>> choices = new ArrayList<>();
        choices.addAll(subset(Feature.values(), 0.35, 1, random));
        choices.addAll(subset(Behavior.values(), 0.45, 1, random));
        choices.addAll(subset(Access.values(), 0.5, 1, random));
        choices.addAll(subset(Setting.values(), 0.65, 0, random));
        if (random.nextDouble() < 0.45) {
            // Separate JVMs take several times as long, so they are rarer.
            boolean jvms = random.nextInt(4) == 0;
            List<Event> events = new ArrayList<>(
                    Stream.of(Event.values()).filter((event) -> jvms || !event.needsJvms()).toList());
            Collections.shuffle(events, random);
            choices.addAll(events.subList(0, random.nextInt(1, 4)));
        }
        return new Plan(seed, choices);
    }

    private static List<Enum<?>> subset(Enum<?>[] all, double probability, int minimum, SplittableRandom random) {
        List<Enum<?>> subset = Stream.of(all).filter((_) -> random.nextDouble() < probability).toList();
        return (subset.size() >= minimum) ? subset : subset(all, probability, minimum, random);
    }

    static Plan of(long seed, String names) {
        List<Enum<?>> all = Stream
            .<Enum<?>[]>of(Feature.values(), Behavior.values(), Access.values(), Setting.values(), Event.values())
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
