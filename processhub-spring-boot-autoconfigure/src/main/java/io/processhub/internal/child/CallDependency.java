package io.processhub.internal.child;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * A call that a child has made and may wait for. It forms an edge of the wait-for graph
 * that is used for deadlock detection.
 */
public final class CallDependency {

    private final String id = Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final OutgoingCall call;

    private final Transport transport;

    private final CompletableFuture<@Nullable Object> future = new ObservedFuture<>(
            (thread, _) -> thread.beginWaiting(this));

    /**
     * Sends a control call to the callee, bypassing its queue, without awaiting a
     * response.
     */
    @FunctionalInterface
    public interface Transport {

        void send(String method, Map<String, String> context);

    }

    CallDependency(OutgoingCall call, Transport transport) {
        this.call = call;
        this.transport = transport;
    }

    CompletableFuture<@Nullable Object> future() {
        return this.future;
    }

    ChildKey target() {
        return this.call.key();
    }

    /**
     * Return a copy of the context with the ID by which the callee's mailbox recognizes
     * this call.
     */
    Map<String, String> tag(Map<String, String> context) {
        Map<String, String> tagged = new HashMap<>(context);
        tagged.put(DeadlockProbe.CALL_ID, this.id);
        return tagged;
    }

    /**
     * Forward a probe that has reached the thread waiting for this call, or start one.
     */
    void probe(DeadlockProbe probe) {
        if (this.future.isDone()) {
            return;
        }
        if (!probe.contains(this.id)) {
            this.transport.send(DeadlockProbe.PROBE, probe.then(this.id, target().value()).write());
        }
        else if (probe.hops().getFirst().callId().equals(this.id) && probe.failsFirstCall()) {
            fail(probe);
        }
    }

    private void fail(DeadlockProbe cycle) {
        String message = "Deadlock: the calls " + cycle.describeCycle() + " wait for each other. This call was not"
                + " executed. Make one of the calls without waiting for its result, or mark the child @Concurrent.";
        if (cycle.hops().getFirst().state() == DeadlockProbe.State.QUEUED) {
            // Only the mailbox can guarantee that the call does not start later.
            this.transport.send(DeadlockProbe.CANCEL,
                    Map.of(DeadlockProbe.CALL_ID, this.id, DeadlockProbe.MESSAGE, message));
        }
        else {
            this.call.expire();
            this.call.fail(Reason.OVERLOADED, message);
        }
    }

}
