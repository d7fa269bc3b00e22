package io.processhub.internal.execution.handover;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.RestartPolicy;
import io.processhub.StartOptions;
import io.processhub.internal.core.distribution.Guided;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.internal.execution.child.LeaseDeadline;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.state.TestStates;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import io.processhub.support.TestStateSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests checkpoints that are taken after the member's lease has expired. */
@Tag("state")
@Tag("quorum")
@Tag("extended")
class LateCheckpointClusterTest {

    private static final ChildKey KEY = ChildKey.of("a");

    private final Checkpoints checkpoints = new Checkpoints(TestStateSettings.of(new MemoryStateStore(),
            new JsonStateSerializer(ValueJson.PLAIN), StateSettings.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT));

    private final MonotonicClock clock = new MonotonicClock();

    private final LeaseDeadline lease = new LeaseDeadline(this.clock, true, Duration.ofMillis(1), Duration.ofMillis(3));

    private HandoverBinding begin(long epoch, Counting bean) throws InterruptedException {
        this.lease.renew(this.clock.instant().plusSeconds(60));
        return TestStates.restore(TestChildTypes.instanceOf(bean), new StateClaim(KEY, 1, epoch), this.checkpoints,
                this.lease);
    }

    /** Checkpoint 1 while the lease is valid and 2 after it has expired, then end. */
    private HandoverBinding countToTwo() throws InterruptedException {
        HandoverBinding state = begin(1, new Counting());
        state.checkpoint(1);
        await().until(() -> this.checkpoints.counts().written() == 1);
        this.lease.renew(this.clock.instant());
        state.checkpoint(2);
        state.state().end(() -> false);
        return state;
    }

    @ParameterizedTest
    @CsvSource({ "1, 2", "2, 1" })
    void lateCheckpointIsSeenUnderTheSameEpochButNotByATakeover(long epoch, int count) throws Exception {
        countToTwo();
        Counting next = new Counting();
        begin(epoch, next);
        assertThat(next.count).hasValue(count);
    }

    @Test
    void checkpointAfterIncarnationEndedIsIgnored() throws Exception {
        HandoverBinding ended = countToTwo();
        Counting next = new Counting();
        HandoverBinding running = begin(1, next);
        ended.checkpoint(7);
        running.state().end(() -> false);
        Counting last = new Counting();
        begin(1, last);
        assertThat(last.count).hasValue(2);
    }

    @Test
    void childResumesFromFinalCheckpointAfterQuorumIsRegained() throws Exception {
        BlockingQueue<Integer> begun = new LinkedBlockingQueue<>();
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new Guided(false), new Singularity(),
                new StaticQuorum(2, false), new PubSub(), new ColdSwap())
            .withShortLease()) {
            TestMember member = hubs.join("late", (_) -> new CheckpointOnStop(begun));
            TestMember other = hubs.join();
            hubs.awaitVotes();
            member.template
                .startAll(List.of(ChildSpec.of("a", "late", null)),
                        StartOptions.defaults().mapping("a", List.of(member.hub.localMember().name())))
                .get(30, TimeUnit.SECONDS)
                .orThrow();
            assertThat(begun.poll(30, TimeUnit.SECONDS)).isZero();
            hubs.kill(other);
            await().until(() -> !member.hub.quorum().held());
            hubs.join();
            assertThat(begun.poll(60, TimeUnit.SECONDS)).isEqualTo(1);
        }
    }

    /** Counts how often it was stopped. */
    private static final class CheckpointOnStop implements ChildProcess<@Nullable Object>, Handover<Integer> {

        private final BlockingQueue<Integer> begun;

        private int ends;

        CheckpointOnStop(BlockingQueue<Integer> begun) {
            this.begun = begun;
        }

        @Override
        public void run(ChildContext<@Nullable Object> child) throws InterruptedException {
            this.begun.add(this.ends);
            try {
                Thread.sleep(Long.MAX_VALUE);
            }
            finally {
                child.checkpoint(++this.ends);
            }
        }

        @Override
        public Integer exportState() {
            return this.ends;
        }

        @Override
        public void importState(Integer state) {
            this.ends = state;
        }

    }

    private static final class Counting implements ChildProcess<Void>, Handover<Integer> {

        private final AtomicInteger count = new AtomicInteger();

        @Override
        public void run(ChildContext<Void> child) {
            // The test acts on the child's behalf.
        }

        @Override
        public Integer exportState() {
            return this.count.get();
        }

        @Override
        public void importState(Integer state) {
            this.count.set(state);
        }

    }

}
