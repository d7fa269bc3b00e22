package io.processhub.internal.core.metadata;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;

/**
 * Distinguishes the two reasons for {@link ChildRecord#isPaused()}. Registry commands and
 * digests consider only a requested pause. A member that is granted a claim despite a
 * declared pause releases it without starting the child.
 */
public final class Pauses {

    private Pauses() {
    }

    /** Return whether an operator or the application has requested a pause. */
    public static boolean isRequested(ChildRecord row) {
        return !row.isRemoved() && "true".equals(row.spec().metadata().get(ChildRecord.PAUSED_METADATA));
    }

    /** Return whether a spec declares its child as paused. */
    public static boolean isDeclared(ChildSpec spec) {
        return spec.paused(true).equals(spec);
    }

}
