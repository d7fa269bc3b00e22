package io.processhub.internal.core.start;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

import io.processhub.Member;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;

/**
 * Issues the start permits of one child type for the whole cluster, to the requesting
 * members in turn. {@link StartLimits} is the requesting side.
 */
final class PermitIssuer {

    /**
     * The time for which permits are collected, so that a high rate needs few messages.
     */
    private static final Duration BATCH_TIME = Duration.ofMillis(20);

    private final LocalMember member;

    private final RateLimiter limiter;

    /** The latest request of each node that waits, in the order of their turns. */
    private final SequencedMap<String, Message.StartPermitRequest> requests = new LinkedHashMap<>();

    /** The permits that each node received last. */
    private final Map<String, Message.StartPermits> issued = new HashMap<>();

    private boolean scheduled;

    /**
     * Create an issuer without permits, because its predecessor may have just issued
     * some.
     */
    PermitIssuer(LocalMember member, Duration interval) {
        this.member = member;
        this.limiter = new RateLimiter(interval, member.now());
    }

    void receive(Message.StartPermitRequest request) {
        Message.StartPermits last = this.issued.get(request.replyTo());
        if (last != null && last.request() == request.request()) {
            // On a slow network, the response is still in flight. The node accepts only
            // one, so new permits would be lost to the other members.
            this.member.send(request.replyTo(), last);
            return;
        }
        if (this.requests.put(request.replyTo(), request) != null) {
            // Confirm a repeated request, so that its children do not count as stalled.
            respond(request, 0);
        }
        if (!this.scheduled) {
            issue();
        }
    }

    void membersChanged() {
        this.issued.keySet().retainAll(this.member.membership().members().stream().map(Member::node).toList());
    }

    /** Issue no further permits. */
    void close() {
        this.requests.clear();
    }

    private void issue() {
        Instant now = this.member.now();
        int available = this.limiter.available(now);
        while (available > 0 && !this.requests.isEmpty()) {
            int share = Math.ceilDiv(available, this.requests.size());
            Message.StartPermitRequest request = this.requests.pollFirstEntry().getValue();
            int permits = Math.min(share, request.count());
            this.limiter.acquire(permits, now);
            available -= permits;
            respond(request, permits);
        }
        this.scheduled = !this.requests.isEmpty();
        if (this.scheduled) {
            Instant next = this.limiter.next(now);
            this.member.timers().at(next.isAfter(now.plus(BATCH_TIME)) ? next : now.plus(BATCH_TIME), this::issue);
        }
    }

    private void respond(Message.StartPermitRequest request, int permits) {
        Message.StartPermits response = new Message.StartPermits(request.request(), request.type(), permits);
        if (permits > 0) {
            this.issued.put(request.replyTo(), response);
        }
        this.member.send(request.replyTo(), response);
    }

}
