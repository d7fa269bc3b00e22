package io.processhub.internal.core.request;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.StartResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/** A start request that has not completed, with the progress of each of its children. */
final class PendingStart {

    /** The maximum number of unacknowledged children. */
    static final Size WINDOW = Size.of("PendingStart.WINDOW", 15_000);

    /**
     * The largest window for durable children, each of which writes its record and loads
     * its state.
     */
    static final Size DURABLE_WINDOW = Size.of("PendingStart.DURABLE_WINDOW", 250);

    private static final Size MIN_WINDOW = Size.of("PendingStart.MIN_WINDOW", 16);

    /**
     * Limits how long children that hang while starting delay the rest of a bulk start.
     */
    private static final Duration MAX_PACE = Duration.ofSeconds(3);

    private final CoordinatorInput.Start call;

    /** The number of specs that {@link #next} has passed. */
    private int passed;

    private final Set<ChildKey> inFlight = new LinkedHashSet<>();

    private Instant deadline = Instant.MIN;

    /** Whether the latest response reported nothing but timeouts. */
    private boolean stalled;

    private int window;

    private @Nullable Instant sentAt;

    /** The children whose outcome is not final yet. */
    private final Map<ChildKey, ChildSpec> open = new LinkedHashMap<>();

    /**
     * For each child, the members that should run a replica. The first of them receives
     * the start request.
     */
    private final Map<ChildKey, List<Member>> owners = new HashMap<>();

    private final Map<ChildKey, List<Claim>> started = new HashMap<>();

    /** The children whose request was sent to a member that has left. */
    private final Set<ChildKey> resent = new HashSet<>();

    private final List<ChildError> errors;

    PendingStart(CoordinatorInput.Start call) {
        this.call = call;
        this.errors = new ArrayList<>(call.errors());
        call.specs().forEach((spec) -> this.open.put(spec.key(), spec));
        this.window = !call.durable() ? WINDOW.get() : isLarge() ? 4 * MIN_WINDOW.get() : DURABLE_WINDOW.get();
    }

    CoordinatorInput.Start call() {
        return this.call;
    }

    /** Keep the responses well within the timeout, however slow the database is. */
    private void adaptWindow(Duration roundTrip) {
        long timeout = this.call.timeout().toMillis();
        if (roundTrip.toMillis() - paceMillis() > (timeout - paceMillis()) / 5) {
            this.window = Math.max(this.window / 2, MIN_WINDOW.get());
        }
        else if (roundTrip.toMillis() < timeout / 3) {
            this.window = Math.min(Math.ceilDiv(this.window * 3, 2), DURABLE_WINDOW.get());
        }
    }

    /**
     * Return whether the responses can take longer than one timeout on a busy cluster.
     */
    boolean isLarge() {
        return this.call.specs().size() > Math.min(DURABLE_WINDOW.get(), WINDOW.get());
    }

    /** Return how long an owner may wait for a child to run before it responds. */
    long paceMillis() {
        return (isLarge() && this.call.durable()) ? Math.min(MAX_PACE.toMillis(), this.call.timeout().toMillis() / 2)
                : 0;
    }

    /**
     * Return the children to send now. Half of the window must be free, so that they
     * share writes.
     */
    List<ChildSpec> next(Instant now) {
        List<ChildSpec> next = new ArrayList<>();
        if (this.inFlight.size() > this.window / 2) {
            return next;
        }
        Instant last = this.sentAt;
        if (last != null && paceMillis() > 0) {
            adaptWindow(Duration.between(last, now));
        }
        this.sentAt = now;
        int room = this.window - this.inFlight.size();
        while (next.size() < room && this.passed < this.call.specs().size()) {
            ChildSpec spec = this.call.specs().get(this.passed++);
            if (this.open.containsKey(spec.key())) {
                this.inFlight.add(spec.key());
                next.add(spec);
            }
        }
        return next;
    }

    /** Return the children that have been sent and not acknowledged. */
    List<ChildSpec> inFlight() {
        return this.inFlight.stream().map((key) -> Objects.requireNonNull(this.open.get(key))).toList();
    }

    Instant deadline() {
        return this.deadline;
    }

    void restartTimeout(Instant now) {
        this.deadline = now.plus(this.call.timeout());
    }

    /**
     * Restart the timeout after a response. Consecutive timeouts restart it only once, or
     * each part of the request would wait in turn for a map that does not respond.
     */
    void extendTimeout(Message.StartResponse response, Instant now) {
        boolean timedOut = response.started().isEmpty()
                && response.errors().stream().allMatch(ChildError.TimedOut.class::isInstance);
        if (!timedOut || !this.stalled) {
            restartTimeout(now);
        }
        this.stalled = timedOut;
    }

    boolean isComplete() {
        return this.open.isEmpty();
    }

    /** Return the children whose start has not been acknowledged yet. */
    List<ChildSpec> unacknowledged() {
        return this.open.values().stream().filter((spec) -> !this.started.containsKey(spec.key())).toList();
    }

    /** Return the children that have started but still lack replicas. */
    List<ChildSpec> awaitingReplicas() {
        return this.open.values().stream().filter((spec) -> this.started.containsKey(spec.key())).toList();
    }

    /** Set the owners of a child. The first owner receives the request. */
    void setOwners(ChildKey key, List<Member> owners) {
        this.owners.put(key, owners);
    }

    /** Record that a child's request has to be sent again, if it has been sent. */
    void recipientLeft(ChildKey key) {
        if (this.owners.containsKey(key)) {
            this.resent.add(key);
        }
    }

    /**
     * Return the member that received the request for a child, or {@code null} if none.
     */
    @Nullable Member recipient(ChildKey key) {
        return this.owners.containsKey(key) ? this.owners.get(key).getFirst() : null;
    }

    /**
     * Update the owners of a started child after a membership change. The number of
     * awaited replicas never increases.
     */
    void expect(ChildKey key, List<Member> owners) {
        this.owners.computeIfPresent(key, (child, before) -> owners.subList(0, Math.min(owners.size(), before.size())));
    }

    /**
     * Return the spec of a child whose start has not been acknowledged, or {@code null}.
     */
    @Nullable ChildSpec awaited(ChildKey key) {
        return this.started.containsKey(key) ? null : this.open.get(key);
    }

    /** Record the replicas of a child and return whether more are expected. */
    boolean lacksReplicas(ChildKey key, List<Claim> claims) {
        if (!claims.isEmpty()) {
            this.started.put(key, claims);
            this.inFlight.remove(key);
        }
        return claims.size() < this.owners.getOrDefault(key, List.of()).size();
    }

    /** Stop waiting for a child. */
    void close(ChildKey key) {
        this.open.remove(key);
    }

    /** Record that a child could not be started. */
    void fail(ChildError error) {
        if (awaited(error.key()) != null) {
            this.open.remove(error.key());
            this.inFlight.remove(error.key());
            // An earlier recipient may have stored the child, or may still do so.
            boolean inDoubt = this.resent.contains(error.key())
                    && (error instanceof ChildError.NotStored || error instanceof ChildError.Refused refused
                            && refused.cause() != ChildError.Refused.Cause.STOPPED);
            this.errors.add(inDoubt ? new ChildError.TimedOut(error.key(), "a member that has left") : error);
        }
    }

    /**
     * Fail the remaining children with a timeout error that names the members on which
     * they have not started.
     */
    void expire() {
        for (ChildKey key : this.open.keySet()) {
            List<MemberId> here = this.started.getOrDefault(key, List.of()).stream().map(Claim::member).toList();
            List<String> missing = this.owners.getOrDefault(key, List.of())
                .stream()
                .map(Member::id)
                .filter((id) -> !here.contains(id))
                .limit(here.isEmpty() ? 1 : Integer.MAX_VALUE)
                .map(MemberId::value)
                .toList();
            this.errors
                .add(new ChildError.TimedOut(key, missing.isEmpty() ? "any member" : String.join(", ", missing)));
        }
        this.open.clear();
    }

    /** Return the children that are reported as failed but may still be started. */
    List<ChildKey> inDoubt() {
        return this.errors.stream()
            .filter((error) -> error instanceof ChildError.TimedOut || error instanceof ChildError.NoQuorum)
            .map(ChildError::key)
            .filter((key) -> !this.started.containsKey(key))
            .toList();
    }

    /**
     * Return the claim to report to the caller. Only the first replica is known to be
     * running, and only if the caller waited for its bean. In all other cases, the state
     * {@code RUNNING} is reported as {@code STARTING}.
     */
    private Claim reportedClaim(Claim claim, List<Claim> claims) {
        boolean known = this.call.awaitBuilt() && claim == claims.getFirst();
        return (known || claim.state() != Claim.State.RUNNING) ? claim
                : claim.with(Claim.State.STARTING, claim.incarnation(), claim.problem());
    }

    StartResult result() {
        Map<ChildKey, List<Claim>> inOrder = new LinkedHashMap<>();
        for (ChildSpec spec : this.call.specs()) {
            List<Claim> claims = this.started.get(spec.key());
            if (claims != null) {
                inOrder.put(spec.key(), claims.stream().map((claim) -> reportedClaim(claim, claims)).toList());
            }
        }
        return new StartResult(inOrder, this.errors, false);
    }

}
