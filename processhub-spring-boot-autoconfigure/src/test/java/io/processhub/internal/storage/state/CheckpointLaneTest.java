package io.processhub.internal.storage.state;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.runtime.StoredState;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.TestStateSettings;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how the checkpoints of one child are written to the store. */
@Tag("state")
class CheckpointLaneTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private static final Duration SHORT = Duration.ofMillis(30);

    private static final StateClaim CLAIM = new StateClaim(ChildKey.of("a"), 7, 100);

    private final MemoryStateStore store = new MemoryStateStore();

    private final Checkpoints checkpoints = new Checkpoints(
            TestStateSettings.of(this.store, new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT));

    private final AtomicBoolean allowed = new AtomicBoolean(true);

    private final AtomicInteger refusals = new AtomicInteger();

    private final CheckpointWriter lane = begin(CLAIM);

    private CheckpointWriter begin(StateClaim claim) {
        long version = this.store.open(claim).toCompletableFuture().join().version();
        CheckpointWriter lane = this.checkpoints.lane(claim, this.store);
        lane.begin(version, this.allowed::get, this::refused);
        return lane;
    }

    private void refused(long by) {
        assertThat(by).isGreaterThan(CLAIM.epoch());
        this.refusals.incrementAndGet();
    }

    private static byte[] state(int number) {
        return String.valueOf(number).getBytes(StandardCharsets.UTF_8);
    }

    private String stored() {
        StoredState state = this.store.find(CLAIM.key());
        byte[] bytes = (state == null) ? null : state.bytes();
        return (bytes == null) ? "nothing" : new String(bytes, StandardCharsets.UTF_8);
    }

    @Test
    void onlyNewestCheckpointIsQueuedWhileWriteIsInFlight() throws Exception {
        this.store.hold();
        this.lane.put(state(0));
        await().until(() -> this.store.saves() == 1);
        for (int i = 1; i <= 1_000; i++) {
            this.lane.put(state(i));
        }
        this.store.release();
        assertThat(this.lane.flush(LONG)).isTrue();
        assertThat(this.store.saves()).isEqualTo(2);
        assertThat(stored()).isEqualTo("1000");
        assertThat(this.checkpoints.counts()).isEqualTo(new CheckpointCounts(1_001, 2, 0, 0, 0, 0));
    }

    @Test
    void failedWriteIsRetried() throws Exception {
        this.store.fail(true);
        this.lane.put(state(1));
        await().until(() -> this.store.saves() >= 2);
        this.store.fail(false);
        assertThat(this.lane.flush(LONG)).isTrue();
        assertThat(stored()).isEqualTo("1");
        assertThat(this.checkpoints.counts().failed()).isPositive();
    }

    @Test
    void unwrittenCheckpointPassesToNextIncarnationOfSameClaim() throws Exception {
        this.store.hold();
        this.lane.put(state(1));
        assertThat(this.lane.flush(SHORT)).isFalse();
        this.checkpoints.retain(this.lane);
        CheckpointWriter next = this.checkpoints.lane(CLAIM, this.store);
        assertThat(next.begin(0, () -> true, this::refused)).isEqualTo(state(1));
        next.put(state(2));
        this.store.release();
        assertThat(next.flush(LONG)).isTrue();
        assertThat(stored()).isEqualTo("2");
    }

    @Test
    void newerClaimDoesNotInheritUnwrittenCheckpoint() throws Exception {
        this.store.hold();
        this.lane.put(state(1));
        this.lane.flush(SHORT);
        this.checkpoints.retain(this.lane);
        StateClaim later = new StateClaim(CLAIM.key(), 7, 101);
        assertThat(this.checkpoints.lane(later, this.store).begin(0, () -> true, this::refused)).isNull();
    }

    @Test
    void inactiveChildWritesNothing() throws Exception {
        this.allowed.set(false);
        this.lane.put(state(1));
        this.lane.flush(LONG);
        assertThat(this.store.saves()).isZero();
    }

    @Test
    void newerClaimFencesOlderOneWhichIsNotifiedOnce() throws Exception {
        begin(new StateClaim(CLAIM.key(), 7, 101));
        this.lane.put(state(1));
        await().until(() -> this.refusals.get() == 1);
        this.lane.put(state(2));
        this.lane.flush(LONG);
        assertThat(this.refusals).hasValue(1);
        assertThat(this.checkpoints.counts().refused()).isEqualTo(1);
        assertThat(stored()).isEqualTo("nothing");
    }

    @Test
    void aVersionThatTheStoreIsAheadOfIsSkipped() throws Exception {
        this.store.save(CLAIM, 50, state(50)).toCompletableFuture().join();
        this.lane.put(state(1));
        assertThat(this.lane.flush(LONG)).isTrue();
        assertThat(stored()).isEqualTo("1");
        assertThat(this.refusals).hasValue(0);
    }

    @Test
    void putAndAwaitWaitsForWrite() throws Exception {
        assertThat(this.lane.putAndAwait(state(1), LONG)).isTrue();
        assertThat(stored()).isEqualTo("1");
        this.store.hold();
        assertThat(this.lane.putAndAwait(state(2), SHORT)).isFalse();
    }

    @Test
    void putAndAwaitRetriesFailedWrite() throws Exception {
        this.store.fail(true);
        FutureTask<Boolean> written = new FutureTask<>(() -> this.lane.putAndAwait(state(1), LONG));
        Thread.startVirtualThread(written);
        await().until(() -> this.store.saves() >= 2);
        this.store.fail(false);
        assertThat(written).succeedsWithin(LONG).isEqualTo(true);
        assertThat(stored()).isEqualTo("1");
    }

    @Test
    void checkpointIsWrittenAfterPendingAwaitedWrite() throws Exception {
        this.store.hold();
        assertThat(this.lane.putAndAwait(state(1), SHORT)).isFalse();
        this.lane.put(state(2));
        this.store.release();
        assertThat(this.lane.flush(LONG)).isTrue();
        assertThat(stored()).isEqualTo("2");
        assertThat(this.store.saves()).isEqualTo(2);
    }

    @Test
    void concurrentWritesAreLimited() {
        this.store.hold();
        for (int i = 0; i < 500; i++) {
            StateClaim claim = new StateClaim(ChildKey.of("k" + i), 7, 100);
            CheckpointWriter lane = this.checkpoints.lane(claim, this.store);
            lane.begin(0, () -> true, this::refused);
            lane.put(state(i));
        }
        await().until(() -> this.store.saves() == Checkpoints.MAX_CONCURRENT_WRITES);
        this.store.release();
        await().atMost(LONG).until(() -> this.checkpoints.counts().written() == 500);
    }

    @Test
    void awaitedWriteBypassesStalledWrites() throws Exception {
        List<CheckpointWriter> far = IntStream.range(0, 2 * Checkpoints.MAX_CONCURRENT_WRITES)
            .mapToObj((i) -> begin(new StateClaim(ChildKey.of("far" + i), 7, 100)))
            .toList();
        CheckpointWriter queued = begin(new StateClaim(ChildKey.of("queued"), 7, 100));
        this.store.hold();
        far.forEach((lane) -> lane.put(state(0)));
        await().until(() -> this.store.saves() == Checkpoints.MAX_CONCURRENT_WRITES);
        queued.put(state(1));
        await().during(SHORT).until(() -> this.store.saves() == Checkpoints.MAX_CONCURRENT_WRITES);
        this.store.stopHolding();
        assertThat(queued.flush(LONG)).isTrue();
        assertThat(this.lane.putAndAwait(state(2), LONG)).isTrue();
        assertThat(stored()).isEqualTo("2");
        assertThat(this.store.saves()).isEqualTo(Checkpoints.MAX_CONCURRENT_WRITES + 2);
        this.store.release();
        for (CheckpointWriter lane : far) {
            assertThat(lane.flush(LONG)).isTrue();
        }
        assertThat(this.store.saves()).isEqualTo(far.size() + 2);
    }

    @Test
    void nextIncarnationReceivesCheckpointWrittenAfterItReadStore() throws Exception {
        long read = this.store.open(CLAIM).toCompletableFuture().join().version();
        assertThat(this.lane.putAndAwait(state(1), LONG)).isTrue();
        assertThat(this.lane.begin(read, () -> true, this::refused)).isEqualTo(state(1));
        assertThat(this.lane.begin(read + 1, () -> true, this::refused)).isNull();
    }

    @Test
    void interruptDoesNotLoseFinalCheckpoint() throws Exception {
        this.store.hold();
        this.lane.put(state(1));
        await().until(() -> this.store.saves() == 1);
        AtomicBoolean done = new AtomicBoolean();
        Thread end = Thread.ofVirtual().start(() -> done.set(this.lane.flush(LONG) && Thread.interrupted()));
        await().until(() -> end.getState() == Thread.State.TIMED_WAITING);
        end.interrupt();
        await().until(() -> !end.isInterrupted());
        this.store.release();
        assertThat(end.join(LONG)).isTrue();
        assertThat(done).isTrue();
        assertThat(stored()).isEqualTo("1");
    }

    @Test
    void nextCheckpointIsWrittenAfterWriterDies() {
        AtomicInteger asked = new AtomicInteger();
        this.lane.begin(0, () -> {
            if (asked.getAndIncrement() == 0) {
                throw new IllegalStateException("as a test wants it");
            }
            return true;
        }, this::refused);
        this.lane.put(state(1));
        // The writer thread throws, either now or while this thread waits.
        ConditionFactory patient = await().dontCatchUncaughtExceptions();
        patient.until(() -> asked.get() == 1);
        patient.until(() -> {
            this.lane.put(state(2));
            return stored().equals("2");
        });
        assertThat(this.lane.flush(LONG)).isTrue();
    }

    @Test
    void writeThatEndsWithItsChildDoesNotBlameTheLease() {
        this.allowed.set(false);
        this.lane.putForConfirmation(state(1), false);
        assertThat(this.lane.awaitConfirmation(1, LONG, Duration.ZERO)).contains("stopped or replaced")
            .doesNotContain("lease");
    }

    @Test
    void writeThatWaitsForASilentMemberIsConfirmedWithinTheGrace() {
        this.store.hold();
        this.lane.putForConfirmation(state(1), false);
        Thread caller = Thread.currentThread();
        Thread.startVirtualThread(() -> {
            await().until(() -> caller.getState() != Thread.State.RUNNABLE);
            this.store.release();
        });
        assertThat(this.lane.awaitConfirmation(1, Duration.ZERO, LONG)).isNull();
    }

    @Test
    void writeThatTimesOutNamesOnlyTheTimeout() {
        this.store.hold();
        this.lane.putForConfirmation(state(1), false);
        assertThat(this.lane.awaitConfirmation(1, SHORT, Duration.ZERO))
            .isEqualTo("the store did not confirm it within 30 ms (processhub.save-timeout)");
        this.store.release();
    }

}
