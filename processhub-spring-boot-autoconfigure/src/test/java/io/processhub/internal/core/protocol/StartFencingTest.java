package io.processhub.internal.core.protocol;

import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
@Tag("supervision")
class StartFencingTest {

    private static final ChildSpec SPEC = ChildSpec.of("k", "worker", null);

    private static final ChildRecord STOPPED = new ChildRecord(SPEC, 20_000, 3, List.of(), 2, 99);

    @Test
    void anEarlierStartIsNotRestoredOverTheStopOfALaterOne() {
        ChildRecord olderStop = new ChildRecord(SPEC, 5000, 3, List.of(), 7, 98);
        for (ChildRecord copy : List.of(start(1, 10_000), new ChildRecord(SPEC, 10_000, 2, List.of(), 1, 0))) {
            RegistryCommand.Restore restore = new RegistryCommand.Restore(copy, 40_000);
            assertThat(StartFencing.merge(STOPPED, null, restore.apply(null))).isNull();
            assertThat(StartFencing.merge(STOPPED, olderStop, restore.apply(olderStop))).isNull();
        }
    }

    @Test
    void aLaterStartFollowsAStop() {
        ChildRecord later = start(3, 30_000);
        ChildRecord restored = new RegistryCommand.Restore(later, 40_000).apply(null);
        assertThat(StartFencing.merge(STOPPED, STOPPED, later)).isEqualTo(later);
        assertThat(StartFencing.merge(STOPPED, null, later)).isEqualTo(later);
        assertThat(StartFencing.merge(STOPPED, null, restored)).isEqualTo(restored);
    }

    @Test
    void aLostStartWithoutAClaimIsStoredAgainByTheComparison() {
        ChildRecord lost = new ChildRecord(SPEC, 30_000, 2, List.of(), 3, 0);
        assertThat(StartFencing.lacks(STOPPED, lost)).isTrue();
        assertThat(StartFencing.merge(STOPPED, lost, lost)).isEqualTo(lost);
    }

    @Test
    void aStartWithoutAClaimIsRestoredOverAKnownStopOnlyIfItIsLater() {
        ChildRecord later = new RegistryCommand.Restore(new ChildRecord(SPEC, 30_000, 2, List.of(), 3, 0), 40_000)
            .apply(STOPPED);
        assertThat(StartFencing.merge(STOPPED, STOPPED, later)).isEqualTo(later).isNotEqualTo(STOPPED);
        assertThat(
                new RegistryCommand.Restore(new ChildRecord(SPEC, 10_000, 2, List.of(), 1, 0), 40_000).apply(STOPPED))
            .isEqualTo(STOPPED);
    }

    private static ChildRecord start(long startId, long epoch) {
        return new RegistryCommand.Create(SPEC, startId, new MemberId("m"), Role.ACTIVE, epoch, false).apply(null);
    }

}
