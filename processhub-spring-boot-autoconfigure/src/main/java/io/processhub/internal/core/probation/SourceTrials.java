package io.processhub.internal.core.probation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildSource;
import io.processhub.Member;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import org.jspecify.annotations.Nullable;

/** Compares the sources of an unproven member with those of the proven members. */
final class SourceTrials {

    private final LocalMember member;

    private final RegistryView view;

    SourceTrials(LocalMember member, RegistryView view) {
        this.member = member;
        this.view = view;
    }

    /**
     * Return why sources keep this member unready, by name.
     * @param results the latest trial of each source on this member
     */
    Map<String, ProbationStatus> objections(List<Member> proven, Map<String, CoordinatorInput.SourceTried> results) {
        Map<String, ProbationStatus> objections = new TreeMap<>();
        for (String source : this.member.membership().self().application().sources()) {
            if (proven.stream().anyMatch((other) -> other.application().sources().contains(source))) {
                objections.compute(source, (_, _) -> objection(source, results.get(source)));
            }
        }
        return objections;
    }

    private @Nullable ProbationStatus objection(String source, CoordinatorInput.@Nullable SourceTried result) {
        SourceStatus elsewhere = this.member.membership().sources().getOrDefault(source, SourceStatus.NONE);
        if ((result == null || result.failure() != null) && elsewhere.failedPolls() > 0) {
            return null;
        }
        if (result == null) {
            return ProbationStatus.waiting("The member is polling source '" + source + "'.");
        }
        if (result.failure() != null) {
            return new ProbationStatus("Source '" + source + "' fails only on this member.", result.failure(), true);
        }
        List<ChildKey> running = new ArrayList<>();
        this.view.forEach((row) -> {
            if (!row.isRemoved() && !row.isPaused() && source.equals(row.spec().metadata().get(ChildSource.METADATA))) {
                running.add(row.key());
            }
        });
        long omitted = running.stream().filter((key) -> !result.returned().contains(key)).count() - elsewhere.missing();
        int total = running.size() - elsewhere.missing();
        String reason = "Source '" + source + "' omits " + omitted + " of its " + total + " running children. If the"
                + " release is meant to remove them, raise its processhub.sources.max-stopped-share (1 allows any number).";
        return SourceStatus.areTooMany(omitted, total, result.maxOmittedShare())
                ? new ProbationStatus(reason, null, true) : null;
    }

}
