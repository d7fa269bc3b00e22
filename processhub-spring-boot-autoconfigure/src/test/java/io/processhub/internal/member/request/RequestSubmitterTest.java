package io.processhub.internal.member.request;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.StartOptions;
import io.processhub.StartOptions.OnFailure;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.internal.Ownership;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.internal.member.loop.CoordinatorView;
import io.processhub.internal.member.loop.HubLoop;
import io.processhub.internal.member.loop.VoterFile;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.partition.Divergence;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.TestChildTypes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the rollback of a batch in which one child fails and the other starts. */
@Tag("supervision")
class RequestSubmitterTest {

    private static final ChildKey GOOD = ChildKey.of("good");

    private static final ChildKey BAD = ChildKey.of("bad");

    private static final MemberId SELF = new MemberId("a#1");

    private static final ChildError FAILURE = new ChildError.Refused(BAD, "it is bad");

    private final List<CoordinatorInput> signals = new ArrayList<>();

    private final RegistryView view = new RegistryView();

    private final HubCoordinator coordinator = new HubCoordinator(
            new HubSettings("hub", new ConsistentHashing(), new Singularity(), new ColdSwap(), new PubSub(),
                    new Divergence(), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT),
            new Member(SELF, "node-a", "a"), this.view, (kind) -> true, 0);

    private final RequestGate gate = new RequestGate("hub", SELF,
            new CoordinatorView(this.coordinator, new HubLoop("hub", this.coordinator, InstantSource.system()),
                    new Ownership(new ConsistentHashing(), new Singularity(), this.view, (_) -> 0),
                    new VoterFile("hub", SELF, false)),
            false);

    private final RequestSubmitter requests = new RequestSubmitter("hub", this.gate, new TestChildTypes(),
            new HubStores(new MemoryStateStore()), this.view, Runnable::run, this.signals::add);

    @BeforeEach
    void open() {
        this.gate.open();
    }

    private CompletableFuture<StartResult> start() {
        return this.requests.start(
                List.of(ChildSpec.of(GOOD.value(), "idle", null), ChildSpec.of(BAD.value(), "idle", null)), List.of(),
                StartOptions.defaults().onFailure(OnFailure.ROLLBACK));
    }

    private void oneIsStarted() {
        Claim claim = new Claim(SELF, 1, Role.ACTIVE, Claim.State.STARTING, 1, null);
        this.requests.starts()
            .complete(((CoordinatorInput.Start) this.signals.getLast()).request(),
                    new StartResult(Map.of(GOOD, List.of(claim)), List.of(FAILURE), false));
    }

    private void stopEnds(ChildError... errors) {
        CoordinatorInput.Stop stop = (CoordinatorInput.Stop) this.signals.getLast();
        assertThat(stop.keys()).containsExactly(GOOD);
        this.requests.stops().complete(stop.request(), new StopResult(Map.of(), List.of(errors)));
    }

    @Test
    void rollbackSucceedsWhenStartedChildIsAlreadyRemoved() {
        CompletableFuture<StartResult> answer = start();
        oneIsStarted();
        assertThat(answer).isNotDone();
        stopEnds(new ChildError.NotFound(GOOD));
        assertThat(answer.join().rolledBack()).isTrue();
        assertThat(answer.join().errors()).containsExactly(FAILURE);
    }

    @Test
    void rollbackFailsWhenStopTimesOut() {
        CompletableFuture<StartResult> answer = start();
        oneIsStarted();
        ChildError late = new ChildError.TimedOut(GOOD, SELF.value());
        stopEnds(late);
        assertThat(answer.join().rolledBack()).isFalse();
        assertThat(answer.join().errors()).containsExactly(FAILURE, late);
    }

    @Test
    void rollbackFailsWhenHubNoLongerAcceptsStops() {
        CompletableFuture<StartResult> answer = start();
        this.gate.close();
        oneIsStarted();
        assertThat(answer.join().rolledBack()).isFalse();
        assertThat(answer.join().errors()).extracting(ChildError::key).containsExactly(BAD, GOOD);
        assertThat(answer.join().errors().getLast().message()).contains("could not be stopped again");
    }

}
