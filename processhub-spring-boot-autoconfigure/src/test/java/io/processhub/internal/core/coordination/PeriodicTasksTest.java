package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.synchronization.PubSub;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the periodic tasks of an idle member. */
@Tag("cluster")
class PeriodicTasksTest {

    private static final Duration SYNC_INTERVAL = new PubSub().syncInterval();

    private final CoordinatorHarness one = CoordinatorHarness.withB();

    /** Skip the second synchronization that follows a join. */
    @BeforeEach
    void letThemSettle() {
        this.one.tickAfter(HubSettings.RETRY_DELAY);
        this.one.takeAll();
    }

    @Test
    void resendsHelloPeriodically() {
        for (int i = 0; i < 3; i++) {
            this.one.tickAfter(HubSettings.HELLO_INTERVAL);
            assertThat(this.one.sent(B, Message.Hello.class)).hasSize(1)
                .allSatisfy((hello) -> assertThat(hello.reply()).isFalse());
            this.one.takeAll();
        }
    }

    @Test
    void comparesItsViewWithOtherMembersAndTheMapPeriodically() {
        for (int i = 0; i < 3; i++) {
            this.one.tickAfter(SYNC_INTERVAL);
            assertThat(this.one.sent(B, Message.Digest.class)).hasSize(1);
            assertThat(this.one.take(Effect.ScanMap.class)).hasSize(1);
            this.one.takeAll();
        }
    }

    @Test
    void repeatsAFailedFirstLoadWithGrowingDelays() {
        CoordinatorInput failed = new CoordinatorInput.ScanFailed(new Effect.ScanMap(this.one.now(), Set.of()));
        for (int seconds : List.of(1, 2)) {
            this.one.receive(new CoordinatorInput.Scanned(List.of(), List.of(), List.of(), false), failed, failed);
            this.one.tickAfter(Duration.ofSeconds(seconds).minusMillis(1));
            assertThat(this.one.take(Effect.ScanMap.class)).isEmpty();
            this.one.tickAfter(Duration.ofMillis(1));
            assertThat(this.one.take(Effect.ScanMap.class)).hasSize(1);
        }

        this.one.receive(new CoordinatorInput.Scanned(List.of(), List.of(), List.of()), failed);
        this.one.tickAfter(Duration.ofSeconds(4));
        assertThat(this.one.take(Effect.ScanMap.class)).isEmpty();
    }

    @Test
    void purgesTombstonesOnlyAfterTheRetentionPeriod() {
        long stopped = this.one.now().toEpochMilli();
        this.one.receive(new Message.Records(List.of(new ChildRecord(spec(0), 10, 2, List.of(), 7, stopped))));
        this.one.tickAfter(HubSettings.TOMBSTONE_RETENTION.minus(SYNC_INTERVAL));
        assertThat(this.one.view().get(spec(0).key())).isNotNull();
        this.one.tickAfter(SYNC_INTERVAL.multipliedBy(2));
        assertThat(this.one.view().get(spec(0).key())).isNull();
    }

}
