package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The database of the entities, which both sides of a partition can reach. The real
 * {@link StateRows} decides what each command does.
 */
final class SimEntityStore {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final Map<ChildKey, StoredState> entries = new TreeMap<>();

    private final Map<SimNode, Integer> writers = new HashMap<>();

    private double faultRate;

    SimEntityStore(Simulation simulation) {
        this.simulation = simulation;
        this.scheduler = simulation.scheduler();
    }

    private enum Fault {

        NONE,

        /** The command takes up to 8 s, which may exceed the save timeout. */
        SLOW,

        /** The command fails without an effect. */
        FAILS,

        /** The command fails, but takes effect up to 10 s later. */
        LATE,

        /** The command takes effect, but its sender receives a failure. */
        RESPONSE_LOST

    }

    /** Set the fraction of commands that suffer a {@link Fault}. */
    void faultRate(double rate) {
        this.faultRate = rate;
    }

    /**
     * Execute a command, even if its sender dies meanwhile.
     * @param response receives {@code null} if the command has failed
     */
    void send(SimNode node, StateClaim claim, StateCommand command, Consumer<@Nullable StoredState> response) {
        int writer = this.writers.computeIfAbsent(node, (_) -> this.writers.size());
        Fault fault = this.scheduler.chance(this.faultRate) ? Fault.values()[1 + this.scheduler.random().nextInt(4)]
                : Fault.NONE;
        if (fault == Fault.FAILS || fault == Fault.LATE) {
            node.later(this.scheduler.millis(0, 100), () -> response.accept(null));
        }
        if (fault == Fault.FAILS) {
            return;
        }
        Duration delay = this.scheduler.millis(0, (fault == Fault.LATE) ? 10_000 : (fault == Fault.SLOW) ? 8000 : 30);
        this.scheduler.after(delay, () -> {
            StoredState after = this.entries.compute(claim.key(),
                    (_, current) -> StateRows.applyToEntity(command, current, writer));
            this.simulation.trace(claim.key(), "store", command.getClass().getSimpleName() + " " + fault + " from "
                    + node.name() + " under " + claim.epoch() + " -> " + after);
            this.simulation.entityAudit().stored(claim.key(), (after != null) ? wallet(claim.key()) : null);
            if (fault != Fault.LATE) {
                node.later(this.scheduler.millis(0, 30), () -> response
                    .accept((fault == Fault.RESPONSE_LOST) ? null : StateRows.entityResponse(claim, after, writer)));
            }
        });
    }

    List<ChildKey> findDue(Instant now) {
        return this.entries.entrySet().stream().filter((entry) -> {
            Instant alarm = StateEnvelope.alarmOf(entry.getValue().bytes());
            return alarm != null && !alarm.isAfter(now);
        }).map(Map.Entry::getKey).toList();
    }

    @Nullable StoredState entry(ChildKey key) {
        return this.entries.get(key);
    }

    /** Return the wallet that an activation would restore. */
    SimWallet wallet(ChildKey key) {
        StoredState entry = entry(key);
        return new SimWallet((entry != null) ? StateEnvelope.decode(entry.bytes()).state() : null);
    }

}
