package io.processhub.internal.protocol;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.processhub.Member;

/**
 * Lets all members go by the same strategies while their settings differ, as they do
 * during a deployment: by those of the eldest that stays. So what is new begins at one
 * moment, when the last member with the old settings leaves. May be asked from any
 * thread.
 */
public final class EffectiveSettings {

    private final LocalMember member;

    private final SharedSettings own;

    private final OwnerStrategies ownStrategies;

    private volatile OwnerStrategies strategies;

    /** Settings after which the strategies were made. */
    private Map<String, String> followed;

    private volatile List<String> differences = List.of();

    private volatile MovePause pause = MovePause.NONE;

    /**
     * Agreement of a member that sees nobody yet.
     * @param strategies those of its own settings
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
        this.member.directory().profile(this.member.self(), new MemberProfile(this.own.values(), this.pause));
    }

    /** The strategies by which all members go. */
    public OwnerStrategies strategies() {
        return this.strategies;
    }

    /**
     * Settings that are not the same on all members, one sentence for each; empty if all
     * agree.
     */
    public List<String> differences() {
        return this.differences;
    }

    /** Whether children that run stay where they are. */
    public boolean areMovesPaused() {
        return this.pause.on();
    }

    /** Lets them stay, or go where they belong again. The others hear of it by hellos. */
    public void pauseMoves(boolean on) {
        adopt(new MovePause(Math.max(this.member.freshEpoch(), this.pause.number() + 1), on));
    }

    /**
     * Takes over the latest wish that anybody knows, so that it holds for members that
     * come, too.
     * @return whether this member had not heard of it
     */
    public boolean hear(MemberProfile theirs) {
        MovePause heard = theirs.pause();
        boolean news = heard != null && heard.isAfter(this.pause);
        if (heard != null && news) {
            adopt(heard);
        }
        return news;
    }

    private void adopt(MovePause wish) {
        boolean changes = wish.on() != this.pause.on();
        this.pause = wish;
        introduce();
        if (changes) {
            this.member.note(wish.on() ? "moves are paused: children that run stay where they are"
                    : "moves are not paused any more");
        }
        List<String> deaf = this.member.directory()
            .others()
            .stream()
            .filter((other) -> this.member.directory().profile(other.id()).pause() == null)
            .map(Member::name)
            .toList();
        if (changes && wish.on() && !deaf.isEmpty()) {
            this.member.warn("these members are of an earlier version, and move their children all the same: " + deaf);
        }
    }

    /** Follows the eldest member, and tells people what differs. */
    public void membersChanged() {
        Member eldest = this.member.directory().staying().stream().findFirst().orElseGet(this.member.directory()::self);
        follow(eldest);
        Map<String, String> found = new TreeMap<>();
        this.member.directory().members().forEach((member) -> compare(member, found));
        List<String> now = List.copyOf(found.values());
        if (now.equals(this.differences)) {
            return;
        }
        this.differences = now;
        if (now.isEmpty()) {
            this.member.note("the settings of all members agree again");
        }
        else {
            this.member.warn("settings differ between members: " + String.join("; ", now)
                    + ". Until they agree, all members place children by the settings of the eldest, " + eldest.name());
        }
    }

    /** Those of a member that says nothing are taken for the same. */
    private void follow(Member eldest) {
        Map<String, String> theirs = this.member.directory().profile(eldest.id()).settings();
        if (theirs.isEmpty() || theirs.equals(this.followed)) {
            return;
        }
        this.followed = theirs;
        this.strategies = theirs.equals(this.own.values()) ? this.ownStrategies : read(theirs, eldest);
    }

    private OwnerStrategies read(Map<String, String> theirs, Member eldest) {
        try {
            return this.own.reader().apply(theirs);
        }
        catch (RuntimeException ex) {
            this.member.warn("this member cannot place children by the settings of the eldest, " + eldest.name()
                    + ", and goes by its own: children may move to and fro until the settings agree (" + ex.getMessage()
                    + ")");
            return this.ownStrategies;
        }
    }

    /**
     * What only one of them has belongs to a strategy that the other one does not use.
     */
    private void compare(Member member, Map<String, String> found) {
        this.member.directory().profile(member.id()).settings().forEach((name, value) -> {
            String here = this.own.values().get(name);
            if (here != null && !Objects.equals(here, value)) {
                found.putIfAbsent(name, name + " is " + here + " here and " + value + " on " + member.name());
            }
        });
    }

}
