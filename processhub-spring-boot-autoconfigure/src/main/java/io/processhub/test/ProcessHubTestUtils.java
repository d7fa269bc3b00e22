package io.processhub.test;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.autoconfigure.HubReset;
import org.awaitility.Awaitility;

import org.springframework.context.ApplicationContext;

/** Utility methods for tests that share an application context. */
public final class ProcessHubTestUtils {

    private ProcessHubTestUtils() {
    }

    /**
     * Return the hubs of an application to their initial condition. This stops all
     * children, and deletes all children, entities, states, alarms, idempotency keys and
     * messages from memory and from the {@code jdbc} store. Configured children, the
     * children of sources, and schedules then start again in the background.
     * <p>
     * The deletion is not part of the test's transaction. The application's own tables
     * and custom stores are not changed.
     * @param context the application context, whose hubs must have no other members
     * @throws IllegalStateException if a hub has other members, a child does not stop, or
     * the data cannot be deleted
     */
    public static void reset(ApplicationContext context) {
        List<HubParts> hubs = HubReset.reset(context);
        Awaitility.await("the quorum of the restarted hubs")
            .pollDelay(Duration.ZERO)
            .atMost(Duration.ofMinutes(1))
            .until(() -> hubs.stream().allMatch((parts) -> parts.hub().quorum().held()));
    }

}
