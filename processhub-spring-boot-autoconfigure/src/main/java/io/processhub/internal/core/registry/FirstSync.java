package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a full copy of the registry for a joining member from the oldest member that
 * has one. This is faster than waiting for {@link DigestComparison}, which takes a second
 * or more.
 */
public final class FirstSync {

    /**
     * How long to wait for the next batch of records, as a multiple of the retry delay.
     */
    private static final int TIMEOUT_FACTOR = 3;

    private final LocalMember member;

    private final RegistryView view;

    private final SynchronizationCalls strategy;

    private final Duration retryDelay;

    /** The members that have reported that their copy of the registry is complete. */
    private final Set<MemberId> informed = new HashSet<>();

    /** The members that have been queried. Each is tried once before any is retried. */
    private final Set<MemberId> tried = new HashSet<>();

    private @Nullable MemberId currentSource;

    private Instant retryAt = Instant.MIN;

    /**
     * The other members with an outdated copy, until this one has requested an update.
     */
    private @Nullable List<MemberId> outdated;

    private volatile boolean complete;

    FirstSync(LocalMember member, RegistryView view, SynchronizationCalls strategy, Duration retryDelay) {
        this.member = member;
        this.view = view;
        this.strategy = strategy;
        this.retryDelay = retryDelay;
    }

    /**
     * Return whether this member has received all records, or no member had any. May be
     * called from any thread.
     */
    public boolean isComplete() {
        return this.complete;
    }

    /**
     * Fetch the registry again after two clusters have merged, if this member's copy is
     * empty. If it is not, both sides have records for each other, and the periodic
     * comparison exchanges them. An evicted member cannot wait for that, because it would
     * route calls to its former children.
     * @param evicted whether an arbiter has selected the other side
     * @param ownSide the other members on this side of the merge
     */
    public void merged(boolean evicted, List<Member> ownSide) {
        this.outdated = evicted ? ownSide.stream().map(Member::id).toList() : null;
        if (this.view.size() == 0) {
            this.complete = false;
            this.informed.clear();
            this.tried.clear();
            this.currentSource = null;
        }
    }

    public void onHello(Message.Hello hello) {
        if (hello.informed() && !this.complete) {
            this.informed.add(hello.member().id());
        }
        else if (hello.informed() && this.outdated != null && !this.outdated.contains(hello.member().id())) {
            this.outdated = null;
            requestFrom(hello.member());
        }
    }

    /**
     * Request the records if a request is due. A member that did not respond may be busy,
     * or its response may have been lost. It is therefore tried again after the other
     * members, but only for a limited time after a node last joined.
     */
    public void requestIfDue() {
        boolean meeting = !this.member.membership().knowsAllNodes() && isFresh(this.retryDelay);
        if (this.complete || meeting || isWaiting()) {
            return;
        }
        List<Member> sources = this.member.membership()
            .others()
            .stream()
            .filter((member) -> this.informed.contains(member.id()))
            .toList();
        if (isFresh(MembershipView.SILENCE)
                && sources.stream().allMatch((member) -> this.tried.contains(member.id()))) {
            this.tried.clear();
        }
        // If there is no member to query, finish once every node has responded or the
        // wait has timed out. A node that does not respond is assumed not to run the hub.
        sources.stream()
            .filter((member) -> !this.tried.contains(member.id()))
            .findFirst()
            .ifPresentOrElse(this::requestFrom,
                    () -> this.complete = this.member.membership().knowsAllNodes() || !isFresh(MembershipView.SILENCE));
    }

    /** Return whether the latest node joined less than the given time ago. */
    private boolean isFresh(Duration time) {
        return this.member.now().isBefore(this.member.membership().lastArrival().plus(time));
    }

    private boolean isWaiting() {
        return this.currentSource != null && this.member.membership().isPresent(this.currentSource)
                && this.member.now().isBefore(this.retryAt);
    }

    private void requestFrom(Member source) {
        this.currentSource = source.id();
        this.tried.add(source.id());
        extendTimeout();
        this.member.send(source.node(),
                new Message.SyncRequest(this.member.membership().self().node(), this.view.digest()));
    }

    /** Extend the timeout, because more records may follow. */
    public void extendTimeout() {
        this.retryAt = this.member.now().plus(this.retryDelay.multipliedBy(TIMEOUT_FACTOR));
    }

    /**
     * Send the records that the requesting member may lack, unless the strategy disables
     * this. Ignore the request if this member's own copy is still incomplete.
     */
    public void receive(Message.SyncRequest request) {
        if (!this.complete) {
            return;
        }
        List<Long> ours = this.view.digest();
        if (request.buckets().size() == ours.size() && this.strategy.sendsInitialCopy()) {
            BitSet different = new BitSet();
            for (int i = 0; i < ours.size(); i++) {
                different.set(i, !ours.get(i).equals(request.buckets().get(i)));
            }
            for (List<ChildRecord> chunk : Outbox.chunks(this.view.recordsIn(different))) {
                this.member.send(request.replyTo(), new Message.Records(chunk));
            }
        }
        this.member.send(request.replyTo(), new Message.SyncEnd());
    }

    /** Complete the synchronization. All records were sent before the end marker. */
    public void end() {
        this.complete = true;
    }

}
