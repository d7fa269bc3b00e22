package io.processhub.internal.feature.source;

import java.time.Duration;
import java.time.InstantSource;

import io.processhub.internal.Values;
import io.processhub.internal.support.time.Time;

/**
 * The settings for polling child sources.
 *
 * @param interval the time between two polls; if a poll takes longer than this, further
 * polls must confirm its removals
 * @param maxStoppedShare the largest share of a source's children that one poll may stop
 * without confirmation by further polls, from 0 to 1
 * @param stopUnlisted whether to stop a configured child when no member lists it any more
 * @param timeout the time after which a poll is abandoned
 * @param keepRemoved how long a child that is no longer returned stays paused before it
 * is stopped, or zero to stop it at once
 * @param clock the application's clock, which measures that time
 */
public record SourceSettings(Duration interval, double maxStoppedShare, boolean stopUnlisted, Duration timeout,
        Duration keepRemoved, InstantSource clock) {

    public static final SourceSettings DEFAULT = new SourceSettings(Duration.ofSeconds(30), 0.5, true,
            Duration.ofSeconds(30), Duration.ofDays(7), Time.WALL);

    public SourceSettings {
        Values.requirePositive("interval", interval);
        Values.requirePositive("timeout", timeout);
        Values.check(!keepRemoved.isNegative(), "keep-removed", keepRemoved, "0 or more");
        Values.check(maxStoppedShare >= 0 && maxStoppedShare <= 1, "max-stopped-share", maxStoppedShare, "0 to 1");
    }

    /**
     * Return settings that apply removals of any size at once, for a source that is never
     * wrong.
     */
    SourceSettings withoutRemovalLimit() {
        return new SourceSettings(this.interval, 1, this.stopUnlisted, this.timeout, this.keepRemoved, this.clock);
    }

}
