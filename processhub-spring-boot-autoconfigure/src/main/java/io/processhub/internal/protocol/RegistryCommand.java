package io.processhub.internal.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Placement;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/**
 * One compare-and-set on one row of the registry map. The map applies it where the row is
 * and answers the row as it then stands; whoever sent it reads from that row whether it
 * succeeded. Applying a command twice does the same as applying it once, so a call
 * without an answer may be repeated.
 */
public sealed interface RegistryCommand {

    ChildKey key();

    /**
     * The row after the command; the same instance if nothing changed; null if there is
     * no row.
     * @param current row as it stands, null if there is none
     */
    @Nullable ChildRecord apply(@Nullable ChildRecord current);

    /**
     * Writes a new row with a claim, unless the child exists.
     *
     * @param startId number of the call, kept in the row
     * @param freshEpoch epoch for a child that has no row
     * @param unlessStopped whether a tombstone stays, too
     */
    record Create(ChildSpec spec, long startId, MemberId member, Role role, long freshEpoch,
            boolean unlessStopped) implements RegistryCommand {

        @Override
        public ChildKey key() {
            return this.spec.key();
        }

        @Override
        public ChildRecord apply(@Nullable ChildRecord current) {
            if (current != null && (this.unlessStopped || !current.isSettled())) {
                return current;
            }
            long epoch = (current == null) ? this.freshEpoch : Math.max(current.epoch() + 1, this.freshEpoch);
            long version = (current == null) ? 1 : current.version() + 1;
            Claim claim = new Claim(this.member, epoch, this.role, Claim.State.RUNNING, 1, null);
            return new ChildRecord(this.spec, epoch, version, List.of(claim), this.startId, 0);
        }

    }

    /**
     * Takes a claim that is free, or that members hold who are gone.
     *
     * @param expectedEpoch epoch of the row on which the decision was made
     * @param gone holders whose claims are void
     * @param copies most claims the child may have
     * @param leastEpoch least epoch of the claim
     * @param error error text of the new claim
     */
    record Take(ChildKey key, long expectedEpoch, Set<MemberId> gone, MemberId member, Role role, int copies,
            long leastEpoch, @Nullable String error) implements RegistryCommand {

        public Take {
            gone = Set.copyOf(gone);
        }

        public Take(ChildKey key, long expectedEpoch, Set<MemberId> gone, MemberId member, Role role, int copies,
                long leastEpoch) {
            this(key, expectedEpoch, gone, member, role, copies, leastEpoch, null);
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.isRemoved() || current.epoch() != this.expectedEpoch
                    || current.claimOf(this.member) != null) {
                return current;
            }
            List<Claim> claims = new ArrayList<>(current.claims());
            claims.removeIf((claim) -> this.gone.contains(claim.member()));
            if (claims.size() >= this.copies) {
                return current;
            }
            long epoch = Math.max(current.epoch() + 1, this.leastEpoch);
            claims.add(new Claim(this.member, epoch, this.role, Claim.State.RUNNING, 1, this.error));
            return changed(current, epoch, claims, 0);
        }

    }

    /**
     * Gives a claim to another member, with the next epoch, in one step. A parked child
     * gets another try there.
     *
     * @param member the holder; it has stopped the child, unless that moves hot
     * @param epoch epoch of its claim
     * @param target the new holder, which may be the same one; null if there is none,
     * then the claim is free
     * @param leastEpoch least epoch of the new claim
     */
    record Transfer(ChildKey key, MemberId member, long epoch, @Nullable MemberId target,
            long leastEpoch) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            Claim held = held(current, this.member, this.epoch);
            if (current == null || held == null) {
                return current;
            }
            List<Claim> claims = without(current, held);
            long next = current.epoch();
            boolean free = claims.stream().noneMatch((claim) -> claim.member().equals(this.target));
            if (this.target != null && !current.isRemoved() && free) {
                next = Math.max(next + 1, this.leastEpoch);
                claims.add(new Claim(this.target, next, held.role(), Claim.State.RUNNING, 1, held.error()));
            }
            return changed(current, next, claims, current.removedAt());
        }

    }

    /**
     * Makes a replica that stands by the active one, with the next epoch, in one step:
     * whoever was active before is not any more.
     *
     * @param expectedEpoch epoch of the row on which the decision was made
     * @param gone holders whose claims are void, or given up by this
     * @param member who becomes active
     * @param leastEpoch least epoch of its claim
     * @param error error text of its claim; null to leave that unchanged
     */
    record Promote(ChildKey key, long expectedEpoch, Set<MemberId> gone, MemberId member, long leastEpoch,
            @Nullable String error) implements RegistryCommand {

        public Promote {
            gone = Set.copyOf(gone);
        }

        public Promote(ChildKey key, long expectedEpoch, Set<MemberId> gone, MemberId member, long leastEpoch) {
            this(key, expectedEpoch, gone, member, leastEpoch, null);
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            Claim held = (current == null) ? null : current.claimOf(this.member);
            if (current == null || held == null || current.isRemoved() || current.epoch() != this.expectedEpoch) {
                return current;
            }
            long epoch = Math.max(current.epoch() + 1, this.leastEpoch);
            List<Claim> claims = current.claims()
                .stream()
                .filter((claim) -> claim.equals(held) || !this.gone.contains(claim.member()))
                .map((claim) -> claim.equals(held) ? promoted(held, epoch) : claim.with(Role.PASSIVE))
                .toList();
            return changed(current, epoch, claims, 0);
        }

        private Claim promoted(Claim held, long epoch) {
            return new Claim(held.member(), epoch, Role.ACTIVE, Claim.State.RUNNING, held.incarnation(),
                    (this.error != null) ? this.error : held.error());
        }

    }

    /**
     * Says how a replica fares, and its role; with a higher incarnation, restarts it.
     */
    record Update(ChildKey key, MemberId member, long epoch, Claim.State state, int incarnation, @Nullable String error,
            @Nullable Role role) implements RegistryCommand {

        public Update(ChildKey key, MemberId member, long epoch, Claim.State state, int incarnation,
                @Nullable String error) {
            this(key, member, epoch, state, incarnation, error, null);
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            Claim held = held(current, this.member, this.epoch);
            if (current == null || held == null) {
                return current;
            }
            Claim updated = held.with(this.state, this.incarnation, this.error)
                .with((this.role != null) ? this.role : held.role());
            if (updated.equals(held)) {
                return current;
            }
            List<Claim> claims = new ArrayList<>(current.claims());
            claims.set(claims.indexOf(held), updated);
            return changed(current, current.epoch(), claims, current.removedAt());
        }

    }

    /**
     * Changes what should run: everything but the type of the child. Whoever runs it
     * finds the difference.
     *
     * @param revision of the spec from then on, greater than the one that the sender
     * knows, and than the time in milliseconds since 1970 at least: of two specs that
     * were changed on the two sides of a split the later one stays
     */
    record ChangeSpec(ChildSpec spec, long revision) implements RegistryCommand {

        @Override
        public ChildKey key() {
            return this.spec.key();
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.isRemoved() || current.revision() >= this.revision
                    || current.spec().equals(this.spec) || !current.spec().type().equals(this.spec.type())) {
                return current;
            }
            // who takes over a row that has come back has to know that it has
            long version = StoredRow.isRecovered(current) ? current.version() : current.version() + 1;
            return new ChildRecord(this.spec, current.epoch(), version, current.claims(), current.startId(), 0,
                    this.revision);
        }

    }

    /**
     * Says that the child should run nowhere. Claims stay until their holders have
     * stopped it.
     *
     * @param now milliseconds since 1970, not 0
     */
    record Remove(ChildKey key, long now) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            return (current == null || current.isRemoved()) ? current
                    : changed(current, current.epoch(), current.claims(), this.now);
        }

    }

    /**
     * Says that a child should run nowhere, if it was started by this call. Claims stay
     * as they do with {@link Remove}.
     *
     * @param startId number of the call
     * @param now milliseconds since 1970, not 0
     */
    record Withdraw(ChildKey key, long startId, long now) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            return (current != null && current.startId() == this.startId)
                    ? new Remove(this.key, this.now).apply(current) : current;
        }

    }

    /**
     * Gives up a claim for good because the child has completed: it should run nowhere.
     *
     * @param epoch epoch of the claim
     * @param now milliseconds since 1970, not 0
     */
    record Complete(ChildKey key, MemberId member, long epoch, long now) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            Claim held = held(current, this.member, this.epoch);
            if (current == null || held == null) {
                return current;
            }
            List<Claim> claims = without(current, held);
            return changed(current, current.epoch(), claims, current.isRemoved() ? current.removedAt() : this.now);
        }

    }

    /**
     * Brings the map up to a row that a view knows and the map has lost, or lost and
     * written anew since. The next Create after a tombstone jumps ahead by itself.
     *
     * @param row row of the view
     * @param leastEpoch least epoch of a row that should run: greater than any that was
     * granted unseen
     */
    record Restore(ChildRecord row, long leastEpoch) implements RegistryCommand {

        @Override
        public ChildKey key() {
            return this.row.key();
        }

        @Override
        public ChildRecord apply(@Nullable ChildRecord current) {
            if (current != null && !this.row.isNewerThan(current)) {
                return current;
            }
            // a tombstone must not outdo a child started on the other side of a split
            if (this.row.isRemoved()) {
                return this.row;
            }
            ChildRecord restored = (current == null) ? this.row : this.row.withLaterSpecOf(current);
            return changed(restored, Math.max(restored.epoch(), this.leastEpoch), restored.claims(), 0);
        }

    }

    /**
     * Forgets the row of a child that was stopped, if nothing has happened to it since.
     */
    record Purge(ChildKey key, long epoch, long version) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.epoch() != this.epoch || current.version() != this.version) {
                return current;
            }
            return (current.isSettled()) ? null : current;
        }

    }

    /** Changes nothing, so that the row is answered as it stands. */
    static RegistryCommand read(ChildKey key) {
        return new Purge(key, -1, -1);
    }

    /** Grants that may have been lost unseen together with a row. */
    long UNSEEN = 1024;

    private static @Nullable Claim held(@Nullable ChildRecord row, MemberId member, long epoch) {
        Claim claim = (row == null) ? null : row.claimOf(member);
        return (claim != null && claim.epoch() == epoch) ? claim : null;
    }

    private static List<Claim> without(ChildRecord row, Claim claim) {
        List<Claim> others = new ArrayList<>(row.claims());
        others.remove(claim);
        return others;
    }

    private static ChildRecord changed(ChildRecord row, long epoch, List<Claim> claims, long removedAt) {
        ChildSpec spec = row.spec();
        if (removedAt != 0 && claims.isEmpty()) {
            // there may be many, for long: to stay stopped a child needs no more
            spec = new ChildSpec(spec.key(), spec.type(), Json.NULL, Set.of(), Map.of(), null,
                    ChildSpec.DEFAULT_SHUTDOWN, Placement.ANYWHERE);
        }
        return new ChildRecord(spec, epoch, row.version() + 1, claims, row.startId(), removedAt, row.revision());
    }

}
