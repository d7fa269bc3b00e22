package io.processhub.internal.member.hub;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.processhub.HubEntity;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.request.EntityRequests;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Lists the children on a member whose hub has stopped. */
@Tag("entities")
@Tag("extended")
class StoppedHubListClusterTest {

    @Test
    void listDoesNotWaitForOtherMembers() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).start(2)) {
            ProcessHubTemplate hub = cluster.hub();
            IntStream.range(0, 10).forEach((i) -> hub.entity(DoorApi.class, "door-" + i).knock());
            EntityRequests entities = (EntityRequests) ReflectionTestUtils
                .getField(cluster.members().getFirst().bean(LocalHub.class).registry(), "entities");
            AtomicLong requests = (AtomicLong) ReflectionTestUtils
                .getField(ReflectionTestUtils.getField(entities.directory(), "lookups"), "numbers");
            hub.stopHub().join();
            await().until(() -> hub.children().isEmpty());
            long before = requests.get();
            assertThat(hub.children()).isEmpty();
            assertThat(requests).as("requests to other members").hasValue(before);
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
