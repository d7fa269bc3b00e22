package io.processhub.internal.core.settings;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.placement.ReplicaCountDistribution;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.MovePause;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import org.jspecify.annotations.Nullable;

/**
 * Makes all members use the same strategies while their settings differ, as they do
 * during a rolling deployment. All members follow the oldest member that is not leaving.
 * New settings therefore take effect at a single moment, when the last member with the
 * old settings leaves. May be queried from any thread.
 */
public final class EffectiveSettings {

    private final LocalMember member;

    private final SharedSettings own;

    private final OwnerStrategies ownStrategies;

    private volatile OwnerStrategies strategies;

    /** The settings from which the current strategies were created. */
    private Map<String, String> followed;

    private volatile List<String> differences = List.of();

    private volatile MovePause pause = MovePause.NONE;

    private final Map<String, SourceStatus> sources = new TreeMap<>();

    private @Nullable ProbationStatus probation;

    /**
     * Create an instance for a member that has not seen any other member yet.
     * @param strategies the strategies for this member's own settings
     */
    public EffectiveSettings(LocalMember member, SharedSettings own, OwnerStrategies strategies) {
        this.member = member;
        this.own = own;
        this.followed = own.values();
        this.ownStrategies = strategies;
        this.strategies = strategies;
        introduce();
    }

    private void introduce() {
        this.member.membership()
            .profile(this.member.self(), new MemberProfile(this.own.values(), this.pause, this.own.startIntervals(),
                    this.own.messageLimits(), this.sources, this.probation));
    }

    /** Put the status of a source into this member's profile, or remove it. */
    public void setSourceStatus(String source, @Nullable SourceStatus status) {
        this.sources.compute(source, (_, _) -> status);
        introduce();
    }

    /** Put the reason why this member is not proven into its profile, or remove it. */
    public void setProbation(@Nullable ProbationStatus status) {
        this.probation = status;
        introduce();
    }

    /** Return the strategies that all members currently use. */
    public OwnerStrategies strategies() {
        return this.strategies;
    }

    /** Return the current distribution strategy, which selects {@link #copies} owners. */
    public DistributionStrategy distribution() {
        return new ReplicaCountDistribution(this.strategies.distribution(), this::copies);
    }

    /**
     * Return the number of replicas of a child.
     * @param hubCopies the number that the redundancy strategy specifies
     */
    public int copies(ChildSpec spec, int hubCopies) {
        return ChildTraits.of(spec.key()).neverOverlaps() ? 1 : spec.replicas().orElse(hubCopies);
    }

    /**
     * Return whether children are notified of a role. This member's code may rely on its
     * own setting.
     */
    public boolean signals(Role role) {
        return this.ownStrategies.redundancy().signals(role) || this.strategies.redundancy().signals(role);
    }

    /**
     * Return a description of each setting that differs between members, or an empty list
     * if all agree.
     */
    public List<String> differences() {
        return this.differences;
    }

    /** Return whether moves of running children are paused. */
    public boolean areMovesPaused() {
        return this.pause.on();
    }

    /** Pause or resume moves. The change reaches the other members in hello messages. */
    public void pauseMoves(boolean on) {
        adopt(new MovePause(Math.max(this.member.freshEpoch(), this.pause.number() + 1), on));
    }

    /**
     * Adopt another member's pause request if it is newer, so that the latest request
     * also applies to joining members.
     * @return whether the request was new to this member
     */
    public boolean mergePause(MemberProfile theirs) {

        boolean newer = theirs.pause().isAfter(this.pause);
        if (newer) {
            adopt(theirs.pause());
        }
        return newer;
    }

    private void adopt(MovePause request) {
        boolean changes = request.on() != this.pause.on();
        this.pause = request;
        introduce();
        if (changes) {
            this.member.info(request.on() ? "Moves are paused. Running children stay on their current members."
                    : "Moves have been resumed.");
        }

    }

    /** Follow the oldest member's settings, and log any differences between members. */
    public void membersChanged() {
        Member oldest = this.member.membership()
            .staying()
            .stream()
            .findFirst()
            .orElseGet(this.member.membership()::self);
        follow(oldest);
        Map<String, String> found = new TreeMap<>();
        this.member.membership().members().forEach((member) -> compare(member, found));
        List<String> now = List.copyOf(found.values());
        if (now.equals(this.differences)) {
            return;
        }
        this.differences = now;
        if (now.isEmpty()) {
            this.member.info("All members have the same settings again.");
        }
        else {
            this.member.warn("Settings differ between members: " + String.join("; ", now)
                    + ". Until they match, all members place children using the settings of the oldest member, "
                    + oldest.name() + ".");
        }
    }

    /**
     * Switch to the oldest member's strategies. If that member reports no settings, the
     * current strategies stay in use.
     */
    private void follow(Member oldest) {
        Map<String, String> theirs = this.member.membership().profile(oldest.id()).settings();
        if (theirs.isEmpty() || theirs.equals(this.followed)) {
            return;
        }
        this.followed = theirs;
        this.strategies = theirs.equals(this.own.values()) ? this.ownStrategies : read(theirs, oldest);
    }

    private OwnerStrategies read(Map<String, String> theirs, Member oldest) {
        try {
            return this.own.reader().apply(theirs);
        }
        catch (RuntimeException ex) {
            this.member.warn("Cannot apply the settings of the oldest member, " + oldest.name() + " (" + ex.getMessage()
                    + "). This member uses its own settings, so children may move back and forth until the settings match.");
            return this.ownStrategies;
        }
    }

    /**
     * Collect the settings that differ from another member's. A setting that only one of
     * the two has is ignored, because it belongs to a strategy that the other does not
     * use.
     */
    private void compare(Member member, Map<String, String> found) {
        this.member.membership().profile(member.id()).settings().forEach((name, value) -> {
            String here = this.own.values().get(name);
            if (here != null && !Objects.equals(here, value)) {
                found.putIfAbsent(name, name + " is " + here + " here and " + value + " on " + member.name());
            }
        });
    }

}
