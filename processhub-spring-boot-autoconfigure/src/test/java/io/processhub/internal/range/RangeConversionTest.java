package io.processhub.internal.range;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.entity.Reactivation;
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.store.StateStore;
import io.processhub.runtime.StoredState;
import io.processhub.support.ReadOnlyStateStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("entities")
class RangeConversionTest {

    @Test
    void aPendingStopIsNotRepeated() {
        RegistryView view = new RegistryView();
        Queue<ChildKey> stopped = new ConcurrentLinkedQueue<>();
        RangeConversion conversion = new RangeConversion(
                new RangeRules(new MemberId("self"), view, List::of, () -> false), (_) -> false, null, () -> true,
                (keys) -> {
                    stopped.addAll(keys);
                    return new CompletableFuture<>();
                }, null);
        List<ChildKey> ranges = EntityRanges.allOf("note").subList(0, 2);
        for (ChildKey range : ranges) {
            view.apply(new ChildRecord(EntityRanges.spec("note", range), 1, 1, List.of(), 1, 0));
            await().until(() -> conversion.convert() && stopped.contains(range));
        }
        assertThat(stopped).containsExactlyElementsOf(ranges);
    }

    @Test
    void theListOfARangeThatOutlastsItsStopIsReadAfterItsRelease() {
        Member self = new Member(new MemberId("self"), "self", "self");
        ChildKey range = EntityRanges.allOf("note").getFirst();
        ChildSpec spec = EntityRanges.spec("note", range);
        List<Claim> claims = List.of(new Claim(self.id(), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null));
        RegistryView view = new RegistryView();
        view.apply(new ChildRecord(spec, 1, 1, claims, 1, 0));
        Queue<ChildKey> read = new ConcurrentLinkedQueue<>();
        StateStore store = new ReadOnlyStateStore() {

            @Override
            public @Nullable StoredState peek(ChildKey key) {
                read.add(key);
                return null;
            }

        };
        RangeConversion conversion = new RangeConversion(
                new RangeRules(self.id(), view, () -> List.of(self), () -> false), (_) -> true, store, () -> true,
                (_) -> CompletableFuture.completedFuture(view.apply(new ChildRecord(spec, 1, 2, claims, 1, 5))), null);

        await().until(() -> !conversion.convert());
        assertThat(read).isEmpty();

        view.apply(new ChildRecord(spec, 1, 3, List.of(), 1, 5));
        await().until(() -> !conversion.convert() && read.contains(range));
    }

    @Test
    @Tag("extended")
    void listedEntityIsActivatedIfTheCallThatStartedItNeverArrives() {
        Member self = new Member(new MemberId("self"), "self", "self");
        ChildKey entity = EntityKeys.of("note", "started");
        ChildSpec range = EntityRanges.spec(entity);
        RegistryView view = new RegistryView();
        view.apply(new ChildRecord(range, 1, 1, List.of(), 1, 0));
        view.apply(new ChildRecord(EntityKeys.spec(entity), 1, 1,
                List.of(new Claim(self.id(), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null)), 2, 0));
        StateStore store = new ReadOnlyStateStore() {

            @Override
            public StoredState peek(ChildKey key) {
                return new StoredState(1, 1, 1, ("[\"" + entity.value() + "\"]").getBytes(StandardCharsets.UTF_8));
            }

        };
        CompletableFuture<ChildKey> called = new CompletableFuture<>();
        BackgroundWork background = new BackgroundWork(() -> false);
        RangeConversion conversion = new RangeConversion(
                new RangeRules(self.id(), view, () -> List.of(self), () -> false), (_) -> true, store, () -> true,
                (_) -> CompletableFuture.completedFuture(view.apply(new ChildRecord(range, 1, 2, List.of(), 1, 5))),
                new Reactivation(background, (key, _, _, _) -> {
                    called.complete(key);
                    return new CompletableFuture<>();
                }));
        try {
            conversion.convert();
            await().until(called::isDone);
            assertThat(called).isCompletedWithValue(entity);
        }
        finally {
            background.close(new IllegalStateException("The test has ended"));
        }
    }

    @Test
    void entityThatIsDeletedDuringItsStopIsNotReactivated() {
        Member self = new Member(new MemberId("self"), "self", "self");
        ChildKey deleted = EntityKeys.of("note", "deleted");
        ChildKey stopped = EntityKeys.of("note", "stopped");
        RegistryView view = new RegistryView();
        List<Claim> claims = List.of(new Claim(self.id(), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null));
        Queue<ChildKey> called = new ConcurrentLinkedQueue<>();
        RangeConversion conversion = new RangeConversion(
                new RangeRules(self.id(), view, () -> List.of(self), () -> true), (_) -> true, null, () -> true,
                (keys) -> CompletableFuture.completedFuture(view.apply(new RegistryCommand.Complete(keys.getFirst(),
                        self.id(), 1, 5, keys.contains(deleted) ? Ending.DELETED : Ending.COMPLETED)
                    .apply(view.get(keys.getFirst())))),
                new Reactivation(null, (key, _, _, _) -> CompletableFuture.completedFuture(called.add(key))));

        for (ChildKey entity : List.of(deleted, stopped)) {
            view.apply(new ChildRecord(EntityKeys.spec(entity), 1, 1, claims, 1, 0));
            await().until(() -> !conversion.convert());
        }

        await().until(() -> called.contains(stopped));
        assertThat(called).containsExactly(stopped);
    }

}
