package io.processhub.internal.storage.state;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.springframework.core.ResolvableType;

/**
 * Generates states from nested containers, records and classes. The {@code toString()} of
 * every value shows all of its data in order, so tests can compare values by their text.
 */
final class StateShapes {

    private final Random random;

    /**
     * A declared type and a generator of its values.
     *
     * @param supported whether every value must be accepted
     */
    record Shape(ResolvableType type, boolean supported, Supplier<Object> values) {
    }

    StateShapes(long seed) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    Shape next(int depth) {
        if (depth == 0) {
            return leaf();
        }
        Shape inner = next(this.random.nextInt(depth));
        Supplier<List<Object>> some = () -> Stream.generate(inner.values()).limit(this.random.nextInt(4)).toList();
        return switch (this.random.nextInt(11)) {
            case 0 -> around(List.class, inner, some::get);
            case 1 -> around(Set.class, inner, () -> new LinkedHashSet<>(some.get()));
            case 2 -> around(Set.class, inner, () -> new HashSet<>(some.get()));
            case 3 -> around(Deque.class, inner, () -> new ArrayDeque<>(some.get()));
            case 4 -> around(Box.class, inner, () -> new Box<>(inner.values().get()));
            case 5 -> around(Log.class, inner, () -> Log.of(some.get()));
            case 6 -> map(Map.class, inner, true, HashMap::new);
            case 7 -> map(Map.class, inner, true, LinkedHashMap::new);
            case 8 -> map(SortedMap.class, inner, true, TreeMap::new);
            case 9 -> map(SortedMap.class, inner, false, () -> new TreeMap<>(Comparator.reverseOrder()));
            default -> new Shape(ResolvableType.forClassWithGenerics(Optional.class, inner.type()), false,
                    () -> some.get().stream().findFirst());
        };
    }

    private static Shape around(Class<?> type, Shape inner, Supplier<Object> values) {
        return new Shape(ResolvableType.forClassWithGenerics(type, inner.type()), inner.supported(), values);
    }

    private Shape map(Class<?> type, Shape inner, boolean supported, Supplier<Map<String, Object>> empty) {
        String suffix = (this.random.nextInt(8) == 0) ? "\uD83D" : "";
        return new Shape(ResolvableType.forClassWithGenerics(type, ResolvableType.forClass(String.class), inner.type()),
                supported && inner.supported() && suffix.isEmpty(), () -> {
                    Map<String, Object> map = empty.get();
                    for (int i = this.random.nextInt(4); i > 0; i--) {
                        map.put(number() + suffix, inner.values().get());
                    }
                    return map;
                });
    }

    private Shape leaf() {
        return switch (this.random.nextInt(11)) {
            case 0 -> leaf(String.class, true, () -> "é" + (char) this.random.nextInt(0x10000));
            case 1 -> leaf(Long.class, true, this.random::nextLong);
            case 2 -> leaf(Double.class, true, () -> Double.longBitsToDouble(this.random.nextLong()));
            case 3 -> leaf(BigDecimal.class, true, () -> BigDecimal.valueOf(number(), number() - 50));
            case 4 -> leaf(Instant.class, true, () -> Instant.ofEpochSecond(this.random.nextInt(), number()));
            case 5 -> leaf(Payment.class, true, () -> (number() < 50) ? new Cash(number()) : new Card(number()));
            case 6 -> leaf(Counter.class, true, () -> Counter.of(number()));
            case 7 -> leaf(Animal.class, false, () -> (number() < 70) ? new Animal() : new Dog());
            case 8 -> leaf(Plain.class, false, () -> new Cash(number()));
            case 9 -> leaf(Hidden.class, false, () -> Hidden.of(number() / 70));
            default -> leaf(Object.class, false, () -> (number() < 70) ? "text" : new Box<>(number()));
        };
    }

    private static Shape leaf(Class<?> type, boolean supported, Supplier<Object> values) {
        return new Shape(ResolvableType.forClass(type), supported, values);
    }

    private int number() {
        return this.random.nextInt(100);
    }

    record Box<T>(T content) {
    }

    interface Plain {

    }

    sealed interface Payment {

    }

    record Cash(int cents) implements Payment, Plain {
    }

    record Card(int cents) implements Payment {
    }

    static class Animal {

        public String name = "Rex";

        @Override
        public String toString() {
            return getClass().getSimpleName() + this.name;
        }

    }

    static final class Dog extends Animal {

    }

    static final class Log<T> {

        private final List<T> lines = new ArrayList<>();

        private int version;

        static <T> Log<T> of(List<T> lines) {
            Log<T> log = new Log<>();
            log.lines.addAll(lines);
            return log;
        }

        public List<T> getLines() {
            return Collections.unmodifiableList(this.lines);
        }

        public int getVersion() {
            return this.version;
        }

        public void setVersion(int version) {
            this.version = version;
        }

        @Override
        public String toString() {
            return "Log" + this.lines;
        }

    }

    static final class Counter {

        public String name = "hits";

        private final AtomicLong count = new AtomicLong();

        static Counter of(long count) {
            Counter counter = new Counter();
            counter.count.set(count);
            return counter;
        }

        public AtomicLong getCount() {
            return this.count;
        }

        @Override
        public String toString() {
            return this.name + this.count;
        }

    }

    static final class Hidden {

        public String name = "hidden";

        private int secret;

        static Hidden of(int secret) {
            Hidden hidden = new Hidden();
            hidden.secret = secret;
            return hidden;
        }

        @Override
        public String toString() {
            return this.name + this.secret;
        }

    }

}
