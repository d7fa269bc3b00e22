package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;

/**
 * Determines when <em>tombstones</em>, the records of stopped children, expire. They are
 * retained longer while a member is missing. A partitioned or paused member still
 * considers those children to be running, and would revive them if their tombstones were
 * gone.
 */
public final class TombstoneRetention {

    /**
     * The factor by which the retention grows while a member is missing. It turns ten
     * minutes into a day.
     */
    private static final int EXTENSION_FACTOR = 144;

    /**
     * The number of stopped children's records (about 60 MB) above which the retention is
     * not extended.
     */
    private static final int MAX_TOMBSTONES = 100_000;

    private final LocalMember member;

    private final RegistryView view;

    private final Duration usual;

    /**
     * The members that report having lost contact with another member. This member may
     * never have seen the lost one itself.
     */
    private final Set<MemberId> missing = new HashSet<>();

    private volatile boolean missedMember;

    private boolean longer;

    private boolean warned;

    /** Whether stops have been forgotten early while a member is missing. */
    private boolean trimmed;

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

    /** Return {@link #missesMember()} as of the last evaluation, on any thread. */
    public boolean missedMember() {
        return this.missedMember;
    }

    /** Re-evaluate the retention. Called periodically and on membership changes. */
    void reevaluate() {
        this.missedMember = missesMember();
        this.missing.removeIf((id) -> !this.member.membership().isPresent(id));
        // Also extend the retention shortly after a join: a member that has just returned
        // may not have received all updates yet.
        boolean missed = this.member.now().isBefore(this.member.membership().lastArrival().plus(this.usual))
                || missesMember() || !this.missing.isEmpty();
        boolean fits = this.view.tombstones() <= MAX_TOMBSTONES;
        boolean overflows = (!fits || this.trimmed) && missesMember();
        if (overflows && !this.warned && this.member.isOldest()) {
            this.member.warn("More than " + MAX_TOMBSTONES + " stopped children are remembered while a member is"
                    + " missing. The older ones are forgotten, and that member may start them again if it returns.");
        }
        this.warned = overflows;
        this.longer = missed && fits;
    }

    /**
     * Return the cutoff time: the records of children stopped before it may be deleted.
     */
    Instant expiredBefore() {
        return this.member.now().minus(this.longer ? this.usual.multipliedBy(EXTENSION_FACTOR) : this.usual);
    }

    /** Apply the same retention and limit to the stops whose tombstones were replaced. */
    void expire(StoppedStarts stops) {
        stops.expire(expiredBefore());
        boolean forgotten = stops.trim(MAX_TOMBSTONES, this.member.now().minus(this.usual));
        this.trimmed = (this.trimmed || forgotten) && missesMember();
    }

}
