package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.processhub.ChildKey;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Hazelcast flushes its write-behind queue one entry at a time when it shuts down. */
@Tag("state")
@Tag("database")
@Tag("variation")
class ShutdownFlushTest {

    private final List<Set<ChildKey>> transactions = new CopyOnWriteArrayList<>();

    private final ShutdownFlush flush = new ShutdownFlush(Duration.ofMinutes(1));

    private final StateMapStore store = new StateMapStore(new Database(), this.flush, false);

    private void shutDown(List<String> children, int stateSize) {
        this.flush.stateChanged(new LifecycleEvent(LifecycleState.SHUTTING_DOWN));
        children.forEach((child) -> this.store.store(new StateKey(ChildKey.of(child)),
                new StateEntry(new StoredState(1, 1, 1, new byte[stateSize]))));
        this.flush.stateChanged(new LifecycleEvent(LifecycleState.SHUTDOWN));
    }

    private static List<String> children(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    @Test
    void smallStatesShareTransactions() {
        shutDown(children(450), 10);
        assertThat(this.transactions).extracting(Set::size).containsExactly(200, 200, 50);
    }

    @Test
    void largeStatesAreSpreadOverTransactions() {
        shutDown(children(6), 1 << 20);
        assertThat(this.transactions).extracting(Set::size).containsExactly(4, 2);
    }

    @Test
    void rejectedStateDoesNotPreventSavingOthers() {
        shutDown(List.of("a", "rejected", "b"), 10);
        assertThat(this.transactions).containsExactly(Set.of(ChildKey.of("a")), Set.of(ChildKey.of("b")));
    }

    private final class Database implements DurableStates {

        @Override
        public @Nullable StoredState load(ChildKey key) {
            return null;
        }

        @Override
        public void save(Map<ChildKey, StoredState> states) {
            if (states.containsKey(ChildKey.of("rejected"))) {
                throw new NotStoredException("The state is too large");
            }
            ShutdownFlushTest.this.transactions.add(Set.copyOf(states.keySet()));
        }

        @Override
        public void forget(Collection<ChildKey> keys) {
        }

    }

}
