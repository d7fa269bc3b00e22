package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcEntityStore;
import io.processhub.internal.storage.jdbc.TestEntityStores;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.support.time.Time;
import io.processhub.support.H2Databases;
import io.processhub.support.LocalTexts;
import io.processhub.support.ReadOnlyStateStore;
import io.processhub.support.TestApplications;
import io.processhub.support.TestStateSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("entities")
class RetentionSweepTest {

    private final List<ChildKey> stored = IntStream.range(1000, 3200)
        .mapToObj((i) -> EntityKeys.of("cart", "c" + i))
        .toList();

    private final Set<ChildKey> examined = ConcurrentHashMap.newKeySet();

    private RetentionSweep start(Duration latency, SharedTexts texts) {
        StateSettings settings = TestStateSettings.of(new Store(this.stored, latency), null, 1, null);
        return new RetentionSweep("cart", Duration.ofDays(1), new EntityMaintenance(settings, null), null, (key) -> {
            this.examined.add(key);
            return false;
        }, null, texts);
    }

    @Test
    void onePollReadsSeveralPagesOfAFastStore() {
        await().until(() -> {
            start(Duration.ZERO, LocalTexts.create()).poll();
            return this.examined.containsAll(this.stored);
        });
    }

    @Test
    void storedPositionLetsALoneMemberFinishDespiteFrequentRestarts() {
        DataSource database = H2Databases.inMemory();
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(database);
        JdbcEntityStore table = TestEntityStores.of(database, tables, "hub", TestApplications.LONG);

        for (int restart = 0; restart < 4; restart++) {
            RetentionSweep sweep = start(Duration.ofMillis(100), new StoredTexts(table));
            sweep.poll();
            sweep.poll();
        }

        assertThat(this.examined).hasSameSizeAs(this.stored);
        assertThat(table.scanEmpty("", 1)).as("rows after the pass").isEmpty();
    }

    @Test
    void restartedMemberContinuesThePassAndThenExaminesWhatItSkipped() {
        SharedTexts texts = LocalTexts.create();
        RetentionSweep first = start(Duration.ofMillis(100), texts);
        IntStream.range(0, 3).forEach((_) -> first.poll());
        assertThat(this.examined).hasSize(1500);

        this.examined.clear();
        RetentionSweep second = start(Duration.ofMillis(100), texts);
        IntStream.range(0, 3).forEach((_) -> second.poll());
        assertThat(this.examined).contains(this.stored.getLast());

        IntStream.range(0, 3).forEach((_) -> second.poll());
        assertThat(this.examined).hasSameSizeAs(this.stored);
    }

    private static final class Store extends ReadOnlyStateStore implements EntityCatalog {

        private final List<ChildKey> keys;

        private final Duration latency;

        Store(List<ChildKey> keys, Duration latency) {
            this.keys = keys;
            this.latency = latency;
        }

        @Override
        public EntityCatalog catalog() {
            return this;
        }

        @Override
        public List<Listed> list(Range range) {
            Time.advance(this.latency);
            return this.keys.stream()
                .filter((key) -> key.value().compareTo(range.after()) > 0)
                .limit(range.limit())
                .map(this::find)
                .toList();
        }

        @Override
        public Listed find(ChildKey key) {
            return new Listed(key, null, null, 1, null);
        }

        @Override
        public List<Listed> listForExpiry(Range range, long writtenBefore) {
            return list(range);
        }

        @Override
        public Set<String> findTypes(Predicate<String> filter) {
            return Set.of();
        }

    }

}
