package io.processhub.internal.core.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/** A registry map stub for {@link CoordinatorHarness} that executes calls on demand. */
final class StubRegistryMap {

    private final Map<ChildKey, ChildRecord> map = new TreeMap<>();

    void put(ChildRecord row) {
        this.map.put(row.key(), row);
    }

    /** Execute the commands, and return a response with the resulting records. */
    CoordinatorInput.MapResponse execute(Effect.CallMap call) {
        List<@Nullable ChildRecord> rows = new ArrayList<>();
        for (RegistryCommand command : call.commands()) {
            ChildRecord row = command.apply(this.map.get(command.key()));
            rows.add(row);
            if (row == null) {
                this.map.remove(command.key());
            }
            else {
                this.map.put(command.key(), row);
            }
        }
        return new CoordinatorInput.MapResponse(call.call(), rows);
    }

    ChildRecord row(ChildSpec spec) {
        ChildRecord row = this.map.get(spec.key());
        if (row == null) {
            throw new AssertionError(spec.key() + " is not in the map");
        }
        return row;
    }

}
