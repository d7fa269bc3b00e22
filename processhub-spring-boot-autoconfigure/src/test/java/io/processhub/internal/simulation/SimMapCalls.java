package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/** Simulates one member's calls to the registry map, which can be delayed or lost. */
final class SimMapCalls {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimNode node;

    private int lostCalls;

    private int freedClaims;

    SimMapCalls(Simulation simulation, Scheduler scheduler, SimNode node) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.node = node;
    }

    /**
     * Execute each command independently, as different partition owners would, and
     * respond when all have completed.
     */
    void call(Effect.CallMap call) {
        for (RegistryCommand command : call.commands()) {
            if (command instanceof RegistryCommand.Transfer transfer && transfer.target() == null
                    && !transfer.member().equals(this.node.id())) {
                this.freedClaims++;
            }
        }
        if (this.simulation.network().losesCall()) {
            this.lostCalls++;
            timeOut(call);
            return;
        }
        int count = call.commands().size();
        List<@Nullable ChildRecord> rows = new ArrayList<>();
        Map<ChildKey, String> rejected = new TreeMap<>();
        int[] open = { count };
        boolean lost = this.simulation.network().losesResponse();
        for (int i = 0; i < count; i++) {
            int index = i;
            rows.add(null);
            RegistryCommand command = call.commands().get(i);
            noteRetiring(command);
            boolean late = this.simulation.network().isLossy() && this.scheduler.chance(0.02);
            this.scheduler.after(this.scheduler.millis(0, late ? 9_500 : 10), () -> {
                if (late && !this.node.isAlive()) {
                    return;
                }
                Consumer<@Nullable ChildRecord> respond = (row) -> {
                    rows.set(index, row);
                    if (--open[0] == 0 && !lost) {
                        this.scheduler.after(this.scheduler.millis(0, 10).plus(this.simulation.setup().mapDelay()),
                                () -> this.node
                                    .signal(rejected.isEmpty() ? new CoordinatorInput.MapResponse(call.call(), rows)
                                            : new CoordinatorInput.MapRejected(call.call(), rows, rejected)));
                    }
                };
                this.node.side().map().apply(this.node, command, respond, () -> {
                    rejected.put(command.key(), "newer row");
                    respond.accept(null);
                });
            });
        }
        timeOut(call);
    }

    private void timeOut(Effect.CallMap call) {
        this.scheduler.after(Duration.ofSeconds(8),
                () -> this.node.signal(new CoordinatorInput.MapFailed(call.call(), "no answer")));
    }

    /** Return how many calls never reached the map. */
    int lostCalls() {
        return this.lostCalls;
    }

    /** Return how many commands were sent to free the claims of other members. */
    int freedClaims() {
        return this.freedClaims;
    }

    private void noteRetiring(RegistryCommand command) {
        if (command instanceof RegistryCommand.Transfer transfer && transfer.target() != null
                && !transfer.target().equals(this.node.id())) {
            this.node.children().retire(command.key());
        }
    }

    void scan(Effect.ScanMap scan) {
        this.scheduler.after(this.scheduler.millis(1, 30), () -> {
            if (this.node.isAlive()) {
                this.node.signal(
                        this.node.side().map().scan(this.node, this.node.view(), scan.expiredBefore(), scan.others()));
            }
        });
    }

}
