package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.Role;
import io.processhub.distribution.LoadBalancer;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.ownedBy;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a transient event has no lasting effect on a member. */
@Tag("supervision")
@Tag("cluster")
class TransientFaultsTest {

    private static final ChildSpec OURS = ownedBy(A, 100, A, B).getFirst();

    private static final ChildSpec THEIRS = ownedBy(B, 100, A, B).getFirst();

    /** Consistent hashing that counts the children for which owners are requested. */
    private static final class CountingDistribution implements DistributionStrategy {

        private final AtomicInteger children = new AtomicInteger();

        @Override
        public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
            this.children.addAndGet(specs.size());
            return new ConsistentHashing().owners(specs, members, copies);
        }

    }

    /**
     * Advance time in irregular ticks, which do not coincide with the timers' deadlines.
     */
    private static void pass(CoordinatorHarness one, Duration time) {
        // A fixed seed gives the same intervals in every run.
        Random random = new Random(1);
        Instant end = one.now().plus(time);
        while (one.now().isBefore(end)) {
            one.tickAfter(Duration.ofMillis(1 + random.nextInt(20)));
        }
    }

    @Test
    void helloAfterGoodbyeDoesNotReaddTheMember() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new Message.Goodbye(B.id()));
        one.receive(new Message.Hello(B, false, false, false, true, MemberProfile.NONE, false));
        assertThat(one.membersByAge()).extracting(Member::id).containsExactly(A.id());
    }

    @Test
    void unclaimedChildIsRecheckedAboutOncePerSecondIndefinitely() {
        CountingDistribution asked = new CountingDistribution();
        CoordinatorHarness one = CoordinatorHarness.withB(asked);
        one.receiveRecord(new ChildRecord(THEIRS, 10, 1, List.of(), 7, 0));
        for (int minute = 0; minute < 5; minute++) {
            asked.children.set(0);
            pass(one, Duration.ofMinutes(1));
            assertThat(asked.children.get()).isBetween(10, 90);
        }
    }

    @Test
    void loadChangesMoveNoChildrenWhileMembershipIsStable() {
        LoadBalancer strategy = new LoadBalancer(LoadBalancer.DEFAULT_SAMPLING, true);
        CoordinatorHarness one = CoordinatorHarness.withB(strategy);
        Map<ChildKey, List<Member>> owners = strategy.owners(CoordinatorHarness.specs(200), List.of(A, B), 1);
        for (ChildSpec spec : CoordinatorHarness.specs(200)) {
            if (owners.getOrDefault(spec.key(), List.of()).contains(A)) {
                one.receiveRecord(held(spec, A, 10, 7));
            }
        }
        one.take(Effect.StartChild.class)
            .forEach((start) -> one.receive(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(),
                    start.claim().incarnation())));
        pass(one, Duration.ofSeconds(10));
        assertThat(one.localChildren()).isGreaterThan(50);
        one.takeAll();
        one.receive(new CoordinatorInput.Load(0.9));
        pass(one, Duration.ofSeconds(20));
        assertThat(one.take(Effect.StopChild.class)).isEmpty();
        one.nodes(A, B, CoordinatorHarness.member("c"));
        one.receive(new Message.Hello(CoordinatorHarness.member("c"), true, false, false, false, MemberProfile.NONE,
                false));
        pass(one, Duration.ofSeconds(5));
        assertThat(one.take(Effect.StopChild.class)).as("moves to the new member").isNotEmpty();
    }

    private static ChildRecord held(ChildSpec spec, Member member, long epoch, long startId) {
        Claim claim = new Claim(member.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        return new ChildRecord(spec, epoch, 1, List.of(claim), startId, 0);
    }

    @Test
    void earlierAbortedTakeoverDoesNotPreventALaterRelocation() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receiveRecord(new ChildRecord(OURS, 10, 1, List.of(), 7, 0));
        Effect.CallMap take = one.take(Effect.CallMap.class).getFirst();
        ChildRecord taken = requireNonNull(take.commands().getFirst().apply(one.inMap(OURS)));
        one.receiveRecord(requireNonNull(new RegistryCommand.Remove(OURS.key(), 5, null).apply(taken)));
        one.receive(new CoordinatorInput.MapResponse(take.call(), List.of(taken)));
        while (!one.completeMapCalls().isEmpty()) {
            one.tickAfter(Duration.ofMillis(1));
        }
        assertThat(one.inMap(OURS)).matches(ChildRecord::isSettled);
        one.receiveRecord(new ChildRecord(OURS, 50, 9, held(OURS, A, 50, 8).claims(), 8, 0));
        one.takeAll();
        one.fails(OURS, 50, 1);
        assertThat(one.sent(B, Message.PinChild.class)).isNotEmpty();
    }

    @Test
    void childStoppedBeforeItsStartCompletesStaysStopped() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new Message.StartChildren(B.node(), 7, List.of(OURS), 0, false, false, 0, 0));
        Effect.CallMap create = one.take(Effect.CallMap.class).getFirst();
        ChildRecord row = requireNonNull(create.commands().getFirst().apply(null));
        one.inMap(row);
        one.receive(new CoordinatorInput.MapResponse(create.call(), List.of(row)),
                new CoordinatorInput.Stop(1, List.of(OURS.key()), Duration.ofSeconds(10), Ending.BY_APPLICATION));
        while (!one.completeMapCalls().isEmpty()) {
            one.tickAfter(Duration.ofMillis(1));
        }
        assertThat(one.inMap(OURS)).matches(ChildRecord::isSettled);
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        assertThat(one.sent(B, Message.StartResponse.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.errors()).singleElement().isInstanceOf(ChildError.Refused.class));
    }

    @Test
    void startUnlessStoppedRespectsATombstoneThatIsOnlyInTheMap() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        ChildRecord tombstone = new ChildRecord(OURS, 50, 9, List.of(), 6, one.now().toEpochMilli());
        one.inMap(tombstone);
        one.receive(new Message.StartChildren(B.node(), 7, List.of(OURS), 0, false, true, 0, 0));
        assertThat(one.completeMapCalls()).hasSize(1);
        assertThat(one.inMap(OURS)).isEqualTo(tombstone);
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        assertThat(one.sent(B, Message.StartResponse.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.errors()).containsExactly(new ChildError.Refused(OURS.key(),
                    "it was stopped before its start was answered", ChildError.Refused.Cause.STOPPED)));
    }

    @Test
    void childThatCannotBeCreatedIsNotRestartedEvenIfItsRemovalIsLost() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new Message.StartChildren(B.node(), 7, List.of(OURS), 0, true, false, 0, 0));
        one.completeMapCalls();
        one.fails(OURS, one.claimInMap(OURS).epoch(), 1);
        one.take(Effect.StartChild.class);
        Effect.CallMap lost = one.take(Effect.CallMap.class).getFirst();
        one.receive(new CoordinatorInput.MapFailed(lost.call(), "no answer in time"));
        assertThat(one.sent(B, Message.StartResponse.class)).isEmpty();
        for (int i = 0; i < 30; i++) {
            one.tickAfter(Duration.ofMillis(100));
            one.completeMapCalls();
        }
        assertThat(one.inMap(OURS)).matches(ChildRecord::isSettled);
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        assertThat(one.sent(B, Message.StartResponse.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.errors()).singleElement()
                .satisfies((error) -> assertThat(error.message()).contains("could not be created")));
    }

    @Test
    void readingTheQuorumDoesNotCallTheStrategy() {
        Map<Thread, Integer> askers = new HashMap<>();
        CoordinatorHarness one = CoordinatorHarness.under(new PartitionToleranceStrategy() {
            @Override
            public int quorum(int members) {
                askers.merge(Thread.currentThread(), 1, Integer::sum);
                return 0;
            }
        });
        askers.clear();
        assertThat(one.isQuorumHeld()).isTrue();
        assertThat(askers).isEmpty();
    }

}
