package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.partition.Divergence;
import io.processhub.synchronization.Gossip;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how one member of a ten-member cluster broadcasts registry updates. */
@Tag("cluster")
class RegistryBroadcasterTest {

    private static final Duration INTERVAL = Gossip.DEFAULT_INTERVAL;

    private static final int ROUNDS = new Gossip().rounds(10);

    private final List<Member> members = IntStream.range(0, 10)
        .mapToObj((i) -> CoordinatorHarness.member("m" + i))
        .toList();

    private final Member self = this.members.getFirst();

    private final RegistryView view = new RegistryView();

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private HubCoordinator coordinator = coordinator(new Gossip());

    private HubCoordinator coordinator(SynchronizationStrategy strategy) {
        return new HubCoordinator(
                new HubSettings("hub", new ConsistentHashing(), new Singularity(), new ColdSwap(), strategy,
                        new Divergence(), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT),
                this.self, this.view, (kind) -> true, 0);
    }

    private List<Effect> on(CoordinatorInput signal) {
        return this.coordinator.on(List.of(signal), this.now, Outbox.BATCH.get());
    }

    private List<Effect> receive(Message message) {
        return on(new CoordinatorInput.Received(message));
    }

    private void meet() {
        on(new CoordinatorInput.NodesChanged(this.self.node(), this.members.stream().map(Member::node).toList()));
        this.members.stream()
            .skip(1)
            .forEach((member) -> receive(
                    new Message.Hello(member, true, false, false, false, MemberProfile.NONE, false)));
    }

    /** Let a map scan find a new record, which the member then broadcasts. */
    private List<Effect> find(ChildRecord row) {
        return on(new CoordinatorInput.Scanned(List.of(row), List.of(), List.of()));
    }

    private List<Effect> nextRound() {
        this.now = this.now.plus(INTERVAL);
        return on(new CoordinatorInput.Tick());
    }

    /**
     * Wait until the redistribution ends, because until then the coordinator ticks as
     * often as it would for gossip rounds.
     */
    private void awaitRedistribution() {
        List<Effect> effects = new ArrayList<>();
        for (int i = 0; i < 100 && effects.stream().noneMatch(RegistryBroadcasterTest::isEnd); i++) {
            effects.addAll(nextRound());
        }
        assertThat(effects).anyMatch(RegistryBroadcasterTest::isEnd);
    }

    private static boolean isEnd(Effect effect) {
        return effect instanceof Effect.PublishEvent tell
                && tell.event() instanceof ProcessHubEvent.RedistributionEnded;
    }

    private static ChildRecord row(String key, long epoch, long removedAt, Member... holders) {
        List<Claim> claims = List.of(holders)
            .stream()
            .map((holder) -> new Claim(holder.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null))
            .toList();
        return new ChildRecord(ChildSpec.of(key, "worker", Json.NULL), epoch, 1, claims, 1, removedAt);
    }

    private static List<String> recipients(List<Effect> effects, ChildRecord row) {
        List<String> nodes = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send && send.message() instanceof Message.GossipRecords rumours
                    && rumours.records().contains(row)) {
                nodes.add(send.node());
            }
        }
        return nodes;
    }

    @Test
    void newRecordIsSentImmediatelyToThreeMembersAndTheHolder() {
        meet();
        for (int i = 1; i < 10; i++) {
            ChildRecord row = row("k" + i, 1, 0, this.members.get(i));
            List<String> told = recipients(find(row), row);
            assertThat(told).doesNotHaveDuplicates()
                .contains(this.members.get(i).node())
                .doesNotContain(this.self.node())
                .hasSizeBetween(3, 4);
        }
    }

    @Test
    void gossipIsForwardedToThreeMembersPerRoundForALimitedNumberOfRounds() {
        meet();
        ChildRecord row = row("k", 1, 0, this.members.get(1));
        assertThat(recipients(receive(new Message.GossipRecords(List.of(row))), row)).isEmpty();
        Set<Set<String>> choices = new HashSet<>();
        for (int i = 0; i < ROUNDS; i++) {
            List<String> told = recipients(nextRound(), row);
            assertThat(told).hasSize(3).doesNotHaveDuplicates();
            choices.add(Set.copyOf(told));
        }
        assertThat(choices).as("recipients vary between rounds").hasSizeGreaterThan(1);
        receive(new Message.GossipRecords(List.of(row)));
        for (int i = 0; i < ROUNDS; i++) {
            assertThat(recipients(nextRound(), row)).isEmpty();
        }
    }

    @Test
    void roundsAreScheduledOnlyWhileGossipIsPending() {
        meet();
        awaitRedistribution();
        ChildRecord row = row("k", 1, 0, this.members.get(1));
        receive(new Message.GossipRecords(List.of(row)));
        assertThat(this.coordinator.nextTick()).isEqualTo(this.now.plus(INTERVAL));
        for (int i = 0; i <= ROUNDS; i++) {
            nextRound();
        }
        assertThat(this.coordinator.nextTick()).isAfter(this.now.plus(INTERVAL));
    }

    @Test
    void olderRecordIsNeitherAppliedNorForwarded() {
        meet();
        ChildRecord newer = row("k", 7, 0, this.members.get(2));
        ChildRecord older = row("k", 6, 0, this.members.get(1));
        receive(new Message.GossipRecords(List.of(newer)));
        receive(new Message.GossipRecords(List.of(older)));
        assertThat(this.view.get(newer.key())).isEqualTo(newer);
        List<Effect> round = nextRound();
        assertThat(recipients(round, newer)).hasSize(3);
        assertThat(recipients(round, older)).isEmpty();
    }

    @Test
    void lateGossipDoesNotUndoARemoval() {
        meet();
        ChildRecord removed = row("k", 7, this.now.toEpochMilli());
        receive(new Message.GossipRecords(List.of(removed)));
        receive(new Message.GossipRecords(List.of(row("k", 6, 0, this.members.get(1)))));
        assertThat(this.view.find(removed.key())).isEmpty();
        assertThat(recipients(nextRound(), removed)).hasSize(3);
    }

    /**
     * Otherwise a member that purged the tombstone long ago would temporarily restore it.
     */
    @Test
    void gossipAboutAnExpiredTombstoneIsIgnored() {
        meet();
        Instant past = this.now.minus(Duration.ofDays(1)).minusSeconds(1);
        ChildRecord forgotten = row("k", 7, past.toEpochMilli());
        receive(new Message.GossipRecords(List.of(forgotten)));
        assertThat(this.view.get(forgotten.key())).isNull();
        assertThat(recipients(nextRound(), forgotten)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void joiningMemberReceivesACopyImmediatelyUnlessInitIsRestricted(boolean restricted) {
        this.coordinator = coordinator(new Gossip(3, restricted, INTERVAL, Gossip.DEFAULT_SYNC_INTERVAL));
        meet();
        receive(new Message.Records(List.of(row("k", 1, 0, this.members.get(1)))));
        List<Long> nothing = Collections.nCopies(RegistryView.BUCKETS, 0L);
        assertThat(isCopied(receive(new Message.SyncRequest("newcomer", nothing)))).isNotEqualTo(restricted);
        Message empty = new Message.Digest("newcomer", nothing, false);
        assertThat(isCopied(receive(empty))).as("records that may be in flight").isFalse();
        this.now = this.now.plus(HubSettings.RETRY_DELAY);
        assertThat(isCopied(receive(empty))).as("records that still differ").isTrue();
    }

    private static boolean isCopied(List<Effect> effects) {
        return effects.stream()
            .anyMatch((effect) -> effect instanceof Effect.Send send && send.node().equals("newcomer")
                    && send.message() instanceof Message.Records);
    }

    @Test
    void strategyFailureIsReportedAndTheUpdateIsSentToAllMembers() {
        this.coordinator = coordinator(new Throwing());
        meet();
        ChildRecord row = row("k", 1, 0, this.members.get(1));
        List<Effect> effects = find(row);
        assertThat(effects).filteredOn(Effect.LogFailure.class::isInstance)
            .hasSize(2)
            .allSatisfy((report) -> assertThat(((Effect.LogFailure) report).what())
                .isEqualTo("the synchronization strategy failed"));
        assertThat(effects)
            .filteredOn((effect) -> effect instanceof Effect.Send send
                    && send.message().equals(new Message.Records(List.of(row))))
            .hasSize(9);
    }

    @Test
    void syncIntervalFallsBackToTheRetryDelayWhenTheStrategyThrows() {
        FailingSyncInterval strategy = new FailingSyncInterval();
        this.coordinator = coordinator(strategy);
        strategy.broken = true;
        meet();
        this.now = this.now.plus(HubSettings.RETRY_DELAY);
        on(new CoordinatorInput.Tick());
        for (int i = 0; i < 3; i++) {
            this.now = this.now.plus(HubSettings.RETRY_DELAY);
            assertThat(on(new CoordinatorInput.Tick())).hasAtLeastOneElementOfType(Effect.ScanMap.class)
                .hasAtLeastOneElementOfType(Effect.LogFailure.class);
        }
    }

    private static final class FailingSyncInterval implements SynchronizationStrategy {

        private boolean broken;

        @Override
        public List<Member> recipients(List<Member> others, long seed) {
            return others;
        }

        @Override
        public Duration syncInterval() {
            if (this.broken) {
                throw new IllegalStateException("syncInterval");
            }
            return Gossip.DEFAULT_SYNC_INTERVAL;
        }

    }

    private static final class Throwing implements SynchronizationStrategy {

        @Override
        public List<Member> recipients(List<Member> others, long seed) {
            throw new IllegalStateException("recipients");
        }

        @Override
        public int rounds(int members) {
            throw new IllegalStateException("rounds");
        }

        @Override
        public Duration syncInterval() {
            return Gossip.DEFAULT_SYNC_INTERVAL;
        }

    }

}
