package io.processhub.internal.core.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to the Hazelcast map that stores the registry. Commands are batched
 * until {@link #flush()}, and at most one command per child is in flight.
 */
public final class MapCalls {

    private static final Duration MAX_LINGER = Duration.ofMillis(250);

    private final LocalMember member;

    private final RegistryView view;

    private final RegistryUpdates updates;

    private final QuorumProtocol quorum;

    private final Map<ChildKey, RegistryCommand> next = new LinkedHashMap<>();

    private final Set<ChildKey> busy = new HashSet<>();

    private final Map<Long, List<RegistryCommand>> open = new HashMap<>();

    /**
     * The claims that this member took itself, as opposed to receiving them in a
     * transfer. An entry is removed when its child starts.
     */
    private final Map<ChildKey, Taken> taken = new HashMap<>();

    /** When the oldest unsent command was added. */
    private Instant collectingSince = Instant.MIN;

    private long count;

    private volatile long restored;

    MapCalls(LocalMember member, RegistryUpdates updates, QuorumProtocol quorum) {
        this.member = member;
        this.view = updates.view();
        this.updates = updates;
        this.quorum = quorum;
    }

    /**
     * A claim that this member took itself.
     *
     * @param created whether it created the record, so that the child has not run since
     * it was started
     * @param stoppedAt when the child was stopped before that start, or 0 if no stop is
     * known
     */
    public record Taken(long startId, long epoch, boolean created, long stoppedAt) {
    }

    public boolean isBusy(ChildKey key) {
        return this.busy.contains(key);
    }

    /**
     * Return how this member took a claim, or {@code null} if it received the claim in a
     * transfer. The information is discarded afterwards, so call this only once, when the
     * child starts.
     */
    public @Nullable Taken taken(ChildRecord row, long epoch) {
        Taken taken = this.taken.remove(row.key());
        if (taken == null) {
            return null;
        }
        boolean earlierAttempt = taken.created() && taken.startId() == row.startId() && epoch < taken.epoch();
        return (taken.epoch() == epoch || earlierAttempt) ? taken : null;
    }

    /**
     * Discard the information for {@link #taken(ChildRecord, long)}, because this member
     * no longer has a claim on the child.
     */
    public void clearTaken(ChildKey key) {
        this.taken.remove(key);
    }

    public boolean isEmpty() {
        return this.busy.isEmpty();
    }

    /**
     * Add a command to the next batch. The child must not have another command pending
     * (see {@link #isBusy}).
     */
    public void add(RegistryCommand command) {
        this.collectingSince = this.next.isEmpty() ? this.member.now() : this.collectingSince;
        this.busy.add(command.key());
        this.next.put(command.key(), command);
        if (command instanceof RegistryCommand.Create create) {
            rememberStop(create);
        }
    }

    /**
     * Remember the stop that precedes a creation. The response may be lost, or arrive
     * after the new record has replaced the tombstone.
     */
    private void rememberStop(RegistryCommand.Create create) {
        ChildRecord known = this.view.get(create.key());
        if (known != null && known.isSettled() && !ChildTraits.of(known.key()).stateOutlivesRecord()) {
            this.taken.put(known.key(),
                    new Taken(create.startId(), create.apply(known).epoch(), true, known.removedAt()));
        }
    }

    /**
     * Return whether the unsent commands may wait for more. A batch costs an operation
     * for each bucket, however few commands it has.
     */
    public boolean mayLinger() {
        return this.next.size() < Outbox.BATCH.get() / 2
                && this.member.now().isBefore(this.collectingSince.plus(MAX_LINGER));
    }

    /** Send the commands added since the last call. */
    public void flush() {
        for (List<RegistryCommand> chunk : Outbox.chunks(List.copyOf(this.next.values()))) {
            this.open.put(++this.count, List.copyOf(chunk));
            this.updates.announce(chunk);
            this.member.outbox().add(new Effect.CallMap(this.count, chunk));
        }
        this.next.clear();
    }

    /**
     * Finish a batch, whether it succeeded or failed, and return its commands. New
     * commands can then be added for the same children.
     */
    public List<RegistryCommand> ended(long call) {
        List<RegistryCommand> commands = this.open.remove(call);
        if (commands == null) {
            return List.of();
        }
        commands.forEach((command) -> {
            this.busy.remove(command.key());
            this.member.work().soon(command.key());
        });
        return commands;
    }

    /**
     * Apply the map's response to this member's copy of the registry. If the map has lost
     * a record that the copy still has, write the record back.
     */
    public void applyResponse(RegistryCommand command, @Nullable ChildRecord row) {
        ChildRecord known = this.view.get(command.key());
        Claim own = (row == null) ? null : row.claimOf(this.member.self());
        if (row != null && own != null
                && (command instanceof RegistryCommand.Create || command instanceof RegistryCommand.Take)) {
            boolean created = command instanceof RegistryCommand.Create create && create.startId() == row.startId()
                    && !ChildTraits.of(row.key()).stateOutlivesRecord();
            Taken expected = this.taken.get(command.key());
            this.taken.put(command.key(), new Taken(row.startId(), own.epoch(), created,
                    (created && expected != null) ? expected.stoppedAt() : 0));
        }
        if (row != null) {
            if (this.updates.apply(row)) {
                this.member.outbox().publish(row);
            }
            else if (known != null && known.isNewerThan(row)) {
                restore(known);
            }
        }
        else if (known != null && !known.isSettled()) {
            restore(known);
        }
        else if (command instanceof RegistryCommand.Purge) {
            this.view.evict(command.key());
        }
    }

    /** Write a record from this member's copy of the registry back to the map. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void restore(ChildRecord row) {
        if (!isBusy(row.key()) && !this.quorum.status().isMissing() && !this.quorum.status().isSuspended()
                && !this.member.rejoining().isPending()) {
            long unseen = Math.max(row.epoch() + RegistryCommand.UNSEEN, this.member.freshEpoch());
            // Skip the epochs that may have been used since this copy was made. Under a
            // quorum strategy that is unnecessary, because the voters remember them.
            add(new RegistryCommand.Restore(row, this.quorum.voting().isRequired() ? row.epoch() : unseen));
            this.restored++;
        }
    }

    /**
     * Return how many records were sent to the map because it had lost them or had an
     * older version. May be called from any thread.
     */
    long restored() {
        return this.restored;
    }

}
