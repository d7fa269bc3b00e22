package io.processhub.internal.member.hosting;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Takes this member out of a hub in order: it rejects requests, drains the children, and
 * gives up its vote.
 */
public final class Departure {

    private static final Logger log = EscapingLogger.of(Departure.class);

    /** How long the final request may take if the arbiter has already failed. */
    private static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(2);

    private final HubSetup setup;

    private final MemberContext member;

    private final Runnable onLeaving;

    private final Drain drain;

    /**
     * Whether the handover of the children has begun. Guarded by the lock of
     * {@code HubLifecycle}.
     */
    private boolean handedOver;

    public Departure(HubSetup setup, MemberContext member, Drain drain, Runnable onLeaving) {
        this.setup = setup;
        this.member = member;
        this.drain = drain;
        this.onLeaving = onLeaving;
    }

    /**
     * Hand the children to other members, but stay in the hub until it stops, so that the
     * application can still start, stop, update and call them.
     */
    public void handOver(Duration timeout) throws InterruptedException {
        if (!this.drain.done().isDone()) {
            this.member.gate().forward();
        }
        drainOnce(timeout);
    }

    public void drainOnce(Duration timeout) throws InterruptedException {
        if (!this.handedOver) {
            this.handedOver = true;
            leave("a stop was requested");
            this.member.view().post(new CoordinatorInput.DrainTimeout(timeout));
            this.drain.await(timeout);
        }
    }

    /**
     * Hand over the children, unless a drain is already in progress.
     * @return a future that completes when the drain is complete
     */
    public CompletableFuture<Void> drain() {

        if (this.member.gate().isOpen()) {
            leave("a drain was requested");
        }
        return this.drain.done();
    }

    public void drained() {
        if (!this.member.gate().isForwarding()) {
            // Fail the pending requests, because the coordinator no longer processes
            // them.
            this.member.requests().failAll(this.member.gate().closed());
        }
        if (this.member.gate().endedBecause().isEmpty()) {
            this.drain.report();
        }
        this.drain.drained();
    }

    private void leave(String reason) {
        this.member.gate().close();
        this.onLeaving.run();
        this.drain.begin();
        this.setup.listener().accept(new ProcessHubEvent.HubStopping(reason));
        this.member.view().post(new CoordinatorInput.Drain(this.member.gate().isForwarding()));
    }

    /**
     * Remove this member from the arbiter database's list of members, so that its
     * replacement does not have to wait for it to time out.
     */
    public void releaseVote(HubCoordinator coordinator) throws InterruptedException {
        Effect.CallArbiter request = coordinator.finalRequest(null);
        if (request != null) {
            Thread.sleep(coordinator.finalRequestDelay());
        }
        long deadline = Time
            .after((coordinator.arbiterFailure() == null) ? this.setup.removalTimeout() : OUTAGE_TIMEOUT);
        try {
            while (request != null) {
                ArbiterRecord response = this.setup.arbiter()
                    .ask(request)
                    .toCompletableFuture()
                    .get(deadline - Time.nanos(), TimeUnit.NANOSECONDS);
                // An unchanged record means that the database ignores writes.
                request = (response != null && response.number() != request.number())
                        ? coordinator.finalRequest(response) : null;
            }
        }
        catch (ExecutionException | TimeoutException ex) {
            log.warn(
                    "Hub {}: Failed to record in the arbiter database that all members have left. Unless another member"
                            + " records it, new members run no children until processhub.partition-tolerance.database.outage"
                            + " (lone-outage after a single member) has passed, or resetClusterSize is called."
                            + " If the database is behind a local proxy, stop the proxy after the application. Cause: {}",
                    this.setup.hubId(), FailureText.withRoot(ex));
        }

    }

}
