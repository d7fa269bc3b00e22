package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * The grants that one voter has made. For each child, the table records the epoch and the
 * <em>holder</em>, which is the member for which the child is or was last reserved. A
 * holder proves that it is alive by sending lease requests. Its children may be granted
 * to other members once it has been silent for longer than
 * {@link LeaseTimes#reservationTimeout()}, but never earlier.
 * <p>
 * Under an arbiter, a voter can renew its lease without sending a request. Its children
 * are therefore reserved for as long as it is a voter, and for that timeout afterward.
 */
public final class GrantTable {

    private final Duration reservationTimeout;

    private final Map<ChildKey, GrantEntry> entries = new LinkedHashMap<>();

    private final Map<MemberId, Holder> holders = new LinkedHashMap<>();

    private long floor;

    /** The members that the arbiter lists as voters. */
    private Set<MemberId> voters = Set.of();

    GrantTable(Duration reservationTimeout) {
        this.reservationTimeout = reservationTimeout;
    }

    /** The state of a member that holds or requests children. */
    private static final class Holder {

        private long sequence;

        private long withdrawn;

        private long version = -1;

        private Instant renewedAt = Instant.MIN;

        private boolean awaitsArbiter;

        /** Until when this voter reserves the confirmed grants of this slow member. */
        private Instant extendedUntil = Instant.MIN;

        /**
         * Until when this member may be active under any grant, including those that this
         * voter has only read from another one.
         */
        private Instant activeUntil = Instant.MIN;

        /**
         * Children that this member reports as its own, but that this voter reserves for
         * another member.
         */
        private final Map<ChildKey, Long> contested = new LinkedHashMap<>();

    }

    private Holder holder(MemberId id) {
        return this.holders.computeIfAbsent(id, (unknown) -> new Holder());
    }

    /**
     * Reserve the requested children that are available, and return the rejections for
     * the others.
     */
    Map<ChildKey, VotingMessage.GrantRejection> grant(VotingMessage.GrantRequest request, Instant now) {
        Map<ChildKey, VotingMessage.GrantRejection> refused = new LinkedHashMap<>();
        if (request.sequence() > holder(request.requester()).withdrawn) {
            request.grants().forEach((key, epoch) -> {
                if (!grant(key, epoch, request, now)) {
                    long highest = Math.max(epochOf(key), reservedEpoch(key, request.holder()));
                    GrantEntry entry = this.entries.get(key);
                    long wait = Math.max(millisLeft(entry, now), activeMillisLeft(entry, request, now));
                    refused.put(key, new VotingMessage.GrantRejection(Math.max(this.floor, highest), wait));
                }
            });
        }
        else {
            request.grants().keySet().forEach((key) -> refused.put(key, new VotingMessage.GrantRejection(0, 0)));
        }
        return refused;
    }

    private boolean grant(ChildKey key, long epoch, VotingMessage.GrantRequest request, Instant now) {
        if (epoch <= this.floor || epoch <= reservedEpoch(key, request.holder())) {
            return false;
        }
        GrantEntry entry = this.entries.get(key);
        boolean own = entry != null && !entry.free
                && (entry.isOf(request.holder()) || entry.isOf(request.requester()) && epoch > entry.epoch);
        boolean open = entry == null || entry.free || own || millisLeft(entry, now) == 0;
        if (!open || entry != null && !entry.allows(request.holder(), epoch)
                || activeMillisLeft(entry, request, now) > 0) {
            return false;
        }
        if (entry != null && !request.requester().equals(request.holder())) {
            entry.handOver(request.requester());
        }
        if (entry == null || entry.free || !entry.isOf(request.holder()) || entry.epoch != epoch) {
            put(key, withRequestSequence(request, new GrantEntry(request.holder(), epoch, now, entry)));
        }
        else if (!entry.firm) {
            put(key, withRequestSequence(request, new GrantEntry(request.holder(), epoch, now, entry.before)));
        }
        return true;
    }

    private static GrantEntry withRequestSequence(VotingMessage.GrantRequest request, GrantEntry entry) {
        entry.requestSequence = request.requester().equals(request.holder()) ? request.sequence() : 0;
        return entry;
    }

    /** Store an entry. Another member's grant is checked again at its next renewal. */
    private void put(ChildKey key, GrantEntry entry) {
        GrantEntry old = this.entries.put(key, entry);
        GrantEntry held = (old == null || old.free || old.isOf(entry.holder)) ? null : old.held();
        if (held != null) {
            holder(held.holder).contested.put(key, held.epoch);
        }
    }

    /**
     * Return the highest epoch that other members may have used for the entities of a
     * range, or 0 if there is none.
     */
    long reservedEpoch(ChildKey key, MemberId ignored) {
        GrantEntry entry = EntityRanges.isRange(key) ? this.entries.get(key) : null;
        while (entry != null && entry.isOf(ignored)) {
            entry = entry.before;
        }
        return (entry == null) ? 0 : ChildTraits.lastEpoch(key, entry.epoch);
    }

    /**
     * Return the time until the holder's reservation expires, or 0 if the child may be
     * granted to another member.
     */
    private long millisLeft(@Nullable GrantEntry entry, Instant now) {
        if (entry == null || entry.free) {
            return 0;
        }
        Holder holder = holder(entry.holder);
        Instant end = later(entry.since.plus(this.reservationTimeout),
                entry.handedOver ? Instant.MIN : holder.activeUntil);
        if (entry.held() != null) {
            Instant renewedAt = this.voters.contains(entry.holder) ? now : holder.renewedAt;
            end = later(end, later(renewedAt.plus(this.reservationTimeout), holder.extendedUntil));
        }
        return millisUntil(end, now);
    }

    /**
     * Return how long an evicted member may still run the child. Replaced entries count,
     * because this voter may have tentatively granted a child that its holder denied.
     */
    private long activeMillisLeft(@Nullable GrantEntry top, VotingMessage.GrantRequest request, Instant now) {
        long left = 0;
        for (GrantEntry entry = top; entry != null; entry = entry.before) {
            if (!entry.free && !entry.handedOver && !entry.isOf(request.holder()) && !entry.isOf(request.requester())) {
                left = Math.max(left, millisUntil(holder(entry.holder).activeUntil, now));
            }
        }
        return left;
    }

    private static long millisUntil(Instant end, Instant now) {
        return now.isBefore(end) ? Duration.between(now, end).toMillis() + 1 : 0;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /**
     * Follow the arbiter's voter set. A member that is no longer in it may have read the
     * previous one just now.
     */
    void setVoters(Set<MemberId> next, Instant now) {
        for (MemberId former : this.voters) {
            if (!next.contains(former)) {
                awaitEvicted(holder(former), now);
            }
        }
        this.voters = new LinkedHashSet<>(next);
    }

    private void awaitEvicted(Holder holder, Instant now) {
        holder.activeUntil = later(holder.activeUntil, later(now.plus(this.reservationTimeout), holder.extendedUntil));
    }

    /**
     * Reserve a member's children until it has had time to stop them, provided that it
     * has been silent since a given time.
     */
    void awaitStop(MemberId member, Instant silentSince, Instant until) {
        Holder holder = holder(member);
        if (holder.renewedAt.isAfter(Instant.MIN) && holder.renewedAt.isBefore(silentSince)) {
            holder.activeUntil = later(holder.activeUntil, until);
        }
    }

    /** Reserve a slow member's children for a longer lease. */
    void extend(MemberId member, Duration lease, Instant now) {
        Holder holder = holder(member);
        holder.extendedUntil = later(holder.extendedUntil, now.plus(LeaseTimes.reservationFor(lease)));
    }

    /** Return how long the slow and the evicted members may still be active. */
    Map<MemberId, Long> reservedMillis(Instant now) {
        Map<MemberId, Long> reserved = new LinkedHashMap<>();
        this.holders.forEach(
                (id, holder) -> reserved.put(id, millisUntil(later(holder.activeUntil, holder.extendedUntil), now)));
        reserved.values().removeIf((millis) -> millis == 0);
        return reserved;
    }

    /** Honor the {@link #reservedMillis} of another voter. */
    void mergeReservations(Map<MemberId, Long> reservedMillis, Instant now) {
        reservedMillis.forEach((id, millis) -> holder(id).activeUntil = later(holder(id).activeUntil,
                now.plus(LeaseTimes.reservationFor(Duration.ofMillis(millis)))));
    }

    /**
     * Undo the unconfirmed grants of a request whose sender has not used them and never
     * will. Grants made for a more recent request of the sender are not affected.
     */
    void withdraw(VotingMessage.GrantWithdrawal withdrawal) {
        Holder asker = holder(withdrawal.requester());
        asker.withdrawn = Math.max(asker.withdrawn, withdrawal.sequence());
        withdrawal.grants().forEach((key, epoch) -> {
            GrantEntry entry = this.entries.get(key);
            if (entry == null || entry.firm || entry.free || entry.epoch != epoch || !entry.isOf(withdrawal.requester())
                    || entry.requestSequence > withdrawal.sequence()) {
                return;
            }
            if (entry.before == null) {
                this.entries.remove(key);
            }
            else {
                this.entries.put(key, entry.before);
            }
        });
    }

    /**
     * Renew a member's reservations and record the children that it holds.
     * @return the children that are reserved for another member, or {@code null} if the
     * request lists only the changes since a version that this voter has not received
     */
    @Nullable Map<ChildKey, Long> renew(VotingMessage.LeaseRequest request, Instant now) {
        Holder holder = holder(request.holder());
        if (request.base() >= 0 && holder.version < request.base()) {
            return null;
        }
        holder.sequence = request.sequence();
        holder.version = request.version();
        if (request.base() < 0) {
            releaseUnlisted(request);
            holder.contested.clear();
        }
        request.changes().forEach((key, epoch) -> holder.contested.put(key, epoch));
        holder.contested.entrySet().removeIf((held) -> register(request.holder(), held.getKey(), held.getValue(), now));
        holder.renewedAt = now;
        holder.awaitsArbiter = request.awaitsArbiter();
        Map<ChildKey, Long> contested = new LinkedHashMap<>();
        holder.contested.keySet().forEach((key) -> contested.put(key, epochOf(key)));
        return contested;
    }

    private long epochOf(ChildKey key) {
        GrantEntry entry = this.entries.get(key);
        return (entry == null) ? 0 : entry.epoch;
    }

    /** Return the member for which this voter reserves a child, or {@code null}. */
    public @Nullable MemberId holderOf(ChildKey key) {
        GrantEntry entry = this.entries.get(key);
        return (entry == null || entry.free) ? null : entry.holder;
    }

    /**
     * Return whether a member reported in its last renewal that it could not vote yet.
     */
    boolean awaitsArbiter(MemberId member) {
        Holder holder = this.holders.get(member);
        return holder != null && holder.awaitsArbiter;
    }

    /** Return whether a member holds a child that it has not handed over or released. */
    boolean holdsAny(MemberId member) {
        return this.entries.values()
            .stream()
            .anyMatch((entry) -> entry.isOf(member) && !entry.free && entry.held() != null);
    }

    /** Return when this voter last renewed a member's lease. */
    Instant lastRenewal(MemberId member) {
        Holder holder = this.holders.get(member);
        return (holder == null) ? Instant.MIN : holder.renewedAt;
    }

    /**
     * Return whether this request, or a later one from the same member, has already been
     * processed.
     */
    boolean isOld(VotingMessage.LeaseRequest request) {
        return request.sequence() <= holder(request.holder()).sequence;
    }

    /**
     * Record that a member holds a child or, if the epoch is 0, has released it.
     * @return {@code false} if this voter does not accept the member as the child's
     * holder
     */
    private boolean register(MemberId holder, ChildKey key, long epoch, Instant now) {
        GrantEntry entry = this.entries.get(key);
        GrantEntry own = (entry != null && !entry.free && entry.isOf(holder)) ? entry : null;
        if (epoch == 0) {
            if (entry != null) {
                entry.free(holder);
            }
            return true;
        }
        if (epoch <= this.floor || epoch <= reservedEpoch(key, holder)) {
            return false;
        }
        GrantEntry named = (own == null) ? null : own.under(epoch);
        if (named != null) {
            named.confirm();
            return true;
        }
        // The holder has seen a quorum grant this epoch, so any previous holder has lost
        // the child.
        if (entry == null || entry.free && entry.allows(holder, epoch) || epoch > entry.epoch) {
            GrantEntry firm = new GrantEntry(holder, epoch, now, null);
            firm.firm = true;
            put(key, firm);
            return true;
        }
        return false;
    }

    private void releaseUnlisted(VotingMessage.LeaseRequest request) {
        this.entries.forEach((key, entry) -> {
            boolean asked = entry.isOf(request.holder()) && !entry.firm;
            if (request.changes().containsKey(key)) {
                return;
            }
            // The request does not list this child, so release the member's confirmed
            // grant. Retain a grant that the member has requested but not confirmed yet.
            GrantEntry released = asked ? entry.held() : entry;
            if (released != null) {
                released.free(request.holder());
            }
        });
    }

    /** Release all grants of a member that is permanently down. */
    void releaseAll(MemberId member) {
        this.entries.values().forEach((entry) -> entry.free(member));
        this.holders.remove(member);
    }

    /**
     * Stop confirming and granting epochs up to and including the given one. Used when it
     * is not certain which of those epochs were already granted.
     */
    void raiseFloor(long epoch) {
        if (epoch > this.floor) {
            this.floor = epoch;
            // Every holder must list its children again, because some may now be invalid.
            this.holders.values().forEach((holder) -> holder.version = -1);
        }
    }

    /** Return the epoch at or below which nothing is confirmed or granted. */
    long floor() {
        return this.floor;
    }

    /** Return the highest epoch granted for any child, or 0 if there is none. */
    public long highestEpoch() {
        return this.entries.entrySet()
            .stream()
            .mapToLong((entry) -> ChildTraits.lastEpoch(entry.getKey(), entry.getValue().epoch))
            .max()
            .orElse(0);
    }

    int size() {
        return this.entries.size();
    }

    /** Return the members that hold or have requested children. */
    List<MemberId> holders() {
        return List.copyOf(this.holders.keySet());
    }

    /**
     * Return all grants for a new voter to read. Includes replaced grants that would be
     * restored if the request that replaced them were withdrawn.
     */
    List<VotingMessage.Grant> all() {
        List<VotingMessage.Grant> all = new ArrayList<>(this.entries.size());
        this.entries.forEach((key, top) -> {
            for (GrantEntry entry = top; entry != null; entry = entry.before) {
                all.add(new VotingMessage.Grant(key, entry.epoch, entry.free ? null : entry.holder,
                        (entry.free && EntityRanges.isRange(key)) ? entry.holder : null));
            }
        });
        return all;
    }

    /**
     * Merge another voter's grants, treating their holders as if they had just renewed
     * their leases.
     */
    void merge(List<VotingMessage.Grant> grants, Instant now) {
        for (VotingMessage.Grant grant : grants) {
            GrantEntry known = this.entries.get(grant.key());
            MemberId holder = (grant.holder() == null)
                    ? Objects.requireNonNullElse(grant.releasedBy(), new MemberId("nobody")) : grant.holder();
            GrantEntry entry = new GrantEntry(holder, grant.epoch(), now, known);
            entry.free = grant.holder() == null;
            if (known == null || known.epoch < grant.epoch()) {
                put(grant.key(), entry);
            }
            else if (known.epoch == grant.epoch() && known.isOf(holder)) {
                known.since = now;
            }
            else {
                known.insert(entry);
            }
        }
    }

    /**
     * Purge the entries that have no holder, were granted before the given time, and
     * belong to children that are no longer known. Also purge members that have no
     * entries and have been silent since that time.
     */
    public void purge(Instant before, Predicate<ChildKey> known) {
        this.entries.entrySet()
            .removeIf((entry) -> !entry.getValue().isHeld() && entry.getValue().since.isBefore(before)
                    && !known.test(entry.getKey()));
        Set<MemberId> needed = new HashSet<>();
        this.entries.values().forEach((entry) -> needed.add(entry.holder));
        this.holders.entrySet()
            .removeIf((holder) -> !needed.contains(holder.getKey())
                    && later(holder.getValue().renewedAt, holder.getValue().activeUntil).isBefore(before));
    }

}
