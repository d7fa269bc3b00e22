package io.processhub.internal.registry;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Outbox;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.QuorumProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Calls to the registry map: at most one for a child at a time, those of one round in one
 * batch.
 */
public final class MapCalls {

    private final LocalMember member;

    private final RegistryView view;

    private final RegistryUpdates updates;

    private final QuorumProtocol quorum;

    private final Map<ChildKey, RegistryCommand> next = new LinkedHashMap<>();

    private final Set<ChildKey> busy = new HashSet<>();

    private final Map<Long, List<RegistryCommand>> open = new HashMap<>();

    /**
     * Children whose claims this member has taken itself, until it starts them, and the
     * epochs of these claims; others are given to it.
     */
    private final Map<ChildKey, Long> taken = new HashMap<>();

    private long count;

    private volatile long restored;

    MapCalls(LocalMember member, RegistryUpdates updates, QuorumProtocol quorum) {
        this.member = member;
        this.view = updates.view();
        this.updates = updates;
        this.quorum = quorum;
    }

    public boolean isBusy(ChildKey key) {
        return this.busy.contains(key);
    }

    /**
     * Whether this member has taken a claim itself; asked once, as it starts the child.
     */
    public boolean hasTaken(ChildKey key, long epoch) {
        Long taken = this.taken.remove(key);
        return taken != null && taken == epoch;
    }

    /** Somebody else has the child. */
    public void forgetTaken(ChildKey key) {
        this.taken.remove(key);
    }

    public boolean isEmpty() {
        return this.busy.isEmpty();
    }

    /** Adds a command to the batch of this round; the child must not be busy. */
    public void add(RegistryCommand command) {
        this.busy.add(command.key());
        this.next.put(command.key(), command);
    }

    /** Sends the batch of this round. */
    public void flush() {
        for (List<RegistryCommand> chunk : Outbox.chunks(List.copyOf(this.next.values()))) {
            this.open.put(++this.count, List.copyOf(chunk));
            this.updates.announce(chunk);
            this.member.outbox().add(new Effect.CallMap(this.count, chunk));
        }
        this.next.clear();
    }

    /**
     * The commands of a call that has ended, one way or the other; their children are
     * free again.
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
     * Takes in what the map answered to a command. A row that the map has lost, but the
     * view has not, is restored.
     */
    public void learn(RegistryCommand command, @Nullable ChildRecord row) {
        ChildRecord known = this.view.row(command.key());
        Claim own = (row == null) ? null : row.claimOf(this.member.self());
        if (own != null && (command instanceof RegistryCommand.Create || command instanceof RegistryCommand.Take)) {
            this.taken.put(command.key(), own.epoch());
        }
        if (row != null) {
            if (this.updates.learn(row)) {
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
            this.view.forget(command.key());
        }
    }

    /** Brings the map up to a row of the view. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    public void restore(ChildRecord row) {
        if (!isBusy(row.key()) && !this.quorum.quorums().isMissing()) {
            long unseen = Math.max(row.epoch() + RegistryCommand.UNSEEN, this.member.freshEpoch());
            // where voters remember what they granted, no epoch is granted unseen
            add(new RegistryCommand.Restore(row, this.quorum.voting().isRequired() ? row.epoch() : unseen));
            this.restored++;
        }
    }

    /**
     * Rows that the map had lost, or an older one of, and was sent. May be asked from any
     * thread.
     */
    long restored() {
        return this.restored;
    }

}
