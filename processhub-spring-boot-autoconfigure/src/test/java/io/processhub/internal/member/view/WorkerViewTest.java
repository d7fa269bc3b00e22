package io.processhub.internal.member.view;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.internal.execution.query.Watches;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.partition.Divergence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
class WorkerViewTest {

    private final Queue<Message.PollWorker> polls = new ConcurrentLinkedQueue<>();

    private final Cluster recording = (Cluster) Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[] { Cluster.class }, (_, _, arguments) -> this.polls.add((Message.PollWorker) arguments[1]));

    @Test
    void theRegistryIsRequestedAgainOnlyAfterAResponse() {
        HubSettings settings = new HubSettings("hub", new ConsistentHashing(), new Singularity(), new ColdSwap(),
                new PubSub(), new Divergence(), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT);
        Watches watches = new Watches(null, (_) -> Optional.empty(), (_) -> Optional.empty(), (_) -> true, (_) -> {
        });
        WorkerView view = new WorkerView(
                new HubSetup(settings, this.recording, null, null, null, null, null, null, null, null, watches, false),
                new Member(new MemberId("self"), "own", "self"));
        view.nodesChanged("own", List.of("other"));
        view.receive(new Message.WorkerStatus(new Member(new MemberId("worker"), "other", "worker"), true, Map.of(),
                Map.of(), false, null, Map.of(), null));
        try (Scheduler scheduler = new Scheduler("test")) {
            view.job().start(scheduler);
            awaitPolls(view);
            assertThat(this.polls).filteredOn((poll) -> !poll.digest().isEmpty()).hasSize(1);
            view.receive(new Message.RegistryBuckets(List.of(), List.of(), true));
            awaitPolls(view);
            assertThat(this.polls).filteredOn((poll) -> !poll.digest().isEmpty()).hasSize(2);
        }
    }

    private void awaitPolls(WorkerView view) {
        int expected = this.polls.size() + 3;
        await().until(() -> {
            view.job().runWithin(Duration.ZERO);
            return this.polls.size() >= expected;
        });
    }

}
