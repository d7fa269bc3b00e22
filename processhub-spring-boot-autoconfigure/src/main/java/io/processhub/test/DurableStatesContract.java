package io.processhub.test;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The tests that every {@link DurableStates} must pass. Extend this class, and give each
 * test empty storage, for example in a {@code @BeforeEach} method. The tests require
 * JUnit Jupiter and AssertJ. They cannot check that written data survives a crash of the
 * storage.
 */
public abstract class DurableStatesContract {

    private static final ChildKey KEY = ChildKey.of("EUR/USD");

    /** Create the tests. */
    protected DurableStatesContract() {
    }

    /**
     * Return a store on the storage of the current test. Each call stands for another
     * member, so return a new instance if members have their own.
     * @return the store
     */
    protected abstract DurableStates store();

    /**
     * Return how often the tests of concurrent writes are repeated.
     * @return the number of rounds; 8 by default
     */
    protected int rounds() {
        return 8;
    }

    private static StoredState state(long startId, long epoch, long version, byte... bytes) {
        return new StoredState(startId, epoch, version, bytes);
    }

    private void save(StoredState state) {
        store().save(Map.of(KEY, state));
    }

    private StoredState load() {
        StoredState found = store().load(KEY);
        if (found == null) {
            throw new AssertionError("no state");
        }
        return found;
    }

    @Test
    void stateSurvivesRoundTrip() {
        save(state(Long.MIN_VALUE + 1, 1L << 52, 3, (byte) 0, (byte) -1, (byte) 127));
        assertThat(load()).usingRecursiveComparison()
            .isEqualTo(state(Long.MIN_VALUE + 1, 1L << 52, 3, (byte) 0, (byte) -1, (byte) 127));
        assertThat(store().load(ChildKey.of("other"))).isNull();
    }

    @Test
    void aNewerStateReplacesAnOlderOneAndNotTheOtherWayRound() {
        save(state(1, 5, 3, (byte) 3));
        save(state(1, 5, 4, (byte) 4));
        save(state(1, 5, 3, (byte) 3));
        assertThat(load().bytes()).containsExactly(4);
        save(state(1, 6, 1, (byte) 6));
        save(state(1, 5, 9, (byte) 9));
        assertThat(load().bytes()).as("a write from an older epoch is ignored").containsExactly(6);
    }

    /** Even rounds write the same keys in opposite orders, which must not deadlock. */
    @Test
    void theNewerEpochWinsWhenTwoFirstWritesRace() {
        DurableStates one = store();
        DurableStates other = store();
        Comparator<ChildKey> order = Comparator.comparing(ChildKey::value);
        for (int round = 0; round < rounds(); round++) {
            Map<ChildKey, StoredState> older = new TreeMap<>(order);
            Map<ChildKey, StoredState> newer = new TreeMap<>((round % 2 == 0) ? order.reversed() : order);
            for (int i = 0; i < 10; i++) {
                older.put(ChildKey.of(round + "-" + i), state(1, 5, 9, (byte) 5));
                newer.put(ChildKey.of(round + "-" + i), state(1, 6, 1, (byte) 6));
            }
            Race.run(() -> one.save(older), () -> other.save(newer));
            assertThat(newer.keySet())
                .allSatisfy((key) -> assertThat(one.load(key)).usingRecursiveComparison().isEqualTo(newer.get(key)));
        }
    }

    @Test
    void aLargeStateIsStoredWhole() {
        for (int size : List.of(65_536, 70_000, 1 << 20)) {
            byte[] large = new byte[size];
            Arrays.fill(large, (byte) 'x');
            save(state(1, 1, size, large));
            assertThat(Objects.requireNonNull(load().bytes()).length).isEqualTo(size);
        }
    }

    @Test
    void manyLargeStatesAreWrittenAtOnce() {
        Map<ChildKey, StoredState> many = new HashMap<>();
        byte[] large = new byte[1 << 20];
        // This is only incompressible filler, so a fixed seed is sufficient.
        new Random(1).nextBytes(large);
        for (int i = 0; i < 12; i++) {
            many.put(ChildKey.of("child-" + i), state(1, 1, 1, large));
        }
        store().save(many);
        for (ChildKey key : many.keySet()) {
            StoredState found = store().load(key);
            assertThat((found != null) ? found.bytes() : null).isEqualTo(large);
        }
    }

    @Test
    void deletedStateIsNotLoaded() {
        save(state(1, 5, 3, (byte) 3));
        store().forget(List.of(KEY, ChildKey.of("other")));
        assertThat(store().load(KEY)).isNull();
    }

    @Test
    void idsDifferingInCaseOrTrailingSpaceAreDistinct() {
        List<ChildKey> keys = Stream.of("a", "A", "a ", "ä").map(ChildKey::of).toList();
        keys.forEach((key) -> store().save(Map.of(key, state(keys.indexOf(key), 1, 1, (byte) 1))));
        assertThat(keys).map((key) -> Objects.requireNonNull(store().load(key)).startId())
            .containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void anOlderStateDoesNotPreventTheOthersInItsBatchFromBeingSaved() {
        save(state(1, 6, 1, (byte) 6));
        store().save(Map.of(KEY, state(1, 5, 9, (byte) 5), ChildKey.of("other"), state(1, 1, 1, (byte) 1)));
        assertThat(load().epoch()).isEqualTo(6);
        assertThat(store().load(ChildKey.of("other"))).isNotNull();
    }

}
