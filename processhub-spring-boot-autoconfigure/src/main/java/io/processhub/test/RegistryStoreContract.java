package io.processhub.test;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The tests that every {@link RegistryStore} must pass. Extend this class, and give each
 * test empty storage, for example in a {@code @BeforeEach} method. The tests require
 * JUnit Jupiter and AssertJ. They cannot check that written data survives a crash of the
 * storage.
 */
public abstract class RegistryStoreContract {

    /** Create the tests. */
    protected RegistryStoreContract() {
    }

    /**
     * Return a store on the storage of the current test. Each call stands for another
     * member, so return a new instance if members have their own.
     * @return the store
     */
    protected abstract RegistryStore store();

    /**
     * Return how often the tests of concurrent writes are repeated.
     * @return the number of rounds; 8 by default
     */
    protected int rounds() {
        return 8;
    }

    private static ChildRecord row(String key, long epoch, long version, long startId, long removedAt) {
        Claim claim = new Claim(new MemberId("a#1"), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        return new ChildRecord(ChildSpec.of(key, "worker", new Json("{\"n\":1}")), epoch, version, List.of(claim),
                startId, removedAt);
    }

    private void write(ChildRecord... rows) {
        store().save(7, List.of(rows), List.of());
    }

    /** Load a bucket, without the parts that the hub ignores. */
    private List<ChildRecord> load() {
        return store().load(7)
            .stream()
            .map((row) -> new ChildRecord(row.spec(), row.epoch(), row.isRemoved() ? row.version() : 0, List.of(),
                    row.startId(), row.removedAt(), row.revision()))
            .toList();
    }

    @Test
    void recordIsLoadedFromItsBucketWithItsFullSpec() {
        ChildSpec spec = ChildSpec.of("EUR/USD ☂ 𝄞", "price-feed", new Json("{\"rate\": 0.1000000000000000000001}"))
            .tag("fx")
            .tag("spot")
            .metadata("tenant", "acme's \"best\"")
            .restart(RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TRANSIENT))
            .shutdown(Duration.ofMillis(1500))
            .requireLabel("zone", "eu");
        ChildSpec bound = ChildSpec.of("plain", "worker", null).boundTo(List.of("a", "b"));
        write(new ChildRecord(spec, (1L << 60) + 1, 3, row("x", 1, 1, 1, 0).claims(), Long.MIN_VALUE + 5, 0, 4),
                new ChildRecord(bound, 9, 1, List.of(), 8, 0));
        assertThat(load()).containsExactlyInAnyOrder(
                new ChildRecord(spec, (1L << 60) + 1, 0, List.of(), Long.MIN_VALUE + 5, 0, 4),
                new ChildRecord(bound, 9, 0, List.of(), 8, 0));
        assertThat(store().load(8)).isEmpty();
    }

    @Test
    void idsDifferingInCaseOrTrailingSpaceAreDistinct() {
        write(row("a", 1, 1, 1, 0), row("A", 1, 1, 1, 0), row("a ", 1, 1, 1, 0), row("ä", 1, 1, 1, 0));
        assertThat(load()).extracting((row) -> row.key().value()).containsExactlyInAnyOrder("a", "A", "a ", "ä");
    }

    @Test
    void stoppedChildSurvivesRoundTrip() {
        write(row("a", 5, 3, 1, 1234));
        assertThat(load()).singleElement()
            .isEqualTo(new ChildRecord(row("a", 5, 3, 1, 1234).spec(), 5, 3, List.of(), 1, 1234));
    }

    @Test
    void newerRecordsReplaceOlderOnesInBatch() {
        write(IntStream.range(0, 1000).mapToObj((i) -> row("a" + i, 5, 1, 1, 0)).toArray(ChildRecord[]::new));
        write(IntStream.range(500, 1500).mapToObj((i) -> row("a" + i, 5, 2, 1, 99)).toArray(ChildRecord[]::new));
        assertThat(load()).hasSize(1500).filteredOn(ChildRecord::isRemoved).hasSize(1000);
    }

    @Test
    void olderRecordIsRejectedAndItsBatchRolledBack() {
        write(row("b", 6, 1, 2, 0));
        assertThatExceptionOfType(NotStoredException.class)
            .isThrownBy(() -> store().save(7, List.of(row("a", 1, 1, 1, 0), row("b", 5, 9, 1, 0)), List.of()));
        assertThat(load()).extracting(ChildRecord::startId).containsExactly(2L);
    }

    @Test
    void stopReplacesStartOfSameEpochButNotViceVersa() {
        write(row("a", 5, 3, 1, 0));
        write(row("a", 5, 0, 1, 77));
        assertThat(load()).allMatch(ChildRecord::isRemoved);
        assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> write(row("a", 5, -1, 1, 0)));
        assertThat(load()).allMatch(ChildRecord::isRemoved);
    }

    @Test
    void theSameRecordMayBeWrittenAgain() {
        write(row("a", 5, 1, 1, 0));
        write(row("a", 5, 1, 1, 0));
        assertThat(load()).hasSize(1);
    }

    @Test
    void largeArgumentsAndMetadataAreStoredWhole() {
        String large = "ä".repeat(70_000);
        ChildSpec spec = ChildSpec.of("a", "worker", new Json("\"" + large + "\"")).metadata("note", large);
        write(new ChildRecord(spec, 1, 1, List.of(), 1, 0));
        assertThat(load()).singleElement().matches((row) -> row.spec().equals(spec), "has the whole spec");
    }

    @Test
    void aNewerEpochReplacesEveryFieldOfAStoppedRecordWithAHigherVersion() {
        write(row("a", 5, 9, 1, 77));
        write(row("a", 6, 1, 2, 88));
        assertThat(load()).containsExactly(new ChildRecord(row("a", 6, 1, 2, 88).spec(), 6, 1, List.of(), 2, 88));
    }

    @Test
    void deleteRemovesRecordUnlessNewerOneReplacedIt() {
        write(row("a", 5, 3, 1, 99), row("b", 6, 1, 2, 0), row("c", 5, 3, 1, 99));
        store().save(7, List.of(), List.of(row("a", 5, 3, 1, 99), row("b", 5, 3, 1, 99)));
        assertThat(load()).extracting(ChildRecord::key).containsExactlyInAnyOrder(ChildKey.of("b"), ChildKey.of("c"));
    }

    @Test
    void stoppedReturnsOnlyTheRequestedTombstonesOfAnyBucket() {
        write(row("a", 5, 3, 1, 99), row("b", 5, 3, 1, 0), row("c", 5, 3, 1, 99));
        store().save(8, List.of(row("d", 5, 3, 1, 99)), List.of());
        assertThat(store().stopped(Stream.of("a", "b", "d", "e").map(ChildKey::of).toList()))
            .containsExactlyInAnyOrder(ChildKey.of("a"), ChildKey.of("d"));
        write(row("a", 6, 1, 2, 0));
        assertThat(store().stopped(List.of(ChildKey.of("a")))).isEmpty();
    }

    @Test
    void theNewerEpochWinsWhenTwoFirstWritesRace() {
        RegistryStore one = store();
        RegistryStore other = store();
        for (int round = 0; round < rounds(); round++) {
            List<String> keys = IntStream.range(round * 10, round * 10 + 10).mapToObj(String::valueOf).toList();
            Race.run(() -> {
                try {
                    one.save(7, keys.stream().map((key) -> row(key, 5, 9, 1, 0)).toList(), List.of());
                }
                catch (NotStoredException ex) {
                    assertThat(load()).as("only a newer record may cause a rejection: %s", ex.getMessage())
                        .anyMatch((row) -> keys.contains(row.key().value()));
                }
            }, () -> other.save(7, keys.reversed().stream().map((key) -> row(key, 6, 1, 2, 0)).toList(), List.of()));
        }
        assertThat(load()).extracting(ChildRecord::epoch).hasSize(rounds() * 10).containsOnly(6L);
    }

}
