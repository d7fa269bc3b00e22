package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RestartPolicy;
import io.processhub.StartResult;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a single member whose partition tolerance strategy throws. */
@Tag("quorum")
class BrokenQuorumTest {

    private static final Member SELF = CoordinatorHarness.A;

    private final FailingStrategy strategy = new FailingStrategy();

    private final HubCoordinator coordinator = new HubCoordinator(
            new HubSettings("hub", new ConsistentHashing(), new Singularity(), new ColdSwap(), new PubSub(),
                    this.strategy, LeaseSettings.DEFAULT, RestartPolicy.DEFAULT),
            SELF, new RegistryView(), (kind) -> true, 0);

    private final List<CoordinatorInput> coming = new ArrayList<>();

    private final List<Effect> reports = new ArrayList<>();

    private final List<StartResult> answers = new ArrayList<>();

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private static final class FailingStrategy implements PartitionToleranceStrategy {

        private boolean broken;

        @Override
        public int quorum(int members) {
            require();
            return members / 2 + 1;
        }

        @Override
        public Optional<Duration> memory() {
            require();
            return Optional.empty();
        }

        @Override
        public boolean startupConfirm() {
            require();
            return false;
        }

        private void require() {
            if (this.broken) {
                throw new IllegalStateException("no idea");
            }
        }

    }

    /** Advance time, and deliver the messages that the member sends to itself. */
    private void pass(Duration time) {
        Instant end = this.now.plus(time);
        while (this.now.isBefore(end)) {
            this.now = this.now.plusMillis(50);
            this.coming.add(new CoordinatorInput.Tick());
            List<Effect> effects = this.coordinator.on(List.copyOf(this.coming), this.now, Outbox.BATCH.get());
            this.coming.clear();
            for (Effect effect : effects) {
                if (effect instanceof Effect.Send send && send.node().equals(SELF.node())) {
                    this.coming.add(new CoordinatorInput.Received(send.message()));
                }
                else if (effect instanceof Effect.LogFailure) {
                    this.reports.add(effect);
                }
                else if (effect instanceof Effect.CompleteStart start) {
                    this.answers.add(start.result());
                }
            }
        }
    }

    @Test
    void startBeforeTheFirstQuorumCompletesEvenIfTheStrategyThrows() {
        ChildSpec child = CoordinatorHarness.spec(0);
        this.strategy.broken = true;
        this.coming.add(new CoordinatorInput.Start(1, List.of(child), List.of(), true, Duration.ofSeconds(2), false,
                false, false));
        pass(Duration.ofSeconds(3));
        assertThat(this.reports).isNotEmpty();
        assertThat(this.answers).singleElement()
            .satisfies((answer) -> assertThat(answer.errors()).singleElement().isInstanceOf(ChildError.NoQuorum.class));
    }

    @Test
    void strategyFailureIsReportedAndTheLeaseIsStillRenewed() {
        this.coming.add(new CoordinatorInput.NodesChanged(SELF.node(), List.of(SELF.node())));
        pass(Duration.ofSeconds(10));
        assertThat(this.coordinator.quorum().held()).isTrue();
        assertThat(this.reports).isEmpty();
        this.strategy.broken = true;
        pass(Duration.ofSeconds(10));
        assertThat(this.reports).isNotEmpty();
        assertThat(this.coordinator.quorum().held()).isTrue();
    }

}
