package io.processhub.internal.hub;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.runtime.StateClaim;
import io.processhub.internal.runtime.StateStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Holds up a member as a pause of its JVM does, but for its children: the hub's loop gets
 * no further than the next thing it does, and no state reaches the store. The children,
 * and the calls to them, go on, and so find out by themselves that their lease is over.
 */
final class Holdup {

    private final String loop;

    private volatile CompletableFuture<Void> over = CompletableFuture.completedFuture(null);

    /** Nothing is held up yet. */
    Holdup(String hubId) {
        this.loop = "processhub-" + hubId;
    }

    /** Answers what ends it, also if it is complete already. */
    synchronized CompletableFuture<Void> begin() {
        if (this.over.isDone()) {
            this.over = new CompletableFuture<>();
        }
        return this.over;
    }

    private void await() {
        this.over.join();
    }

    /** Threads of Hazelcast, and of callers, must not be blocked. */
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
            public void send(Map<String, List<Message>> mail) {
                awaitOnLoop();
                cluster.send(mail);
            }

            @Override
            public void remove(String node) {
                cluster.remove(node);
            }

            @Override
            public boolean isIdle() {
                return cluster.isIdle();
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
            public CompletionStage<StoredState> open(StateClaim claim) {
                await();
                return store.open(claim);
            }

            @Override
            public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
                await();
                return store.save(claim, version, bytes);
            }

            @Override
            public CompletionStage<?> forget(ChildKey key, long epoch) {
                return store.forget(key, epoch);
            }

        };
    }

}
