package io.processhub.support;

import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeState;
import com.hazelcast.internal.nio.Packet;

import org.springframework.test.util.ReflectionTestUtils;

/**
 * Delays the packets that the Hazelcast members in this JVM receive over sockets, in
 * order and without limiting the throughput. Opening and closing a connection is not
 * delayed.
 */
public final class NetworkDelay implements AutoCloseable {

    private final Set<Object> dispatchers = Collections.newSetFromMap(new IdentityHashMap<>());

    private volatile long oneWayNanos;

    /**
     * Set the round-trip time between all running members. Call it again after another
     * member has started.
     */
    public synchronized void setRoundTrip(Duration roundTrip) {
        this.oneWayNanos = roundTrip.toNanos() / 2;
        Hazelcast.getAllHazelcastInstances().forEach(this::install);
    }

    @SuppressWarnings("unchecked")
    private void install(HazelcastInstance member) {
        Node node = ((HazelcastInstanceProxy) member).getOriginal().node;
        Object dispatcher = node.getNodeEngine().getPacketDispatcher();
        if (!this.dispatchers.add(dispatcher)) {
            return;
        }
        Executor inOrder = new ThreadPoolExecutor(0, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("network-delay").factory());
        for (String field : List.of("operationExecutor", "responseHandler", "invocationMonitor", "eventService")) {
            Consumer<Packet> receiver = (Consumer<Packet>) Objects
                .requireNonNull(ReflectionTestUtils.getField(dispatcher, field));
            ReflectionTestUtils.setField(dispatcher, field, (Consumer<Packet>) (packet) -> {
                long due = System.nanoTime() + this.oneWayNanos;
                inOrder.execute(() -> {
                    while (due - System.nanoTime() > 0) {
                        LockSupport.parkNanos(due - System.nanoTime());
                    }
                    if (node.getState() != NodeState.SHUT_DOWN) {
                        receiver.accept(packet);
                    }
                });
            });
        }
    }

    /** End the delay. */
    @Override
    public void close() {
        this.oneWayNanos = 0;
    }

}
