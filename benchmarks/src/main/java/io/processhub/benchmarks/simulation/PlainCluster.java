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
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * Members that decide on their own, as they do in a hub; whatever they ask for is done
 * within a millisecond, and nothing is ever lost.
 */
public final class PlainCluster {

    private static final Duration STEP = Duration.ofMillis(1);

    private final Map<String, PlainMember> members = new LinkedHashMap<>();

    private final Map<ChildKey, ChildRecord> map = new HashMap<>();

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private int joined;

    /** Adds members at the same time. */
    public void join(int count) {
        for (int i = 0; i < count; i++) {
            String name = "node-" + this.joined++;
            this.members.put(name, new PlainMember(this, name));
        }
        tellMembers();
    }

    /** Ends the youngest member. */
    void crash() {
        this.members.remove("node-" + --this.joined);
        tellMembers();
    }

    private void tellMembers() {
        List<String> names = List.copyOf(this.members.keySet());
        this.members.forEach((name, member) -> member.hear(new CoordinatorInput.NodesChanged(name, names)));
    }

    /** What all members have done since this was asked last. */
    PlainMember.Deeds deeds() {
        return this.members.values().stream().map(PlainMember::deeds).reduce(PlainMember.Deeds::and).orElseThrow();
    }

    /** Tells the eldest member. */
    public void tell(CoordinatorInput signal) {
        this.members.values().iterator().next().hear(signal);
    }

    void send(String node, CoordinatorInput signal) {
        PlainMember member = this.members.get(node);
        if (member != null) {
            member.hear(signal);
        }
    }

    /** Lets time pass. */
    void run(Duration duration) {
        Instant end = this.now.plus(duration);
        while (this.now.isBefore(end)) {
            step();
        }
    }

    /** Until nobody has anything to do at once. */
    public void settle() {
        while (step()) {
            // goes on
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

    /** Carries out commands; whoever has asked tells the others. */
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
