package io.processhub.internal.hub;

import java.util.stream.IntStream;

import io.processhub.HubEntity;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.range.EntityDirectory;
import io.processhub.internal.time.Time;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Lists the children on a member whose hub has stopped. */
@Tag("extended")
class StoppedHubListClusterTest {

    @Test
    void listDoesNotWaitForOtherMembers() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).start(2)) {
            ProcessHubTemplate hub = cluster.hub();
            IntStream.range(0, 10).forEach((i) -> hub.entity(DoorApi.class, "door-" + i).knock());
            hub.stopHub().join();

            await().untilAsserted(() -> {
                long begin = Time.nanos();
                assertThat(hub.children()).isEmpty();
                assertThat(Time.since(begin)).isLessThan(EntityDirectory.LOOKUP_TIMEOUT);
            });
        }
    }

    interface DoorApi {

        void knock();

    }

    @HubEntity(value = "door", durable = false)
    static class Door implements DoorApi {

        @Override
        public void knock() {
        }

    }

    @PlainApplication
    @Import(Door.class)
    static class Application {

    }

}
