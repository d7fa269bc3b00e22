package io.processhub.internal.coordination;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildSource;
import io.processhub.internal.SourceStatus;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/** Compares the sources of an unproven member with those of the proven members. */
final class SourceTrials {

    private final LocalMember member;

    private final RegistryView view;

    private final Map<String, CoordinatorInput.SourceTried> results = new HashMap<>();

    SourceTrials(LocalMember member, RegistryView view) {
        this.member = member;
        this.view = view;
    }

    void receive(CoordinatorInput.SourceTried result) {
        this.results.put(result.source(), result);
    }

    boolean hasTried(String source) {
        return this.results.containsKey(source);
    }

    /** Return why sources keep this member unready, by name. */
    Map<String, String> objections() {
        Map<String, String> objections = new TreeMap<>();
        for (String source : this.member.membership().self().application().sources()) {
            boolean polledElsewhere = this.member.membership()
                .others()
                .stream()
                .anyMatch((other) -> !other.isUnproven() && other.application().sources().contains(source));
            // A result that omits children stays doubtful if the other members are lost.
            boolean hasResult = this.results.containsKey(source) && this.results.get(source).failure() == null;
            String objection = (polledElsewhere || hasResult) ? objection(source) : null;
            if (objection != null) {
                objections.put(source, "source '" + source + "' " + objection);
            }
        }
        return objections;
    }

    private @Nullable String objection(String source) {
        CoordinatorInput.SourceTried result = this.results.get(source);
        SourceStatus elsewhere = this.member.membership().sources().getOrDefault(source, SourceStatus.NONE);
        if (result == null || result.failure() != null) {
            return (elsewhere.failedPolls() > 0) ? null : (result == null) ? "has not returned on this member yet"
                    : "works elsewhere, but fails on this member: " + result.failure();
        }
        int[] running = { -elsewhere.missing() };
        int[] omitted = { -elsewhere.missing() };
        this.view.forEach((row) -> {
            if (!row.isRemoved() && !row.isPaused() && source.equals(row.spec().metadata().get(ChildSource.METADATA))) {
                running[0]++;
                omitted[0] += result.returned().contains(row.key()) ? 0 : 1;
            }
        });
        return (omitted[0] <= result.maxOmittedShare() * running[0]) ? null : "omits " + omitted[0] + " of its "
                + running[0] + " running children on this member. If this release"
                + " is meant to remove them, raise its processhub.sources.max-stopped-share (1 allows any number)";
    }

}
