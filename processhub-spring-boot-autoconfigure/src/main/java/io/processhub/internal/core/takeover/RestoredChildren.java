package io.processhub.internal.core.takeover;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.registry.RegistryView;

/**
 * Throttles the takeover of children that were restored from the durable store. Takeovers
 * begin once no further member has joined for a while, and then proceed at a limited
 * rate.
 */
public final class RestoredChildren {

    private final LocalMember member;

    private final RegistryView view;

    private final TakeoverRateLimiter rateLimiter;

    /** The children that are waiting for their turn, in the order of reconciliation. */
    private final SequencedSet<ChildKey> waiting = new LinkedHashSet<>();

    /**
     * The children that have passed the rate limit. They do not wait again if their
     * takeover is retried.
     */
    private final Set<ChildKey> admitted = new HashSet<>();

    private boolean armed;

    public RestoredChildren(LocalMember member, RegistryView view, TakeoverRateLimiter rateLimiter) {
        this.member = member;
        this.view = view;
        this.rateLimiter = rateLimiter;
    }

    /**
     * Return whether this member may take over a child now. If not, the child is
     * reconciled again when its turn comes. Only restored children are throttled.
     */
    boolean admits(ChildRecord row) {
        ChildKey key = row.key();
        if (!DurableRecords.isRecovered(row) || this.admitted.contains(key)) {
            return true;
        }
        this.rateLimiter.observeClusterSize(this.member.membership().members().size(), this.member.now());
        if (this.rateLimiter.tryAcquire(this.member.now())) {
            this.waiting.remove(key);
            this.admitted.add(key);
        }
        else {
            this.waiting.add(key);
        }
        arm();
        return this.admitted.contains(key);
    }

    /** Return whether a child is waiting for its turn. */
    boolean isWaiting(ChildKey key) {
        return this.waiting.contains(key);
    }

    private void arm() {
        if (!this.armed) {
            this.armed = true;
            this.member.timers().at(this.rateLimiter.next(this.member.now()), this::release);
        }
    }

    private void release() {
        this.armed = false;
        List<ChildKey> next = this.waiting.stream().limit(this.rateLimiter.available(this.member.now())).toList();
        next.forEach(this.waiting::remove);
        this.member.work().soon(next);
        this.admitted.removeIf(this::isTaken);
        if (!this.waiting.isEmpty() || !this.admitted.isEmpty()) {
            arm();
        }
    }

    private boolean isTaken(ChildKey key) {
        ChildRecord row = this.view.get(key);
        return row == null || !DurableRecords.isRecovered(row);
    }

}
