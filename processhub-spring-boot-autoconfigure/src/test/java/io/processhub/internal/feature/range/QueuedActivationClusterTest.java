package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.execution.call.IncomingCalls;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Shows that the hub's queued activations do not bring back a deleted entity.
 */
@Tag("entities")
@Tag("extended")
class QueuedActivationClusterTest {

    @ParameterizedTest
    @ValueSource(strings = { "consistent-hashing", "bounded-load" })
    void entityStaysDeleted(String strategy) {
        try (ClusterTestKit cluster = start(strategy)) {
            for (HubCommand command : List.of(HubCommand.ACTIVATE, HubCommand.DELIVER)) {
                String healthy = strategy + "-healthy-" + command;
                String broken = strategy + "-broken-" + command;
                Notes.failures.put(key(broken).value(), 1);
                for (String id : List.of(healthy, broken)) {
                    deleteAheadOf(command, id, cluster.members().getFirst());
                    assertThat(Notes.activations.get(key(id).value())).as("activations of " + id).isOne();
                }
            }
        }
    }

    private static ClusterTestKit start(String strategy) {
        return TestApplications.kit(Notes.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                    "processhub.distribution.strategy=" + strategy)
            .start(1);
    }

    private static ChildKey key(String id) {
        return EntityKeys.of("subscriber", id);
    }

    private static void deleteAheadOf(HubCommand command, String id, TestMember member) {
        Object run = ReflectionTestUtils.invokeMethod(member.bean(LocalHub.class), "run");
        HubCalls calls = ReflectionTestUtils.invokeMethod(run, "calls");
        IncomingCalls.Mailboxes mailboxes = (IncomingCalls.Mailboxes) ReflectionTestUtils.getField(run, "childRuntime");
        CompletableFuture<Boolean> queued = new CompletableFuture<>();
        Notes.constructors.put(key(id).value(), queued::join);
        CompletableFuture<?> both = CompletableFuture.allOf(member.hub().deleteEntity(Notes.SubscriberApi.class, id),
                calls.call(key(id), command.signature(void.class), new Object[0], Duration.ofMinutes(1)));
        try {
            await().until(() -> mailboxes.find(key(id), false) != null);
            ChildMailbox mailbox = mailboxes.find(key(id), false);
            await().until(() -> queued(mailbox) == 2);
        }
        finally {
            Notes.constructors.remove(key(id).value());
            queued.complete(true);
        }
        both.join();
    }

    private static int queued(ChildMailbox mailbox) {
        Object queue = ReflectionTestUtils.getField(mailbox, "waiting");
        return ((Collection<?>) ReflectionTestUtils.getField(queue, "entries")).size();
    }

}
