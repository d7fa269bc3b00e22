package io.processhub.internal.core.metadata;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;

/**
 * The metadata entries that only registry commands may write: whether a child is paused,
 * and how it ended.
 */
public final class ReservedMetadata {

    private static final Set<String> NAMES = Set.of(ChildRecord.PAUSED_METADATA, ChildRecord.PAUSE_REVISION_METADATA,
            Ending.METADATA, Ending.RETAINED);

    private ReservedMetadata() {
    }

    /**
     * Return a spec without the reserved entries. A spec from the application has them if
     * it was derived from a registry record.
     */
    public static ChildSpec removeFrom(ChildSpec spec) {
        return without(spec, NAMES);
    }

    public static ChildSpec without(ChildSpec spec, Set<String> names) {
        if (Collections.disjoint(names, spec.metadata().keySet())) {
            return spec;
        }
        Map<String, String> metadata = new TreeMap<>(spec.metadata());
        metadata.keySet().removeAll(names);
        return new ChildSpec(spec.key(), spec.type(), spec.args(), spec.tags(), metadata, spec.restart(),
                spec.shutdown(), spec.placement());
    }

}
