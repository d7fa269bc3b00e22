package io.processhub.internal.core.protocol;

import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
@Tag("database")
class StoredRowTest {

    private static ChildRecord row(long epoch, long version, long startId, long removedAt) {
        Claim claim = new Claim(A.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        return new ChildRecord(spec(0), epoch, version, List.of(claim), startId, removedAt);
    }

    @ParameterizedTest(name = "epoch {0}, start {1}, removed at {2}: {3}")
    @CsvSource({ "2048, 7, 0, false", "3071, 7, 0, false", "3072, 7, 0, true", "2047, 7, 0, true", "2048, 8, 0, true",
            "2048, 7, 99, true" })
    void startsStopsAndNewEpochBlocksArePersisted(long epoch, long startId, long removedAt, boolean differs) {
        assertThat(DurableRecords.mustPersist(row(2048, 1, 7, 0), row(epoch, 2, startId, removedAt)))
            .isEqualTo(differs);
    }

    @Test
    void newChildIsPersisted() {
        assertThat(DurableRecords.mustPersist(null, row(2048, 1, 7, 0))).isTrue();
    }

    /**
     * Epochs within one block are not persisted, so a restored record must skip the rest
     * of the block.
     */
    @ParameterizedTest
    @CsvSource({ "2048", "2049", "3071", "0", "4503599627370496" })
    void restoredRecordContinuesAboveEveryUnpersistedEpoch(long stored) {
        long granted = stored;
        while (!DurableRecords.mustPersist(row(stored, 1, 7, 0), row(granted + 1, 2, 7, 0))) {
            granted++;
        }
        ChildRecord recovered = DurableRecords.recovered(spec(0), stored, 1, 7, 0, 0);
        assertThat(DurableRecords.nextEpoch(recovered, 0)).isGreaterThan(granted);
        assertThat(DurableRecords.nextEpoch(recovered, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        assertThat(DurableRecords.nextEpoch(row(stored, 1, 7, 0), Long.MAX_VALUE)).isEqualTo(stored + 1);
    }

    /**
     * Otherwise the child would get an epoch that was granted before the cluster
     * restarted.
     */
    @Test
    void restoredRecordIsStillRecognizedAfterASpecChange() {
        ChildRecord recovered = DurableRecords.recovered(spec(0), 2048, 5, 7, 0, 0);
        assertThat(new RegistryCommand.ChangeSpec(spec(0).tag("changed"), 9).apply(recovered))
            .satisfies((row) -> assertThat(DurableRecords.isRecovered(row)).isTrue())
            .satisfies((row) -> assertThat(row.isNewerThan(recovered)).isTrue());
    }

    @Test
    void restoredRecordIsOlderThanAnyOfItsEpochUnlessTheChildWasStopped() {
        ChildRecord recovered = DurableRecords.recovered(spec(0), 2048, 5, 7, 0, 0);
        assertThat(recovered.claims()).isEmpty();
        assertThat(DurableRecords.isRecovered(recovered)).isTrue();
        assertThat(row(2048, 0, 7, 0).isNewerThan(recovered)).isTrue();
        ChildRecord stopped = DurableRecords.recovered(spec(0), 2048, 5, 7, 99, 0);
        assertThat(DurableRecords.isRecovered(stopped)).isFalse();
        assertThat(stopped.isNewerThan(row(2048, 4, 7, 0))).isTrue();
    }

}
