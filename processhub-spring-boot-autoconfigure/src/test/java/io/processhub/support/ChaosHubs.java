package io.processhub.support;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.internal.hazelcast.HazelcastBackups;

/**
 * A test cluster in this JVM whose members can be paused, killed, drained and added while
 * {@link CountingChild} children run on them.
 */
public final class ChaosHubs extends TestHubs {

    private static final Pattern CHILD = Pattern.compile("\\bc\\d+\\b");

    private final CounterChecker counts = new CounterChecker();

    private final Queue<Integer> portsOfKilled = new ArrayDeque<>();

    public ChaosHubs(RedundancyStrategy redundancy, PartitionToleranceStrategy tolerance) {
        super(redundancy, tolerance);
        arbitratedBy(H2Databases.arbiters("test"));
        disableQuarantine();
        // Pauses must be able to outlast the lease.
        withShortLease();
    }

    public CounterChecker counts() {
        return this.counts;
    }

    @Override
    public TestMember join() throws InterruptedException {
        return join("counter", (workers) -> new CountingChild(this.counts, workers));
    }

    /** Reuse the address of a killed member, because voters are identified by address. */
    @Override
    Config hazelcastConfig() {
        Config config = super.hazelcastConfig();
        if (!this.portsOfKilled.isEmpty()) {
            ((ServerSocketEndpointConfig) Objects
                .requireNonNull(config.getAdvancedNetworkConfig().getEndpointConfigs().get(EndpointQualifier.MEMBER)))
                .setPort(this.portsOfKilled.remove());
        }
        return config;
    }

    /**
     * Make the member pausable, and discard its events, which a long run would pile up.
     */
    @Override
    protected Parts customize(Parts parts, MemberPause pause) {
        return new Parts(pause.cluster(parts.cluster()), pause.map(parts.map()),
                pause.store(this.counts.watched(parts.store())), (event) -> {
                });
    }

    @Override
    void awaitJoined() {
        // Do not wait: other members may be paused, leaving or in another JVM.
    }

    @Override
    public void kill(TestMember member) {
        members().remove(member);
        this.counts.setUnreliable(!HazelcastBackups.areComplete(member.instance));
        this.counts.kill(member.workers);
        this.portsOfKilled.add(member.instance.getCluster().getLocalMember().getAddress().getPort());
        member.kill();
        this.counts.setUnreliable(false);
        // Stop the hub too, so that its resources do not accumulate in a long run.
        Thread.startVirtualThread(() -> member.stopHub(Duration.ofMillis(1)));
    }

    /** Drain and shut down a member asynchronously. */
    public CompletableFuture<Void> leaveAsync(TestMember member) {
        members().remove(member);
        return CompletableFuture.runAsync(() -> {
            member.stopHub(Duration.ofSeconds(30));
            member.instance.shutdown();
        }, Thread::startVirtualThread);
    }

    /**
     * Describe each member's view of the cluster and of the first three children
     * mentioned in a failure message.
     */
    public String describe(String complaint) {
        List<String> ids = CHILD.matcher(complaint).results().map(MatchResult::group).distinct().limit(3).toList();
        StringBuilder text = new StringBuilder();
        for (TestMember member : members()) {
            text.append("%n%s sees %d members on %d nodes, %s".formatted(member.id(), member.hub.members().size(),
                    member.instance.getCluster().getMembers().size(), member.hub.quorum()));
            ids.forEach((id) -> text.append("%n  %s runs here: %s, %s".formatted(id,
                    member.workers.running().containsKey(ChildKey.of(id)), member.template.find(id))));
        }
        return text.toString();
    }

}
