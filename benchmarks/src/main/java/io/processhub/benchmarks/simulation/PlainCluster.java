package io.processhub.benchmarks.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * A simulated, fault-free cluster of real coordinators. Effects complete within a
 * millisecond, and no message is lost.
 */
public final class PlainCluster {

    private static final Duration STEP = Duration.ofMillis(1);

    private final Map<String, PlainMember> members = new LinkedHashMap<>();

    private final Map<ChildKey, ChildRecord> map = new HashMap<>();

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private int joined;

    /** Add members simultaneously. */
    public void join(int count) {
        for (int i = 0; i < count; i++) {
            String name = "node-" + this.joined++;
            this.members.put(name, new PlainMember(this, name));
        }
        tellMembers();
    }

    /** Remove the youngest member. */
    void crash() {
        this.members.remove("node-" + --this.joined);
        tellMembers();
    }

    private void tellMembers() {
        List<String> names = List.copyOf(this.members.keySet());
        this.members.forEach((name, member) -> member.enqueue(new CoordinatorInput.NodesChanged(name, names)));
    }

    /** Return the total statistics of all members since the previous call. */
    PlainMember.Stats stats() {
        return this.members.values().stream().map(PlainMember::stats).reduce(PlainMember.Stats::and).orElseThrow();
    }

    /** Deliver an input to the oldest member. */
    public void tell(CoordinatorInput signal) {
        this.members.values().iterator().next().enqueue(signal);
    }

    void send(String node, CoordinatorInput signal) {
        PlainMember member = this.members.get(node);
        if (member != null) {
            member.enqueue(signal);
        }
    }

    /** Advance the simulated time. */
    void run(Duration duration) {
        Instant end = this.now.plus(duration);
        while (this.now.isBefore(end)) {
            step();
        }
    }

    /** Run until no member has immediate work. */
    public void settle() {
        while (step()) {
            // Each step advances the simulation.
        }
    }

    private boolean step() {
        this.now = this.now.plus(STEP);
        boolean busy = false;
        for (PlainMember member : List.copyOf(this.members.values())) {
            busy |= member.decide(this.now);
        }
        return busy;
    }

    /** Execute registry commands. The calling member notifies the other members. */
    List<@Nullable ChildRecord> apply(List<RegistryCommand> commands) {
        List<@Nullable ChildRecord> rows = new ArrayList<>(commands.size());
        for (RegistryCommand command : commands) {
            ChildRecord row = command.apply(this.map.get(command.key()));
            if (row != null) {
                this.map.put(command.key(), row);
            }
            rows.add(row);
        }
        return rows;
    }

}
