package io.processhub.internal.support.json;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

import io.processhub.CallOptions;
import io.processhub.HubEntity;
import io.processhub.IdempotencyConflictException;
import io.processhub.State;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests an idempotency key that is repeated with the same elements in another order. */
@Tag("transactions")
class ReorderedArgumentsTest {

    private static final List<Posting> POSTINGS = List.of(new Debit(1), new Credit(1));

    @Test
    void reorderedListConflicts() {
        assertConflict(Ledger::post);
        assertConflict((ledger, all) -> ledger.post(List.of(new Batch(all))));
        assertConflict((ledger, all) -> ledger.postSet(Set.of(new Batch(all))));
        assertConflict((ledger, all) -> ledger.postMap(Map.of("a", Optional.of(all.toArray(Posting[]::new)))));
    }

    @Test
    void reorderedSetOrMapIsReplayed() {
        assertReplay((ledger, all) -> ledger.postSet(new LinkedHashSet<>(all)));
        assertReplay((ledger, all) -> ledger
            .post(List.of(new Debit(2), new Pool(new LinkedHashSet<>(all), new LinkedHashSet<>(all)))));
        assertReplay((ledger, all) -> {
            Map<String, Optional<Posting[]>> map = new LinkedHashMap<>();
            all.forEach((one) -> map.put(one.toString(), Optional.of(POSTINGS.toArray(Posting[]::new))));
            return ledger.postMap(map);
        });
    }

    private static void assertConflict(BiFunction<Ledger, List<Posting>, Integer> call) {
        try (ChildTestKit kit = ChildTestKit.entity(Book.class, "1").start()) {
            assertThat(call.apply(keyed(kit), POSTINGS)).isEqualTo(1);
            kit.passivate();
            assertThatThrownBy(() -> assertThat(call.apply(keyed(kit), POSTINGS.reversed())).isNotNull())
                .isInstanceOf(IdempotencyConflictException.class);
            assertThat(call.apply(keyed(kit), POSTINGS)).isEqualTo(1);
        }
    }

    private static void assertReplay(BiFunction<Ledger, List<Posting>, Integer> call) {
        try (ChildTestKit kit = ChildTestKit.entity(Book.class, "1").start()) {
            assertThat(call.apply(keyed(kit), POSTINGS)).isEqualTo(1);
            assertThat(call.apply(keyed(kit), POSTINGS.reversed())).isEqualTo(1);
        }
    }

    private static Ledger keyed(ChildTestKit kit) {
        return kit.client(Ledger.class, CallOptions.idempotent("key"));
    }

    sealed interface Posting {

    }

    record Debit(int cents) implements Posting {
    }

    record Credit(int cents) implements Posting {
    }

    record Batch(List<Posting> all) implements Posting {
    }

    record Pool(Set<Posting> set, Collection<Posting> collection) implements Posting {
    }

    interface Ledger {

        int post(List<Posting> all);

        int postSet(Set<Posting> all);

        int postMap(Map<String, Optional<Posting[]>> all);

    }

    @HubEntity("book")
    record Book(State<Integer> calls) implements Ledger {

        @Override
        public int post(List<Posting> all) {
            return this.calls.update(0, (count) -> count + 1);
        }

        @Override
        public int postSet(Set<Posting> all) {
            return post(List.of());
        }

        @Override
        public int postMap(Map<String, Optional<Posting[]>> all) {
            return post(List.of());
        }

    }

}
