package io.processhub;

import java.util.List;
import java.util.Map;

import io.processhub.internal.Values;

/**
 * Constraints on the members that may run a child.
 *
 * @param labels the {@linkplain Member#labels() labels} that a member must have; an
 * existing child waits while no member has them
 * @param members the {@linkplain Member#name() names} of the members to which the child
 * is bound, or an empty list if it is not bound; supported by the {@code guided} strategy
 */
public record Placement(Map<String, String> labels, List<String> members) {

    /** The placement that allows any member. */
    public static final Placement ANYWHERE = new Placement(Map.of(), List.of());

    /**
     * Create a placement with unmodifiable copies of the labels and members.
     * @throws IllegalArgumentException if a member occurs more than once, or if a member
     * name or label value contains a NUL character or an unpaired surrogate
     */
    public Placement {
        labels = Values.sorted(labels);
        members = List.copyOf(members);
        Values.check(members.stream().distinct().count() == members.size(), "members", members, "no duplicates");
        members.forEach((member) -> Values.requireWellFormed("member", member));
    }

    /**
     * Return whether a member has all required labels. This method does not check
     * {@link #members()}.
     * @param member the member to check
     * @return {@code true} if the member has the labels
     */
    public boolean admits(Member member) {
        return this.labels.isEmpty() || member.labels().entrySet().containsAll(this.labels.entrySet());
    }

}
