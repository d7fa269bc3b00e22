package io.processhub.internal.member.hub;

import io.processhub.support.TestHubs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;

/** An effect that throws must not leave children waiting for an outcome. */
@Tag("supervision")
class FailedEffectClusterTest {

    @Test
    void aChildWhoseThreadCannotBeCreatedIsRestartedAndTheRestOfItsBatchStarts() throws Exception {
        try (TestHubs hubs = new TestHubs()) {
            TestHubs.TestMember member = hubs.join();
            member.workers.failNextThread();
            member.template.startAll(TestHubs.specs("c", "idle", 5));
            await().until(() -> member.workers.running().size() == 5);
        }
    }

}
