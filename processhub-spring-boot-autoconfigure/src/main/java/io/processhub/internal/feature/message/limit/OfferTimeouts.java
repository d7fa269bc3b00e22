package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import io.processhub.MemberId;

/**
 * Measures how long each member takes to confirm an offer. One offer per member is timed
 * at once, even beyond its timeout, because a distant member's offers would otherwise
 * expire forever.
 * <p>
 * This class reads no clock; times are in nanoseconds. It is not thread-safe.
 */
final class OfferTimeouts {

    /** A member confirms an offer at once. Twice its last response time is added. */
    static final Duration MINIMUM = Duration.ofMillis(500);

    private final Map<MemberId, TimedOffer> timed = new HashMap<>();

    private final Map<MemberId, Long> responseTimes = new HashMap<>();

    /** Reports beyond this turn are for another dispatcher. */
    private long lastTurn;

    /** Record an offer, and return its timeout. The numbers of the turns increase. */
    Duration offered(MemberId member, long turn, long now) {
        this.lastTurn = turn;
        this.timed.putIfAbsent(member, new TimedOffer(turn, now));
        return of(member);
    }

    Duration of(MemberId member) {
        return MINIMUM.plusNanos(2 * this.responseTimes.getOrDefault(member, 0L));
    }

    /** Record a report. One for a later turn shows that the timed offer was lost. */
    void reported(MemberId member, long turn, long now) {
        TimedOffer offer = this.timed.get(member);
        if (offer != null && turn - offer.turn() >= 0 && turn - this.lastTurn <= 0) {
            this.timed.remove(member);
            if (turn == offer.turn()) {
                this.responseTimes.put(member, now - offer.time());
            }
        }
    }

    private record TimedOffer(long turn, long time) {
    }

}
