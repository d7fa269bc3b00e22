package io.processhub.internal.core.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Placement;
import io.processhub.Role;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.core.metadata.ReservedMetadata;
import org.jspecify.annotations.Nullable;

/**
 * A compare-and-set on one record of the registry map. The map applies the command on the
 * node that stores the record and returns the resulting record, from which the sender
 * determines whether the command succeeded. Commands are idempotent, so a call that
 * received no response may be retried.
 */
public sealed interface RegistryCommand {

    ChildKey key();

    /**
     * Apply this command to a record.
     * @param current the current record, or {@code null} if there is none
     * @return the resulting record, the same instance if nothing changed, or {@code null}
     * if there is no record
     */
    @Nullable ChildRecord apply(@Nullable ChildRecord current);

    /**
     * Creates a record with a claim, unless the child exists or the same request has
     * already started it. A request that was resent can be executed twice, and the second
     * execution must not undo a stop.
     *
     * @param startId the ID of the start request, which is stored in the record
     * @param freshEpoch the epoch for a child that has no record
     * @param unlessStopped whether the record of a stopped child also prevents the
     * creation
     */
    record Create(ChildSpec spec, long startId, MemberId member, Role role, long freshEpoch,
            boolean unlessStopped) implements RegistryCommand {

        @Override
        public ChildKey key() {
            return this.spec.key();
        }

        @Override
        public ChildRecord apply(@Nullable ChildRecord current) {
            if (current != null && (this.unlessStopped || !current.isSettled() || current.startId() == this.startId)) {
                return current;
            }
            long epoch = (current == null) ? this.freshEpoch : Math.max(current.epoch() + 1, this.freshEpoch);
            long version = (current == null) ? 1 : current.version() + 1;
            Claim claim = new Claim(this.member, epoch, this.role, Claim.State.RUNNING, 1, null);
            return new ChildRecord(this.spec, epoch, version, List.of(claim), this.startId, 0);
        }

    }

    /**
     * Takes a claim that is free, or that belongs to a member that is down.
     *
     * @param expectedEpoch the epoch of the record on which the decision was based
     * @param downHolders the members whose claims are no longer valid
     * @param copies the maximum number of claims for the child
     * @param minEpoch the minimum epoch of the new claim
     * @param problem the problem of the new claim
     */
    record Take(ChildKey key, long expectedEpoch, Set<MemberId> downHolders, MemberId member, Role role, int copies,
            long minEpoch, Claim.@Nullable Problem problem) implements RegistryCommand {

        public Take {
            downHolders = Set.copyOf(downHolders);
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.isRemoved() || Pauses.isRequested(current)
                    || current.epoch() != this.expectedEpoch || current.claimOf(this.member) != null) {
                return current;
            }
            List<Claim> claims = new ArrayList<>(current.claims());
            claims.removeIf((claim) -> this.downHolders.contains(claim.member()));
            if (claims.size() >= this.copies) {
                return current;
            }
            long epoch = Math.max(current.epoch() + 1, this.minEpoch);
            claims.add(new Claim(this.member, epoch, this.role, Claim.State.RUNNING, 1, this.problem));
            return changed(current, epoch, claims, 0);
        }

    }

    /**
     * Atomically transfers a claim to another member and increases its epoch. A parked
     * child gets another attempt on that member.
     *
     * @param member the member that has the claim; it has already stopped the child,
     * unless the move lets the two instances overlap
     * @param epoch the epoch of that member's claim
     * @param target the member that receives the claim, which may be the same member, or
     * {@code null} to release the claim
     * @param minEpoch the minimum epoch of the new claim
     */
    record Transfer(ChildKey key, MemberId member, long epoch, @Nullable MemberId target,
            long minEpoch) implements RegistryCommand {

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
                next = Math.max(next + 1, this.minEpoch);
                claims.add(new Claim(this.target, next, held.role(), Claim.State.RUNNING, 1, held.problem()));
            }
            return changed(current, next, claims, current.removedAt());
        }

    }

    /**
     * Atomically promotes a standby to the active replica with the next epoch, and turns
     * the previously active claim into that of a standby.
     *
     * @param expectedEpoch the epoch of the record on which the decision was based
     * @param downHolders the members whose claims have become invalid or will be released
     * by this command
     * @param member the member that becomes active
     * @param minEpoch the minimum epoch of the promoted member's claim
     * @param problem the problem of the promoted member's claim, or {@code null} to leave
     * it unchanged
     */
    record Promote(ChildKey key, long expectedEpoch, Set<MemberId> downHolders, MemberId member, long minEpoch,
            Claim.@Nullable Problem problem) implements RegistryCommand {

        public Promote {
            downHolders = Set.copyOf(downHolders);
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            Claim held = (current == null) ? null : current.claimOf(this.member);
            if (current == null || held == null || current.isRemoved() || Pauses.isRequested(current)
                    || current.epoch() != this.expectedEpoch) {
                return current;
            }
            long epoch = Math.max(current.epoch() + 1, this.minEpoch);
            List<Claim> claims = current.claims()
                .stream()
                .filter((claim) -> claim.equals(held) || !this.downHolders.contains(claim.member()))
                .map((claim) -> claim.equals(held) ? promoted(held, epoch) : claim.with(Role.PASSIVE))
                .toList();
            return changed(current, epoch, claims, 0);
        }

        private Claim promoted(Claim held, long epoch) {
            return new Claim(held.member(), epoch, Role.ACTIVE, Claim.State.RUNNING, held.incarnation(),
                    (this.problem != null) ? this.problem : held.problem());
        }

    }

    /**
     * Updates the status and role of a replica. A higher incarnation number restarts it.
     *
     * @param others the incarnation numbers that other replicas receive, even if this
     * replica has left or one of them has been promoted meanwhile
     */
    record Update(ChildKey key, MemberId member, long epoch, Claim.State state, int incarnation,
            Claim.@Nullable Problem problem, @Nullable Role role,
            Map<MemberId, Long> others) implements RegistryCommand {

        public Update(ChildKey key, MemberId member, long epoch, Claim.State state, int incarnation,
                Claim.@Nullable Problem problem, @Nullable Role role) {
            this(key, member, epoch, state, incarnation, problem, role, Map.of());
        }

        public Update(ChildKey key, MemberId member, long epoch, Claim.State state, int incarnation,
                Claim.@Nullable Problem problem) {
            this(key, member, epoch, state, incarnation, problem, null);
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null) {
                return null;
            }
            List<Claim> claims = current.claims().stream().map(this::applyTo).toList();
            return claims.equals(current.claims()) ? current
                    : changed(current, current.epoch(), claims, current.removedAt());
        }

        private Claim applyTo(Claim claim) {
            if (claim.member().equals(this.member) && claim.epoch() == this.epoch) {
                // A late status report must not cancel a requested restart.
                return claim.with(this.state, Math.max(claim.incarnation(), this.incarnation), this.problem)
                    .with((this.role != null) ? this.role : claim.role());
            }
            int restarted = this.others.getOrDefault(claim.member(), 0L).intValue();
            return (restarted > claim.incarnation()) ? claim.with(Claim.State.RUNNING, restarted, claim.problem())
                    : claim;
        }

    }

    /**
     * Changes a child's spec, except for its type and its pause. The members that run the
     * child notice the change the next time that they check the child against its record.
     *
     * @param revision the new revision of the spec. It must be greater than the revision
     * that the sender knows. It must also be at least the current time in milliseconds
     * since 1970, so that the more recent change wins if both sides of a partition
     * changed the spec.
     */
    record ChangeSpec(ChildSpec spec, long revision) implements RegistryCommand {

        @Override
        public ChildKey key() {
            return this.spec.key();
        }

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.isRemoved() || current.revision() >= this.revision
                    || !current.spec().type().equals(this.spec.type())) {
                return current;
            }
            ChildSpec next = current.withOwnPause(this.spec);
            return next.equals(current.spec()) ? current : withSpec(current, next, this.revision);
        }

    }

    /**
     * Pauses or resumes a child. The members that run a paused child end it and release
     * their claims, and no member takes a claim until the child is resumed. A resume is
     * recorded even if the child is not paused here, because another side of a partition
     * may have paused it.
     *
     * @param startId the ID of the request that started the child, so that a delayed
     * command does not affect a later child with the same ID
     * @param revision the new {@linkplain ChildRecord#pauseRevision() pause revision},
     * chosen like the revision of {@link ChangeSpec}
     */
    record SetPaused(ChildKey key, long startId, boolean paused, long revision) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.isRemoved() || current.startId() != this.startId
                    || current.pauseRevision() >= this.revision) {
                return current;
            }
            ChildSpec next = ReservedMetadata.removeFrom(current.spec())
                .metadata(ChildRecord.PAUSE_REVISION_METADATA, Long.toString(this.revision));
            return withSpec(current, this.paused ? next.metadata(ChildRecord.PAUSED_METADATA, "true") : next,
                    current.revision());
        }

    }

    /**
     * Marks a child as stopped. Each claim remains until its member has stopped the
     * child.
     *
     * @param now the current time in milliseconds since 1970; must not be 0
     * @param ending the reason, or {@code null} if it is unknown
     */
    record Remove(ChildKey key, long now, @Nullable Ending ending) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            return (current == null || current.isRemoved()) ? current
                    : changed(withEnding(current, this.ending, current.active().orElse(null)), current.epoch(),
                            current.claims(), this.now);
        }

    }

    /**
     * Marks a child as stopped if the given request started it. The claims remain, as
     * with {@link Remove}.
     *
     * @param startId the ID of the start request
     * @param now the current time in milliseconds since 1970; must not be 0
     * @param ending the reason, or {@code null} if it is unknown
     */
    record Withdraw(ChildKey key, long startId, long now, @Nullable Ending ending) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            return (current != null && current.startId() == this.startId)
                    ? new Remove(this.key, this.now, this.ending).apply(current) : current;
        }

    }

    /**
     * Releases a claim and marks the child as stopped, because it has completed, or has
     * failed and is not restarted.
     *
     * @param epoch the epoch of the claim
     * @param now the current time in milliseconds since 1970; must not be 0
     * @param ending the reason, or {@code null} if it is unknown
     */
    record Complete(ChildKey key, MemberId member, long epoch, long now,
            @Nullable Ending ending) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            Claim held = held(current, this.member, this.epoch);
            if (current == null || held == null) {
                return current;
            }
            List<Claim> claims = without(current, held);
            // An earlier stop keeps its ending.
            return current.isRemoved() ? changed(current, current.epoch(), claims, current.removedAt())
                    : changed(withEnding(current, this.ending, held), current.epoch(), claims, this.now);
        }

    }

    /**
     * Restores a record from a member's copy of the registry after the map has lost it.
     * This also applies if the map has since created a record that is older than the
     * copy. The record of a stopped child (a tombstone) is restored unchanged, because
     * the next {@link Create} raises the epoch by itself.
     *
     * @param childRecord the record from the member's copy
     * @param minEpoch the minimum epoch for a child that should run; greater than any
     * epoch that may have been granted without the sender's knowledge
     */
    record Restore(ChildRecord childRecord, long minEpoch) implements RegistryCommand {

        @Override
        public ChildKey key() {
            return this.childRecord.key();
        }

        @Override
        public ChildRecord apply(@Nullable ChildRecord current) {
            if (current != null && !this.childRecord.isNewerThan(current)) {
                return current;
            }
            // Do not raise the epoch of a stopped child's record: it must not supersede a
            // child that was started on the other side of a partition.
            if (this.childRecord.isRemoved()) {
                return this.childRecord;
            }
            ChildRecord restored = (current == null) ? this.childRecord : this.childRecord.withLaterSpecOf(current);
            return changed(restored, Math.max(restored.epoch(), this.minEpoch), restored.claims(), 0);
        }

    }

    /**
     * Deletes the record of a stopped child, unless the record has changed in the
     * meantime.
     */
    record Purge(ChildKey key, long epoch, long version) implements RegistryCommand {

        @Override
        public @Nullable ChildRecord apply(@Nullable ChildRecord current) {
            if (current == null || current.epoch() != this.epoch || current.version() != this.version) {
                return current;
            }
            return current.isSettled() ? null : current;
        }

    }

    /**
     * Return a command that changes nothing, so that the map returns the current record.
     */
    static RegistryCommand read(ChildKey key) {
        return new Purge(key, -1, -1);
    }

    /**
     * The maximum number of epochs that a child is assumed to have received, without this
     * member's knowledge, before its record was lost. A stop skips as many versions.
     */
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

    private static ChildRecord withSpec(ChildRecord row, ChildSpec spec, long revision) {
        // Retain the version of a record that was loaded from the durable store. The
        // member that takes the child over recognizes such a record by its version.
        long version = DurableRecords.isRecovered(row) ? row.version() : row.version() + 1;
        return new ChildRecord(spec, row.epoch(), version, row.claims(), row.startId(), 0, revision);
    }

    private static ChildRecord withEnding(ChildRecord row, @Nullable Ending ending, @Nullable Claim claim) {
        return (ending == null) ? row : new ChildRecord(ending.addTo(row.spec(), claim), row.epoch(), row.version(),
                row.claims(), row.startId(), row.removedAt(), row.revision());
    }

    private static ChildRecord changed(ChildRecord row, long epoch, List<Claim> claims, long removedAt) {
        ChildSpec spec = row.spec();
        if (removedAt != 0 && claims.isEmpty()) {
            // Records of stopped children can be numerous and long-lived, so retain only
            // what is needed to keep the child stopped and to report how it ended.
            Map<String, String> metadata = new TreeMap<>(DurableRecords.marker(spec));
            metadata.computeIfAbsent(Ending.METADATA, spec.metadata()::get);
            metadata.computeIfAbsent(Ending.RETAINED, spec.metadata()::get);
            spec = new ChildSpec(spec.key(), spec.type(), Json.NULL, Set.of(), metadata, null,
                    ChildSpec.DEFAULT_SHUTDOWN, Placement.ANYWHERE);
        }
        // A stop skips the versions that a disconnected holder may still use.
        long step = (removedAt != 0 && !row.isRemoved() && claims.equals(row.claims())) ? UNSEEN : 1;
        return new ChildRecord(spec, epoch, row.version() + step, claims, row.startId(), removedAt, row.revision());
    }

}
