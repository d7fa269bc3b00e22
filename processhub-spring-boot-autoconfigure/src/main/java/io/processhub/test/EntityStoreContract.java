package io.processhub.test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.EntityStore.Entry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The tests that every {@link EntityStore} must pass. Extend this class, and give each
 * test empty storage, for example in a {@code @BeforeEach} method. The tests require
 * JUnit Jupiter and AssertJ. They cannot check that written data survives a crash of the
 * storage.
 */
public abstract class EntityStoreContract {

    private static final ChildKey KEY = key("EUR/USD ☂ 𝄞");

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00.123Z");

    /** Create the tests. */
    protected EntityStoreContract() {
    }

    /**
     * Return a store on the storage of the current test. Each call stands for another
     * member, so return a new instance if members have their own.
     * @return the store
     */
    protected abstract EntityStore store();

    /**
     * Return how often the tests of concurrent writes are repeated.
     * @return the number of rounds; 8 by default
     */
    protected int rounds() {
        return 8;
    }

    private static ChildKey key(String id) {
        return EntityKeys.of("wallet", id);
    }

    private static Set<ChildKey> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj((i) -> key(prefix + i)).collect(Collectors.toSet());
    }

    private void write(Set<ChildKey> keys, @Nullable Entry entry) {
        store().update(keys, (_, _) -> entry);
    }

    private Map<ChildKey, Entry> read(Set<ChildKey> keys) {
        Map<ChildKey, Entry> found = new ConcurrentHashMap<>();
        store().update(keys, (key, entry) -> {
            found.compute(key, (_, _) -> entry);
            return entry;
        });
        return found;
    }

    private void assertRoundTrip(Entry entry) {
        write(Set.of(KEY), entry);
        Entry found = Objects.requireNonNull(read(Set.of(KEY)).get(KEY), "the entry was not stored");
        assertThat(found).extracting(Entry::epoch, Entry::version, Entry::alarm)
            .containsExactly(entry.epoch(), entry.version(), entry.alarm());
        assertThat(Arrays.equals(found.content(), entry.content())).as("the content is unchanged").isTrue();
    }

    @Test
    void entryIsCreatedReplacedAndDeleted() {
        assertThat(read(Set.of(KEY))).isEmpty();
        assertRoundTrip(new Entry((1L << 60) + 1, 0, null, null));
        assertRoundTrip(new Entry(2, 3, new byte[] { 0, -1, 127, 0 }, NOW));
        assertRoundTrip(new Entry(2, 4, new byte[0], Instant.EPOCH));
        assertRoundTrip(new Entry(2, 5, null, Instant.parse("9999-12-31T23:59:59Z")));
        write(Set.of(KEY), null);
        assertThat(read(Set.of(KEY))).isEmpty();
        assertThat(store().findDue(Instant.parse("9999-12-31T23:59:59Z"), null, 10)).isEmpty();
    }

    @Test
    void oneUpdateMayCreateChangeKeepAndDeleteEntries() {
        write(Set.of(key("changed"), key("kept"), key("deleted")), new Entry(1, 1, null, null));
        Set<ChildKey> keys = Set.of(key("created"), key("changed"), key("kept"), key("deleted"), key("absent"));
        store().update(keys, (key, entry) -> key.equals(key("deleted")) ? null
                : (key.equals(key("kept")) || key.equals(key("absent"))) ? entry : new Entry(2, 1, null, null));
        assertThat(read(keys)).containsOnlyKeys(key("created"), key("changed"), key("kept"))
            .allSatisfy((key, entry) -> assertThat(entry.epoch()).isEqualTo(key.equals(key("kept")) ? 1 : 2));
    }

    @Test
    void oneUpdateMayHaveAThousandEntries() {
        Set<ChildKey> keys = keys("", 1000);
        write(keys, new Entry(1, 1, new byte[] { 1 }, null));
        assertThat(read(keys)).containsOnlyKeys(keys);
    }

    @Test
    void idsDifferingInCaseOrTrailingSpaceAreDistinct() {
        String longest = "ä".repeat(ChildKey.MAX_LENGTH - key("a").value().length() + 1);
        List<ChildKey> keys = Stream.of("a", "A", "a ", "ä", longest).map(EntityStoreContract::key).toList();
        keys.forEach((key) -> write(Set.of(key), new Entry(keys.indexOf(key), 1, null, NOW)));
        assertThat(read(Set.copyOf(keys))).hasSameSizeAs(keys)
            .allSatisfy((key, entry) -> assertThat(entry.epoch()).isEqualTo(keys.indexOf(key)));
        assertThat(allDue(1)).containsExactlyInAnyOrderElementsOf(keys);
        write(Set.of(key("a")), null);
        assertThat(read(Set.copyOf(keys))).hasSize(keys.size() - 1);
    }

    /** The largest size is that of a state and its idempotency keys, by default. */
    @Test
    void largeContentIsStoredWhole() {
        for (int size : List.of(65_536, 70_000, 3 << 19)) {
            byte[] content = new byte[size];
            new Random(size).nextBytes(content);
            assertRoundTrip(new Entry(1, size, content, null));
        }
    }

    @Test
    void dueAlarmsAreFoundPageByPage() {
        Set<ChildKey> due = new HashSet<>(keys("due-", 24));
        store().update(due, (key, _) -> new Entry(1, 1, null, NOW.minusSeconds(Math.floorMod(key.hashCode(), 7))));
        write(Set.of(key("exactly-now")), new Entry(1, 1, null, NOW));
        write(Set.of(key("later")), new Entry(1, 1, null, NOW.plusMillis(1)));
        write(Set.of(key("due-0"), key("never")), new Entry(1, 2, null, null));
        due.add(key("exactly-now"));
        due.remove(key("due-0"));
        assertThat(allDue(100)).containsExactlyInAnyOrderElementsOf(due).isEqualTo(allDue(5)).isEqualTo(allDue(12));
    }

    /** The entities of a page usually clear their alarms before the next query. */
    @Test
    void pagingContinuesAfterAnEntryThatWasDeleted() {
        write(keys("", 6), new Entry(1, 1, null, NOW));
        List<ChildKey> all = allDue(10);
        write(Set.copyOf(all.subList(1, 3)), null);
        assertThat(store().findDue(NOW, all.get(2), 10)).isEqualTo(all.subList(3, 6));
    }

    private List<ChildKey> allDue(int limit) {
        List<ChildKey> all = new ArrayList<>();
        List<ChildKey> page;
        do {
            page = store().findDue(NOW, all.isEmpty() ? null : all.getLast(), limit);
            assertThat(page).hasSizeLessThanOrEqualTo(limit).noneMatch(all::contains);
            all.addAll(page);
        }
        while (page.size() == limit);
        return all;
    }

    @Test
    void concurrentCreationsOfTheSameEntriesAreNotLost() {
        EntityStore one = store();
        EntityStore other = store();
        for (int round = 0; round < rounds(); round++) {
            Set<ChildKey> keys = keys(round + "-", (round % 2 == 0) ? 1 : 10);
            Race.run(() -> increment(one, keys), () -> increment(other, keys));
            assertThat(read(keys).values()).hasSameSizeAs(keys).extracting(Entry::version).containsOnly(2L);
        }
    }

    @Test
    void concurrentChangesOfTheSameEntriesAreNotLost() {
        EntityStore one = store();
        EntityStore other = store();
        Set<ChildKey> keys = keys("", 5);
        write(keys, new Entry(1, 0, null, null));
        for (int round = 0; round < rounds(); round++) {
            Race.run(() -> increment(one, keys), () -> increment(other, keys));
        }
        assertThat(read(keys).values()).extracting(Entry::version).containsOnly(2L * rounds());
    }

    private static void increment(EntityStore store, Set<ChildKey> keys) {
        store.update(keys, (_, entry) -> new Entry(1, (entry != null) ? entry.version() + 1 : 1, null, null));
    }

}
