package io.processhub.internal.core.local;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;

/**
 * Collects the latest record of each child during a round, so that one call of the
 * distribution strategy serves all of them.
 */
public final class RecordBatch {

    private final Map<ChildKey, ChildRecord> rows = new LinkedHashMap<>();

    public void add(ChildRecord row) {
        this.rows.put(row.key(), row);
    }

    /** Remove and return the records, in the order in which their children were added. */
    public List<ChildRecord> take() {
        List<ChildRecord> taken = List.copyOf(this.rows.values());
        this.rows.clear();
        return taken;
    }

}
