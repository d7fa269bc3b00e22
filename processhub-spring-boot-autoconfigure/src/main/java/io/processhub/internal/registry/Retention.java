package io.processhub.internal.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;

/**
 * Says which stopped children may be forgotten. They are remembered for longer while
 * somebody is missed: who was cut off, or paused, still knows them as running, and would
 * bring them back to life.
 */
public final class Retention {

    /** Times the usual time: a day, and not ten minutes. */
    private static final int LONGER = 144;

    /** Some 60 MB of them; with more, the usual time has to do. */
    private static final int MOST = 100_000;

    private final LocalMember member;

    private final RegistryView view;

    private final Duration usual;

    /** Others that miss a member, which this one may never have met. */
    private final Set<MemberId> missing = new HashSet<>();

    private boolean longer;

    /**
     * Retention of a member that misses nobody.
     * @param usual how long stopped children are remembered if nobody is missed
     */
    Retention(LocalMember member, RegistryView view, Duration usual) {
        this.member = member;
        this.view = view;
        this.usual = usual;
    }

    /** Takes note of whether another member misses one. */
    public void heard(Message.Hello hello) {
        if (hello.missesMember()) {
            this.missing.add(hello.member().id());
        }
        else {
            this.missing.remove(hello.member().id());
        }
    }

    /** Whether this member has lost one that may come back. */
    public boolean missesMember() {
        return this.member.directory().missesMember(this.member.now().minus(this.usual.multipliedBy(LONGER)));
    }

    /** Finds out who is missed. To be called now and then, and when members change. */
    void look() {
        this.missing.removeIf((id) -> !this.member.directory().isHere(id));
        // who has come back a moment ago may not have heard of everything yet
        boolean missed = this.member.now().isBefore(this.member.directory().lastArrival().plus(this.usual))
                || missesMember() || !this.missing.isEmpty();
        this.longer = missed && this.view.tombstones() <= MOST;
    }

    /** Children that were stopped before this may be forgotten. */
    Instant expiredBefore() {
        return this.member.now().minus(this.longer ? this.usual.multipliedBy(LONGER) : this.usual);
    }

}
