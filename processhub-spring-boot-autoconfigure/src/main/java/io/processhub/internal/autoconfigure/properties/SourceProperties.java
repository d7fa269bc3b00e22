package io.processhub.internal.autoconfigure.properties;

import java.time.Duration;

import io.processhub.internal.source.SourceSettings;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How beans of type ChildSource are asked which children should run.
 *
 * @param interval Time between two polls. Removals in a result that takes longer have to
 * be confirmed by three polls in a row.
 * @param maxStoppedShare Largest share of the children of a source that one poll may
 * stop, from 0 to 1. A larger removal has to be confirmed by three polls in a row, unless
 * the source has at most ten children. With 0, a source stops no children.
 * @param stopUnlisted Whether a child of processhub.children ends when no member lists it
 * any more; otherwise it runs until it is stopped.
 */
public record SourceProperties(@DefaultValue("30s") Duration interval, @DefaultValue("0.5") double maxStoppedShare,
        @DefaultValue("false") boolean stopUnlisted) {

    public SourceSettings toSettings() {
        return Setting.under("processhub.sources",
                () -> new SourceSettings(this.interval, this.maxStoppedShare, this.stopUnlisted));
    }

}
