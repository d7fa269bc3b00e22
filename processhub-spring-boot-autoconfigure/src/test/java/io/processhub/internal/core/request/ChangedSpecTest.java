package io.processhub.internal.core.request;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildError;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.UpdateResult;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests updating the spec of a running child. */
@Tag("supervision")
class ChangedSpecTest {

    private static final ChildSpec CHILD = CoordinatorHarness.spec(0);

    private static final ChildSpec RENAMED = CHILD.tag("new").metadata("owner", "somebody");

    private static final ChildSpec CHANGED = CHILD.args(new Json("1"));

    private static UpdateResult change(CoordinatorHarness one, ChildSpec... specs) {
        one.receive(new CoordinatorInput.Update(5, List.of(specs), List.of(), Duration.ofSeconds(10)));
        one.completeMapCalls();
        return one.take(Effect.CompleteUpdate.class).getFirst().result();
    }

    private static ChildRecord changed(ChildSpec spec, long revision, ChildRecord row) {
        return Objects.requireNonNull(new RegistryCommand.ChangeSpec(spec, revision).apply(row));
    }

    @Test
    void changingTagsOrMetadataDoesNotRestartTheChild() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        assertThat(change(one, RENAMED).updated()).containsExactly(CHILD.key());
        assertThat(one.inMap(CHILD).spec()).isEqualTo(RENAMED);
        assertThat(one.takeAll()).noneMatch((effect) -> effect instanceof Effect.StopChild
                || effect instanceof Effect.StartChild || effect instanceof Effect.FreezeChild);
    }

    @Test
    void changingArgumentsRestartsTheChildOnce() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        change(one, CHANGED);
        assertThat(one.endStopped()).hasSize(1);
        List<Effect.StartChild> starts = one.take(Effect.StartChild.class);
        assertThat(starts).singleElement().satisfies((start) -> {
            assertThat(start.spec()).isEqualTo(CHANGED);
            assertThat(start.claim().incarnation()).isEqualTo(2);
        });
        one.completeMapCalls();
        one.tickAfter(Duration.ofSeconds(30));
        assertThat(one.endStopped()).isEmpty();
    }

    @Test
    void restartAttemptsAHandoverAndFallsBackToAStop() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(new HotSwap(true)), 20);
        ChildSpec changed = CoordinatorHarness
            .ownedBy(CoordinatorHarness.A, 20, CoordinatorHarness.A, CoordinatorHarness.B)
            .getFirst()
            .args(new Json("1"));
        change(one, changed);
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        assertThat(freeze.forced()).isTrue();
        one.receive(new CoordinatorInput.MoveRejected(freeze.key(), freeze.epoch(), freeze.incarnation(), false,
                "it is too large"));
        assertThat(one.endStopped()).hasSize(1);
        assertThat(one.take(Effect.StartChild.class)).singleElement()
            .satisfies((start) -> assertThat(start.spec()).isEqualTo(changed));
    }

    @Test
    void updateRestartsAParkedChild() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        for (int start = 1; start <= 3; start++) {
            one.fails(CHILD, 10, start);
            one.completeMapCalls();
            one.tickAfter(Duration.ofSeconds(1));
        }
        one.completeMapCalls();
        one.takeAll();
        change(one, CHANGED);
        assertThat(one.take(Effect.StartChild.class)).singleElement()
            .satisfies((start) -> assertThat(start.spec()).isEqualTo(CHANGED));
    }

    @Test
    void updateFailsForAnUnknownChildOrADifferentType() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        assertThat(change(one, CoordinatorHarness.spec(1)).errors())
            .containsExactly(new ChildError.NotFound(CoordinatorHarness.spec(1).key()));
        assertThat(change(one, ChildSpec.of(CHILD.key().value(), "other", Json.NULL)).errors()).singleElement()
            .satisfies((error) -> assertThat(error.message()).contains("the type cannot be changed from worker"));
        assertThat(one.inMap(CHILD).spec()).isEqualTo(CHILD);
    }

    @Test
    void updateIsRetriedWhenTheStoredRevisionIsAheadOfTheLocalClock() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        long ahead = one.now().plusSeconds(100).toEpochMilli();
        one.inMap(changed(RENAMED, ahead, one.inMap(CHILD)));
        one.receive(new CoordinatorInput.Update(5, List.of(CHANGED), List.of(), Duration.ofSeconds(10)));
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteUpdate.class)).isEmpty();
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteUpdate.class)).hasSize(1);
        assertThat(one.inMap(CHILD).spec()).isEqualTo(CHANGED);
        assertThat(one.inMap(CHILD).revision()).isGreaterThan(ahead);
    }

    @Test
    void lateUpdateDoesNotOverwriteANewerOne() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.receive(new CoordinatorInput.Update(5, List.of(CHANGED), List.of(), Duration.ofSeconds(10)));
        RegistryCommand late = one.take(Effect.CallMap.class).getFirst().commands().getFirst();
        ChildRecord changed = changed(CHANGED, one.now().toEpochMilli() + 1, one.inMap(CHILD));
        ChildRecord next = changed(RENAMED, one.now().toEpochMilli() + 2, changed);
        assertThat(late.apply(next)).isSameAs(next);
    }

    @Test
    void updateTimesOutWhenTheMapResponseIsLost() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.receive(new CoordinatorInput.Update(5, List.of(CHANGED), List.of(), Duration.ofSeconds(10)));
        one.receive(new CoordinatorInput.MapFailed(one.take(Effect.CallMap.class).getFirst().call(), "no answer"));
        one.tickAfter(Duration.ofSeconds(10));
        assertThat(one.take(Effect.CompleteUpdate.class).getFirst().result().errors()).singleElement()
            .isInstanceOf(ChildError.TimedOut.class);
    }

}
