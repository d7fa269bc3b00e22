package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.RestartPolicy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the request sequence numbers of a member that starts at the address of one that
 * has just stopped.
 */
@Tag("cluster")
class FirstSequenceTest {

    private static final long FIRST = 1L << 40;

    private final List<Long> numbers = new ArrayList<>();

    private final HubCoordinator coordinator = new HubCoordinator(
            new HubSettings("hub", new ConsistentHashing(), new Singularity(), new ColdSwap(), new PubSub(),
                    new MajorityQuorum(1, true), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT),
            A, new RegistryView(), (kind) -> true, FIRST);

    /**
     * Process the inputs, and return the messages that the member sends to itself as new
     * inputs.
     */
    private List<CoordinatorInput> hear(List<CoordinatorInput> signals, Instant now) {
        List<CoordinatorInput> next = new ArrayList<>();
        for (Effect effect : this.coordinator.on(signals, now, Outbox.BATCH.get())) {
            if (effect instanceof Effect.Send send && send.node().equals(A.node())) {
                next.add(new CoordinatorInput.Received(send.message()));
                if (send.message() instanceof VotingMessage.LeaseRequest request) {
                    this.numbers.add(request.sequence());
                }
            }
        }
        return next;
    }

    @Test
    void sequenceNumbersDoNotOverlapWithThoseOfThePreviousMember() {
        Instant now = Instant.parse("2026-01-01T00:00:00Z");
        List<CoordinatorInput> signals = List.of(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node())));
        for (int i = 0; i < 200 && this.numbers.size() < 3; i++) {
            now = now.plus(Duration.ofMillis(50));
            List<CoordinatorInput> next = new ArrayList<>(hear(signals, now));
            next.add(new CoordinatorInput.Tick());
            signals = next;
        }
        assertThat(this.numbers).hasSizeGreaterThanOrEqualTo(3).allMatch((number) -> number > FIRST).isSorted();
    }

}
