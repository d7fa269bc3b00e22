package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;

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
        if (this.requests.put(request.replyTo(), request) != null) {
            // Confirm a repeated request, so that its children do not count as stalled.
            respond(request, 0);
        }
        if (!this.scheduled) {
            issue();
        }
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
        this.member.send(request.replyTo(), new Message.StartPermits(request.request(), request.type(), permits));
    }

}
