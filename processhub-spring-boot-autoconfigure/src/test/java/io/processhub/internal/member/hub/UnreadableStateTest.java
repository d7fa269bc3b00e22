package io.processhub.internal.member.hub;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.internal.execution.child.LeaseDeadline;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.TestStates;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.runtime.StoredState;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestStateSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests states that can be serialized but not deserialized. */
@Tag("state")
class UnreadableStateTest {

    private static final ChildKey KEY = new ChildKey("a");

    private static final String OF_ANOTHER_VERSION = "{\"count\": \"many\"}";

    private final MemoryStateStore store = new MemoryStateStore();

    private final Checkpoints checkpoints = new Checkpoints(
            TestStateSettings.of(this.store, new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT));

    /** Has only a private constructor, like a class that is created by a builder. */
    static final class Built {

        private final String name;

        private Built(String name) {
            this.name = name;
        }

        public String getName() {
            return this.name;
        }

    }

    @Test
    void stateThatCannotBeDeserializedIsNotSaved() {
        for (int i = 0; i < 2; i++) {
            assertThatExceptionOfType(ChildStateException.class)
                .isThrownBy(() -> this.checkpoints.bytes().write(KEY, new Built("x"), Built.class))
                .withMessageStartingWith("state of child 'a': " + Built.class.getName()
                        + " can be serialized but not deserialized, so it was not saved: ")
                .withMessageContaining(" cannot be created from JSON. Use a record");
        }
    }

    @Test
    void unreadableStoredStateIsRetainedAndFailsTheStart() {
        assertThatExceptionOfType(ChildStateException.class).isThrownBy(() -> begin(new Counting(false)))
            .withMessageContaining("cannot be read as " + Count.class.getName())
            .withMessageContaining("many")
            .withMessageContaining("The checkpoint is retained");
        assertThat(new String(Objects.requireNonNull(storedBytes()), StandardCharsets.UTF_8))
            .isEqualTo(OF_ANOTHER_VERSION);
    }

    @Test
    void childMayStartWithoutUnreadableState() throws Exception {
        Counting counting = new Counting(true);
        HandoverBinding state = begin(counting);
        assertThat(counting.imported).isEmpty();
        state.checkpoint(new Count(1));
        state.state().end(() -> false);
        assertThat(new String(Objects.requireNonNull(storedBytes()), StandardCharsets.UTF_8))
            .isEqualTo("{\"count\":1}");
    }

    private byte @Nullable [] storedBytes() {
        return Objects.requireNonNull(this.store.find(KEY)).bytes();
    }

    private HandoverBinding begin(Counting bean) throws InterruptedException {
        this.store.write(KEY, new StoredState(1, 1, 1, OF_ANOTHER_VERSION.getBytes(StandardCharsets.UTF_8)));
        MonotonicClock clock = new MonotonicClock();
        LeaseDeadline lease = new LeaseDeadline(clock);
        lease.renew(clock.instant().plus(Duration.ofDays(1)));
        return TestStates.restore(TestChildTypes.instanceOf(bean), new StateClaim(KEY, 1, 1), this.checkpoints, lease);
    }

    record Count(int count) {
    }

    private static final class Counting implements ChildProcess<Void>, Handover<Count> {

        private final boolean beginsAnew;

        private final List<Count> imported = new ArrayList<>();

        Counting(boolean beginsAnew) {
            this.beginsAnew = beginsAnew;
        }

        @Override
        public void run(ChildContext<Void> child) {
        }

        @Override
        public Count exportState() {
            return new Count(0);
        }

        @Override
        public void importState(Count state) {
            this.imported.add(state);
        }

        @Override
        public boolean beginsWithout(ChildStateException unreadable) {
            return this.beginsAnew;
        }

    }

}
