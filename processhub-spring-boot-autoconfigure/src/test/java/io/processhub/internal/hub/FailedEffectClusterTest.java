package io.processhub.internal.hub;

import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.support.TestHubs;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;

/** An effect that throws must not leave children waiting for an outcome. */
class FailedEffectClusterTest {

    @Test
    void aChildWhoseThreadCannotBeCreatedIsRestartedAndTheRestOfItsBatchStarts() throws Exception {
        try (TestHubs hubs = new TestHubs()) {
            TestHubs.TestMember member = hubs.join();
            member.workers.failNextThread();
            member.template
                .startAll(IntStream.range(0, 5).mapToObj((i) -> ChildSpec.of("c" + i, "idle", null)).toList());
            await().until(() -> member.workers.running().size() == 5);
        }
    }

}
