package io.processhub.internal.core.loop;

import java.util.List;

/**
 * Which way the parts of a split cluster should merge. The part that merges into the
 * other loses contact with all members for a moment, so it should be the one without a
 * quorum.
 *
 * @param stays whether this member is on the side that the arbiter has selected
 * @param searches whether this member has no quorum, and looks for the others urgently
 * @param voters the addresses of the voters to merge into, whatever the size of their
 * part
 */
public record MergePreference(boolean stays, boolean searches, List<String> voters) {

    /** Leaves the decision to the cluster. */
    public static final MergePreference NONE = new MergePreference(false, false, List.of());

    public MergePreference {
        voters = List.copyOf(voters);
    }

}
