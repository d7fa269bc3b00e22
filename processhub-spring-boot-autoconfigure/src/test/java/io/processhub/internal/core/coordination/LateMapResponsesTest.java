package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.StopResult;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests a single coordinator with registry map responses that are late or lost. */
@Tag("supervision")
@Tag("cluster")
class LateMapResponsesTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private final RegistryView view = new RegistryView();

    private final Member self = new Member(new MemberId("m1"), "", "m1");

    private final Member other = new Member(new MemberId("m2"), "n2", "m2");

    private Instant now = Instant.parse("2026-06-01T00:00:00Z");

    private final HubCoordinator hub = new HubCoordinator(
            new HubSettings("test", new ConsistentHashing(), new Singularity(), new ColdSwap(),
                    new PubSub(Duration.ofSeconds(15)), new Divergence(), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT),
            this.self, this.view, (kind) -> true, 0);

    private final List<Effect> effects = new ArrayList<>();

    private List<Effect> on(CoordinatorInput signal) {
        List<Effect> happened = this.hub.on(List.of(signal), this.now, Outbox.BATCH.get());
        this.effects.addAll(happened);
        return happened;
    }

    private List<Effect> later(Duration duration) {
        List<Effect> happened = new ArrayList<>();
        Instant end = this.now.plus(duration);
        while (this.now.isBefore(end)) {
            this.now = this.now.plusMillis(100);
            happened.addAll(on(new CoordinatorInput.Tick()));
        }
        return happened;
    }

    private static Effect.CallMap call(List<Effect> effects) {
        return effects.stream()
            .filter(Effect.CallMap.class::isInstance)
            .map(Effect.CallMap.class::cast)
            .reduce((a, b) -> b)
            .orElseThrow();
    }

    private List<StopResult> stops() {
        return this.effects.stream()
            .filter(Effect.CompleteStop.class::isInstance)
            .map((effect) -> ((Effect.CompleteStop) effect).result())
            .toList();
    }

    private ChildRecord row(long epoch, long version, List<Claim> claims, long removedAt) {
        return new ChildRecord(ChildSpec.of("k", "worker", Json.NULL), epoch, version, claims, 1, removedAt);
    }

    private Claim claim(Member member, long epoch) {
        return new Claim(member.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
    }

    private void meet() {
        on(new CoordinatorInput.NodesChanged("n1", List.of("n1", "n2")));
        on(new CoordinatorInput.Received(
                new Message.Hello(this.other, true, false, false, false, MemberProfile.NONE, false)));
        later(Duration.ofSeconds(2));
    }

    /** Request the stop of a child that runs on the other member. */
    private Effect.CallMap stopChildOfOther(Duration timeout) {
        meet();
        on(new CoordinatorInput.Received(new Message.Records(List.of(row(5, 1, List.of(claim(this.other, 5)), 0)))));
        return call(on(new CoordinatorInput.Stop(1, List.of(KEY), timeout, Ending.BY_APPLICATION)));
    }

    private Effect.CallMap retryAfterTimeout(Effect.CallMap first) {
        later(Duration.ofSeconds(8));
        on(new CoordinatorInput.MapFailed(first.call(), "no answer"));
        return call(later(Duration.ofSeconds(2)));
    }

    private ChildRecord startedAgain() {
        return new ChildRecord(ChildSpec.of("k", "worker", Json.NULL), 900, 4, List.of(claim(this.other, 900)), 2, 0);
    }

    /** A child that counts as resumed would inherit a state that the stop left behind. */
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void startAfterAStopIsNewIfItsRecordArrivesBeforeTheResponse(boolean responseLost) {
        meet();
        ChildRecord tombstone = row(5, 3, List.of(), this.now.toEpochMilli());
        on(new CoordinatorInput.Received(new Message.Records(List.of(tombstone))));
        Effect.CallMap create = call(on(new CoordinatorInput.Received(
                new Message.StartChildren("n2", 2, List.of(tombstone.spec()), 9, false, false, 0, 0))));
        ChildRecord created = requireNonNull(create.commands().getFirst().apply(tombstone));
        on(new CoordinatorInput.Received(new Message.Records(List.of(created))));
        on(responseLost ? new CoordinatorInput.MapFailed(create.call(), "timeout")
                : new CoordinatorInput.MapResponse(create.call(), List.of(created)));
        later(Duration.ofSeconds(2));
        assertThat(this.effects).filteredOn(Effect.StartChild.class::isInstance)
            .containsExactly(new Effect.StartChild(created.spec(), created.claims().getFirst(), 2, false,
                    tombstone.removedAt()));
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void retriedStartIsNewWhicheverAttemptWasExecuted(boolean firstExecuted) {
        Effect.CallMap first = startForOther(Duration.ofMinutes(1));
        ChildRecord tombstone = requireNonNull(this.view.get(KEY));
        Effect.CallMap retry = retryAfterTimeout(first);
        ChildRecord created = requireNonNull((firstExecuted ? first : retry).commands().getFirst().apply(tombstone));
        on(new CoordinatorInput.Received(new Message.Records(List.of(created))));
        on(new CoordinatorInput.MapFailed(retry.call(), "timeout"));
        later(Duration.ofSeconds(2));
        assertThat(this.effects).filteredOn(Effect.StartChild.class::isInstance)
            .containsExactly(new Effect.StartChild(created.spec(), created.claims().getFirst(), 2, false,
                    tombstone.removedAt()));
    }

    @Test
    void rejectedRetryOfAStartReportsAnUnknownOutcome() {
        Effect.CallMap retry = retryAfterTimeout(startForOther(Duration.ofMinutes(1)));
        assertThat(startErrors()).isEmpty();
        on(new CoordinatorInput.MapRejected(retry.call(), Collections.singletonList(null), Map.of(KEY, "down")));
        later(Duration.ofSeconds(1));
        assertThat(startErrors()).containsExactly(new ChildError.TimedOut(KEY, "the registry map"));
    }

    @Test
    void startIsNotRetriedShortlyBeforeItsTimeout() {
        Effect.CallMap first = startForOther(Duration.ofSeconds(10));
        later(Duration.ofSeconds(8));
        on(new CoordinatorInput.MapFailed(first.call(), "no answer"));
        assertThat(later(Duration.ofSeconds(2))).noneMatch(Effect.CallMap.class::isInstance);
        assertThat(startErrors()).containsExactly(new ChildError.TimedOut(KEY, "the registry map"));
    }

    private Effect.CallMap startForOther(Duration timeout) {
        meet();
        ChildRecord tombstone = row(5, 3, List.of(), this.now.toEpochMilli());
        on(new CoordinatorInput.Received(new Message.Records(List.of(tombstone))));
        return call(on(new CoordinatorInput.Received(new Message.StartChildren("n2", 2, List.of(tombstone.spec()), 9,
                false, false, 0, timeout.toMillis()))));
    }

    private List<ChildError> startErrors() {
        return this.effects.stream()
            .flatMap((effect) -> (effect instanceof Effect.Send send
                    && send.message() instanceof Message.StartResponse response) ? response.errors().stream()
                            : Stream.empty())
            .toList();
    }

    /**
     * The response to the removal is lost, the child exits, and the removal is retried.
     */
    @Test
    void retriedStopDoesNotReportNotFound() {
        Effect.CallMap first = stopChildOfOther(Duration.ofSeconds(30));
        ChildRecord tombstone = requireNonNull(first.commands().getFirst().apply(this.view.get(KEY)));
        ChildRecord settled = row(5, tombstone.version() + 1, List.of(), tombstone.removedAt());
        Effect.CallMap second = retryAfterTimeout(first);
        assertThat(second.commands().getFirst()).isInstanceOf(RegistryCommand.Withdraw.class);
        List<ChildRecord> answer = new ArrayList<>();
        answer.add(second.commands().getFirst().apply(settled));
        on(new CoordinatorInput.MapResponse(second.call(), List.copyOf(answer)));
        later(Duration.ofSeconds(1));
        assertThat(stops()).hasSize(1);
        assertThat(stops().getFirst().errors()).isEmpty();
    }

    /**
     * The response to the removal is lost, and the child is started again before the
     * retry.
     */
    @Test
    void retriedStopDoesNotAffectAChildThatWasStartedAgain() {
        Effect.CallMap first = stopChildOfOther(Duration.ofSeconds(30));
        ChildRecord fresh = startedAgain();
        Effect.CallMap second = retryAfterTimeout(first);
        assertThat(second.commands().getFirst().apply(fresh)).isSameAs(fresh);
        on(new CoordinatorInput.MapResponse(second.call(), List.of(fresh)));
        later(Duration.ofSeconds(1));
        assertThat(stops()).singleElement().satisfies((stop) -> {
            assertThat(stop.errors()).isEmpty();
            assertThat(stop.stopped()).containsEntry(KEY, List.of(this.other.id()));
        });
    }

    @Test
    void retriedStopOfAStoppedChildDoesNotAffectItsNewStart() {
        meet();
        ChildRecord stopped = row(5, 1, List.of(), this.now.toEpochMilli());
        on(new CoordinatorInput.Received(new Message.Records(List.of(stopped))));
        Effect.CallMap first = call(
                on(new CoordinatorInput.Stop(1, List.of(KEY), Duration.ofSeconds(30), Ending.BY_APPLICATION)));
        ChildRecord fresh = startedAgain();
        on(new CoordinatorInput.Received(new Message.Records(List.of(fresh))));
        Effect.CallMap second = retryAfterTimeout(first);
        assertThat(second.commands().getFirst().apply(fresh)).isSameAs(fresh);
        on(new CoordinatorInput.MapResponse(second.call(), List.of(fresh)));
        assertThat(stops()).singleElement()
            .satisfies((stop) -> assertThat(stop.errors()).singleElement().isInstanceOf(ChildError.NotFound.class));
    }

    /**
     * The child was started again before the stop, but this member's view is outdated.
     */
    @Test
    void stopAppliesToANewStartThatIsMissingFromTheView() {
        Effect.CallMap first = stopChildOfOther(Duration.ofSeconds(30));
        ChildRecord fresh = startedAgain();
        Effect.CallMap second = call(on(new CoordinatorInput.MapResponse(first.call(), List.of(fresh))));
        assertThat(second.commands().getFirst().apply(fresh)).matches(ChildRecord::isRemoved);
    }

    /**
     * The child exits and is started again, and this member receives only the second
     * update.
     */
    @Test
    void stopCompletesWhenTheChildWasStartedAgainMeanwhile() {
        Effect.CallMap remove = stopChildOfOther(Duration.ofSeconds(10));
        ChildRecord tombstone = requireNonNull(remove.commands().getFirst().apply(this.view.get(KEY)));
        on(new CoordinatorInput.MapResponse(remove.call(), List.of(tombstone)));
        ChildRecord again = new ChildRecord(tombstone.spec(), 900, tombstone.version() + 2,
                List.of(claim(this.other, 900)), 2, 0);
        on(new CoordinatorInput.Received(new Message.Records(List.of(again))));
        later(Duration.ofSeconds(12));
        assertThat(stops()).hasSize(1);
        assertThat(stops().getFirst().errors()).isEmpty();
    }

    /**
     * A transfer times out but is executed later. Meanwhile its target starts to drain,
     * so the child belongs on this member again.
     */
    @Test
    void childIsNotRestartedWhileATimedOutTransferCanStillSucceed() {
        on(new CoordinatorInput.NodesChanged("n1", List.of("n1")));
        later(Duration.ofSeconds(2));
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        List<ChildRecord> mine = keys.stream()
            .map((key) -> new ChildRecord(ChildSpec.of(key, "worker", Json.NULL), 5, 1, List.of(claim(this.self, 5)), 1,
                    0))
            .toList();
        on(new CoordinatorInput.Received(new Message.Records(mine)));
        on(new CoordinatorInput.NodesChanged("n1", List.of("n1", "n2")));
        on(new CoordinatorInput.Received(
                new Message.Hello(this.other, true, false, false, false, MemberProfile.NONE, false)));
        Effect.AwaitWork stop = this.effects.stream()
            .filter(Effect.AwaitWork.class::isInstance)
            .map(Effect.AwaitWork.class::cast)
            .findFirst()
            .orElseThrow();
        assertThat(on(new CoordinatorInput.WorkEnded(stop.key(), stop.epoch(), stop.incarnation())))
            .contains(new Effect.StopChild(stop.key(), stop.epoch(), stop.incarnation(), true));
        later(Duration.ofSeconds(2));
        Effect.CallMap transfer = call(on(new CoordinatorInput.ChildExited(stop.key(), stop.epoch(), stop.incarnation(),
                new ExitReason.Stopped())));
        assertThat(transfer.commands().getFirst()).isInstanceOf(RegistryCommand.Transfer.class);
        // The other member starts to drain, so the child belongs here again.
        on(new CoordinatorInput.Received(new Message.Hello(this.other.withStatus(Member.Status.DRAINING), true, false,
                false, false, MemberProfile.NONE, false)));
        later(Duration.ofSeconds(8));
        on(new CoordinatorInput.MapFailed(transfer.call(), "no answer within 8 s"));
        boolean startedHere = later(Duration.ofSeconds(3)).stream()
            .anyMatch((effect) -> effect instanceof Effect.StartChild start && start.spec().key().equals(stop.key()));
        // The map now executes the delayed transfer.
        ChildRecord row = this.view.get(stop.key());
        assertThat(row).isNotNull();
        ChildRecord after = requireNonNull(transfer.commands().getFirst().apply(row));
        boolean otherHolds = after.claimOf(this.other.id()) != null;
        assertThat(startedHere && otherHolds)
            .as("runs here under epoch 5 while the map grants it to %s", after.claims())
            .isFalse();
    }

}
