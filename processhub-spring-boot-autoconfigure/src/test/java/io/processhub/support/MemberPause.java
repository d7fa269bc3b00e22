package io.processhub.support;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateStore;
import org.jspecify.annotations.Nullable;

import static org.awaitility.Awaitility.await;

/**
 * Simulates a JVM pause for a member but not for its children. The hub's loop blocks at
 * its next cluster or registry operation, and no state reaches the store. The children
 * and their calls continue, so they must detect the expired lease themselves.
 */
public final class MemberPause {

    private final String loop;

    private volatile CompletableFuture<Void> pauseEnded = CompletableFuture.completedFuture(null);

    MemberPause(String hubId) {
        this.loop = "processhub-" + hubId;
    }

    /**
     * Begin a pause unless one is in progress, and return the future that ends it when
     * completed.
     */
    public synchronized CompletableFuture<Void> begin() {
        if (this.pauseEnded.isDone()) {
            this.pauseEnded = new CompletableFuture<>();
        }
        return this.pauseEnded;
    }

    private void await() {
        this.pauseEnded.join();
    }

    /** Block only the hub's loop. Hazelcast threads and callers must not be blocked. */
    private void awaitOnLoop() {
        if (Thread.currentThread().getName().equals(this.loop)) {
            await();
        }
    }

    Cluster cluster(Cluster cluster) {
        return new Cluster() {

            @Override
            public void open(Listener listener) {
                cluster.open(listener);
            }

            @Override
            public void close() {
                cluster.close();
            }

            @Override
            public String node() {
                return cluster.node();
            }

            @Override
            public boolean mayHaveNode(String node) {
                return cluster.mayHaveNode(node);
            }

            @Override
            public String address() {
                return cluster.address();
            }

            @Override
            public Instant time() {
                return cluster.time();
            }

            @Override
            public List<String> unreachedPeers() {
                return cluster.unreachedPeers();
            }

            @Override
            public Map<String, Duration> silentNodes() {
                return cluster.silentNodes();
            }

            @Override
            public void send(Map<String, List<Message>> mail) {
                awaitOnLoop();
                cluster.send(mail);
            }

            @Override
            public void send(String node, Message message) {
                send(Map.of(node, List.of(message)));
            }

            @Override
            public void remove(String node) {
                cluster.remove(node);
            }

            @Override
            public boolean isIdle() {
                return cluster.isIdle();
            }

            @Override
            public InetAddress inetAddress() {
                return InetAddress.getLoopbackAddress();
            }

            @Override
            public void forget(String node) {
            }

            @Override
            public void prefer(MergePreference preference) {
            }

            @Override
            public Duration roundTrip() {
                return Duration.ZERO;
            }

            @Override
            public boolean isMerging() {
                return false;
            }

            @Override
            public boolean isCallOnly() {
                return false;
            }

            @Override
            public SharedTexts texts() {
                return LocalTexts.create();
            }

        };
    }

    RegistryMap map(RegistryMap map) {
        return new RegistryMap() {

            @Override
            public CompletionStage<List<@Nullable ChildRecord>> apply(List<RegistryCommand> commands) {
                awaitOnLoop();
                return map.apply(commands);
            }

            @Override
            public CompletionStage<CoordinatorInput.Scanned> scan(RegistryView view, Instant expiredBefore,
                    Set<String> others) {
                awaitOnLoop();
                return map.scan(view, expiredBefore, others);
            }

        };
    }

    StateStore store(StateStore store) {
        return new StateStore() {

            @Override
            public CompletionStage<StateCopy> open(StateClaim claim) {
                await();
                return store.open(claim);
            }

            @Override
            public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
                await();
                return store.save(claim, version, bytes);
            }

            @Override
            public CompletionStage<?> delete(ChildKey key, long epoch) {
                return store.delete(key, epoch);
            }

        };
    }

}
