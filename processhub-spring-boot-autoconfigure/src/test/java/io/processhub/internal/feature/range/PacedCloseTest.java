package io.processhub.internal.feature.range;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.support.background.BackgroundWork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("entities")
class PacedCloseTest {

    private static final Effect ORDERLY = new Effect.StopChild(ChildKey.of("range"), 1, 1, true);

    private final BackgroundWork background = new BackgroundWork(() -> false);

    private final Queue<String> executed = new ConcurrentLinkedQueue<>();

    @Test
    void largeRangeWaitsWhileOthersMakeProgressUnlessItIsAborted() {
        AtomicInteger ending = new AtomicInteger(1_000_000);
        for (int i = 0; i < 4; i++) {
            new PacedClose(this.background, ending::decrementAndGet).execute(ORDERLY, () -> {
            });
        }
        close("large", PacedClose.MIN_ENTITIES.get());
        close("small", PacedClose.MIN_ENTITIES.get() - 1);
        close("aborted", PacedClose.MIN_ENTITIES.get()).execute(new Effect.StopChild(ChildKey.of("range"), 1, 1, false),
                () -> this.executed.add("abort"));
        assertThat(this.executed).containsExactly("small", "aborted", "abort");
        ending.set(0);
        await().untilAsserted(() -> assertThat(this.executed).containsExactly("small", "aborted", "abort", "large"));
    }

    @Test
    void entitiesThatNeverEndDoNotBlockOtherRanges() {
        IntStream.range(0, 20).forEach((_) -> close("hanging", PacedClose.MIN_ENTITIES.get()));
        await().untilAsserted(() -> assertThat(this.executed).hasSize(20));
    }

    private PacedClose close(String name, int entities) {
        PacedClose range = new PacedClose(this.background, () -> entities);
        range.execute(ORDERLY, () -> this.executed.add(name));
        return range;
    }

}
