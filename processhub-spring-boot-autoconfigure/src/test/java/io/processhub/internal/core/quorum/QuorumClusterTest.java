package io.processhub.internal.core.quorum;

import java.util.List;
import java.util.concurrent.TimeUnit;

import com.hazelcast.instance.impl.OutOfMemoryErrorDispatcher;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubEvent;
import io.processhub.StartResult;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.partition.Divergence;
import io.processhub.support.TestApplications;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests hubs on real Hazelcast members that need a quorum or lose their Hazelcast member.
 */
@Tag("quorum")
@Tag("extended")
class QuorumClusterTest {

    @Test
    void registryMapRequiresSameQuorumAsVoterSet() throws Exception {
        try (TestHubs hubs = new TestHubs(new MajorityQuorum(1, true)).withShortLease()) {
            TestMember first = hubs.join();
            awaitGuards(hubs, 1);
            TestMember second = hubs.join();
            awaitGuards(hubs, 2);
            TestMember third = hubs.join();
            awaitGuards(hubs, 2);
            start(first, "with three");
            hubs.leave(third);
            awaitGuards(hubs, 2);
            hubs.leave(second);
            awaitGuards(hubs, 1);
            start(first, "with one");
            hubs.awaitRunning(2);
        }
    }

    private static void awaitGuards(TestHubs hubs, int required) {
        await().untilAsserted(() -> assertThat(hubs.members())
            .allSatisfy((member) -> assertThat(member.guard).hasToString("MapQuorum(" + required + ")")));
    }

    @Test
    void registryMapAlsoRejectsMemberWithoutQuorum() throws Exception {
        try (TestHubs hubs = new TestHubs(new StaticQuorum(2, false)).withShortLease()) {
            TestMember first = hubs.join();
            TestMember second = hubs.join();
            await().until(() -> first.hub.quorum().held());
            start(first, "x");
            hubs.awaitRunning(1);
            hubs.kill(second);
            await().until(() -> !first.hub.quorum().held());
            await().until(() -> first.workers.running().isEmpty());
            await().until(() -> !first.instance.getSplitBrainProtectionService()
                .getSplitBrainProtection("processhub.test.registry")
                .hasMinimumSize());
            await().untilAsserted(
                    () -> assertThat(first.events).hasAtLeastOneElementOfType(ProcessHubEvent.QuorumLost.class));
            assertThat(first.template.isPartitioned()).isTrue();
            assertThat(first.template.find("x")).as("the last known record").isPresent();
            hubs.join();
            hubs.awaitRunning(1);
            await().untilAsserted(
                    () -> assertThat(first.events).filteredOn(ProcessHubEvent.QuorumRegained.class::isInstance)
                        .hasSizeGreaterThan(1));
        }
    }

    /**
     * Hazelcast's split-brain protection lags behind the hub and rejects writes that the
     * hub considers allowed.
     */
    @Test
    void temporaryRejectionByMapNeitherLosesNorFailsChildren() throws Exception {
        try (TestHubs hubs = new TestHubs(new StaticQuorum(1, false)).withShortLease()) {
            TestMember member = hubs.join();
            await().until(() -> member.hub.quorum().held());
            start(member, "before");
            member.guard.require(2);
            await().until(() -> !member.instance.getSplitBrainProtectionService()
                .getSplitBrainProtection("processhub.test.registry")
                .hasMinimumSize());
            List<ChildSpec> more = TestHubs.specs("more-", "idle", 20);
            var result = member.template.startAll(more);
            member.guard.require(1);
            assertThat(result.get(30, TimeUnit.SECONDS).errors())
                .allSatisfy((error) -> assertThat(error.message()).contains("registry map"));
            await().until(() -> {
                more.stream()
                    .filter((spec) -> member.template.find(spec.key().value()).isEmpty())
                    .forEach(member.template::start);
                return member.workers.running().size() == 21;
            });
            assertThat(member.template.children())
                .allSatisfy((row) -> assertThat(row.active()).get().extracting(Claim::incarnation).isEqualTo(1));
            assertThat(member.events).noneMatch((event) -> event instanceof ProcessHubEvent.ChildRestarted
                    || event instanceof ProcessHubEvent.ChildParked);
        }
    }

    @Test
    void outOfMemoryStopsChildrenAndReportsReason() throws Exception {
        try (TestHubs hubs = new TestHubs(new Divergence())) {
            TestMember member = hubs.join();
            start(member, "x");
            hubs.awaitRunning(1);
            // Hazelcast makes this call when one of its threads runs out of memory.
            OutOfMemoryErrorDispatcher.onOutOfMemory(new OutOfMemoryError("GC overhead limit exceeded"));
            await().until(() -> !member.hub.isAlive() && member.workers.running().isEmpty());
            assertThat(member.hub.endedBecause()).hasValueSatisfying((why) -> assertThat(why).contains("memory"));
        }
    }

    /**
     * Start a child with retries. While voters are being added, a start can fail with an
     * error result or an exception.
     */
    private static void start(TestMember member, String id) {
        await().ignoreException(NoQuorumException.class).until(() -> {
            StartResult result = member.template.start(ChildSpec.of(id, "idle", null))
                .get(TestApplications.LONG.toSeconds(), TimeUnit.SECONDS);
            return result.isOk() || member.template.find(id).isPresent();
        });
    }

}
