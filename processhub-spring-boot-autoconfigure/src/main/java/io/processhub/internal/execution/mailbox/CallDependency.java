package io.processhub.internal.execution.mailbox;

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
     * Sends a deadlock probe or a cancellation to the called child. The message bypasses
     * the child's queue, and no response is awaited.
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
     * Return a copy of the call's context entries with this call's ID added. The called
     * child's mailbox uses the ID to find the call when a probe arrives.
     */
    Map<String, String> tag(Map<String, String> context) {
        Map<String, String> tagged = new HashMap<>(context);
        tagged.put(DeadlockProbe.CALL_ID, this.id);
        return tagged;
    }

    /**
     * Forward a probe to the child that this call waits for. If the probe was started for
     * this call and has come back, the calls on its path are deadlocked, and one of them
     * is failed.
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
            // Let the called child's mailbox fail the call, because only the mailbox can
            // guarantee that a queued call never starts.
            this.transport.send(DeadlockProbe.CANCEL,
                    Map.of(DeadlockProbe.CALL_ID, this.id, DeadlockProbe.MESSAGE, message));
        }
        else {
            this.call.withdraw(Reason.OVERLOADED, message);
        }
    }

}
