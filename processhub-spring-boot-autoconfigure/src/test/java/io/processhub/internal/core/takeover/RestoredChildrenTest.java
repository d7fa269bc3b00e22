package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.RecoverySettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests durable children that are restored after a full cluster restart, and writes that
 * the store rejects.
 */
@Tag("supervision")
@Tag("database")
class RestoredChildrenTest {

    private static final Duration SETTLE = RecoverySettings.DEFAULT.settle();

    private static final long EPOCH = 5000;

    private final CoordinatorHarness one = CoordinatorHarness.alone();

    private static ChildRecord recovered(int number, long removedAt) {
        return DurableRecords.recovered(spec(number), EPOCH, 3, 7, removedAt, 0);
    }

    private void find(ChildRecord... rows) {
        for (ChildRecord row : rows) {
            this.one.inMap(row);
        }
        this.one.receive(new CoordinatorInput.Scanned(List.of(rows), List.of(), List.of()));
    }

    private static ChildRecord[] children(int count) {
        return IntStream.range(0, count).mapToObj((i) -> recovered(i, 0)).toArray(ChildRecord[]::new);
    }

    @Test
    void childrenWaitUntilTheClusterHasSettledThenStartAtALimitedRate() {
        find(children(120));
        this.one.tickAfter(SETTLE.minusMillis(1));
        assertThat(this.one.take(Effect.CallMap.class)).isEmpty();
        assertThat(this.one.view().get(spec(0).key())).isNotNull().matches(ChildRecord::isPending);
        List<Integer> taken = new ArrayList<>();
        for (long millis = 1; taken.stream().mapToInt(Integer::intValue).sum() < 120; millis = 100) {
            this.one.tickAfter(Duration.ofMillis(millis));
            taken.add(this.one.completeMapCalls().stream().mapToInt((call) -> call.commands().size()).sum());
        }
        assertThat(taken).containsExactly(50, 50, 20);
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(120);
    }

    @Test
    void restoredChildrenRunUnderEpochsAboveAllEarlierOnes() {
        find(recovered(0, 0));
        this.one.tickAfter(SETTLE);
        this.one.completeMapCalls();
        long epoch = this.one.claimInMap(spec(0)).epoch();
        assertThat(epoch).isGreaterThanOrEqualTo((EPOCH / 1024 + 1) * 1024);
        assertThat(DurableRecords.mustPersist(recovered(0, 0), this.one.inMap(spec(0))))
            .as("the new epoch is persisted")
            .isTrue();
    }

    @Test
    void aStoppedChildStaysStopped() {
        find(recovered(0, this.one.now().toEpochMilli()));
        this.one.tickAfter(SETTLE.multipliedBy(10));
        assertThat(this.one.take(Effect.CallMap.class)).isEmpty();
        assertThat(this.one.take(Effect.StartChild.class)).isEmpty();
    }

    @Test
    void liveRecordTakesPrecedenceOverARestoredOne() {
        CoordinatorHarness knowing = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        ChildRecord known = knowing.inMap(spec(0));
        ChildRecord lost = DurableRecords.recovered(known.spec(), known.epoch(), known.version(), known.startId(), 0,
                0);
        assertThat(known.isNewerThan(lost)).isTrue();
        knowing.receive(new CoordinatorInput.Scanned(List.of(lost), List.of(), List.of()));
        knowing.tickAfter(SETTLE);
        assertThat(knowing.endStopped()).isEmpty();
        assertThat(knowing.take(Effect.StartChild.class)).isEmpty();
    }

    @Test
    void startRejectedByTheStoreFailsOnlyThatChild() {
        this.one.receive(new CoordinatorInput.Start(9, List.of(spec(0), spec(1)), List.of(), false,
                Duration.ofSeconds(10), false, false, false));
        this.one.deliverOwn();
        refuse(spec(0));
        this.one.deliverOwn();
        StartResult result = this.one.take(Effect.CompleteStart.class).getFirst().result();
        assertThat(result.started()).containsOnlyKeys(spec(1).key());
        assertThat(result.errors()).extracting(ChildError::message)
            .containsExactly("child 'child-0': the disk is full; nothing was changed, try again later");
        assertThat(this.one.take(Effect.StartChild.class)).extracting((start) -> start.spec().key())
            .containsExactly(spec(1).key());
    }

    @Test
    void stopRejectedByTheStoreLeavesTheChildRunning() {
        CoordinatorHarness running = CoordinatorHarness.running(this.one, 1);
        running.receive(
                new CoordinatorInput.Stop(9, List.of(spec(0).key()), Duration.ofSeconds(10), Ending.BY_APPLICATION));
        refuse(spec(0));
        StopResult result = running.take(Effect.CompleteStop.class).getFirst().result();
        assertThat(result.errors()).containsExactly(new ChildError.NotStored(spec(0).key(), "the disk is full"));
        running.tickAfter(Duration.ofMinutes(1));
        assertThat(running.endStopped()).isEmpty();
        assertThat(running.localChildren()).isEqualTo(1);
    }

    @Test
    void takeoverRejectedByTheStoreIsRetried() {
        find(recovered(0, 0));
        this.one.tickAfter(SETTLE);
        refuse(spec(0));
        assertThat(this.one.take(Effect.StartChild.class)).isEmpty();
        this.one.tickAfter(HubSettings.RETRY_DELAY);
        this.one.completeMapCalls();
        assertThat(this.one.take(Effect.StartChild.class)).singleElement()
            .satisfies((start) -> assertThat(start.claim().member()).isEqualTo(A.id()));
    }

    /**
     * Respond to the pending map call as if the store had rejected the command for this
     * child only.
     */
    private void refuse(ChildSpec refused) {
        Effect.CallMap call = this.one.take(Effect.CallMap.class).getFirst();
        List<@Nullable ChildRecord> rows = new ArrayList<>();
        for (RegistryCommand command : call.commands()) {
            rows.add(command.key().equals(refused.key()) ? null : command.apply(null));
        }
        this.one.receive(new CoordinatorInput.MapRejected(call.call(), rows,
                Map.<ChildKey, String>of(refused.key(), "the disk is full")));
    }

}
