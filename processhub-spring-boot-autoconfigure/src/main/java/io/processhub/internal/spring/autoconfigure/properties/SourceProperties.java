package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.time.InstantSource;

import io.processhub.internal.feature.source.SourceSettings;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for polling {@code ChildSource} beans for the children that should run.
 *
 * @param interval Interval between polls of each ChildSource bean. If a poll takes longer
 * than this, its removals must be confirmed by three consecutive polls.
 * @param maxStoppedShare Maximum fraction of a source's children that one poll may
 * remove, from 0 to 1. A larger removal must be confirmed by three consecutive polls,
 * unless the source has at most ten children. If 0, a source never stops children.
 * @param stopUnlisted Whether to remove a child from processhub.children once no member
 * lists it, as keep-removed specifies. Otherwise, the child runs until it is stopped
 * explicitly.
 * @param timeout Time after which a poll is interrupted and abandoned. Doubles after each
 * abandoned poll, up to 16 times this value, so that a slow source still completes.
 * @param keepRemoved How long to keep the state of a child that its ChildSource no longer
 * returns. The child is paused, and continues if it is returned within this time. If 0,
 * it is stopped instead, which deletes its state.
 */
public record SourceProperties(@DefaultValue("30s") Duration interval, @DefaultValue("0.5") double maxStoppedShare,
        @DefaultValue("true") boolean stopUnlisted, @DefaultValue("30s") Duration timeout,
        @DefaultValue("7d") Duration keepRemoved) {

    public SourceSettings toSettings(InstantSource clock) {
        return PropertyValidation.under("processhub.sources", () -> new SourceSettings(this.interval,
                this.maxStoppedShare, this.stopUnlisted, this.timeout, this.keepRemoved, clock));
    }

}
