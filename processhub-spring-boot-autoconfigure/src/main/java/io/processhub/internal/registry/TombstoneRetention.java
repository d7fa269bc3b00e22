package io.processhub.internal.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;

/**
 * Determines when tombstones expire. They are retained longer while a member is missing,
 * because a partitioned or paused member still considers the stopped children to be
 * running and would revive them.
 */
public final class TombstoneRetention {

    /** The factor of the extended retention, which turns ten minutes into a day. */
    private static final int EXTENSION_FACTOR = 144;

    /**
     * The number of tombstones (about 60 MB) above which the retention is not extended.
     */
    private static final int MAX_TOMBSTONES = 100_000;

    private final LocalMember member;

    private final RegistryView view;

    private final Duration usual;

    /**
     * The members that report a missing member, which this member may never have seen.
     */
    private final Set<MemberId> missing = new HashSet<>();

    private boolean longer;

    /**
     * Create an instance.
     * @param usual how long tombstones are retained while no member is missing
     */
    TombstoneRetention(LocalMember member, RegistryView view, Duration usual) {
        this.member = member;
        this.view = view;
        this.usual = usual;
    }

    /** Record whether the sender reports a missing member. */
    public void onHello(Message.Hello hello) {
        if (hello.missesMember()) {
            this.missing.add(hello.member().id());
        }
        else {
            this.missing.remove(hello.member().id());
        }
    }

    /** Return whether this member has lost contact with a member that may return. */
    public boolean missesMember() {
        return this.member.membership()
            .missesMember(this.member.now().minus(this.usual.multipliedBy(EXTENSION_FACTOR)));
    }

    /** Re-evaluate the retention. Called periodically and on membership changes. */
    void reevaluate() {
        this.missing.removeIf((id) -> !this.member.membership().isPresent(id));
        // A member that has just returned may not have received all updates yet.
        boolean missed = this.member.now().isBefore(this.member.membership().lastArrival().plus(this.usual))
                || missesMember() || !this.missing.isEmpty();
        this.longer = missed && this.view.tombstones() <= MAX_TOMBSTONES;
    }

    /** Return the stop time before which tombstones may be purged. */
    Instant expiredBefore() {
        return this.member.now().minus(this.longer ? this.usual.multipliedBy(EXTENSION_FACTOR) : this.usual);
    }

}
