package io.processhub.internal.cluster.records;

import java.io.Serial;
import java.util.List;

import io.processhub.ChildKey;

/** The cause of a failed save if a {@link ChildTable} has newer rows of some children. */
public final class OutdatedRecordsException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient List<ChildKey> keys;

    public OutdatedRecordsException(List<ChildKey> keys) {
        super("the database of processhub.durability has a newer row of child '" + keys.getFirst() + "'"
                + ((keys.size() > 1) ? " and of " + (keys.size() - 1) + " more" : "")
                + ", written by another side of a network partition");
        this.keys = List.copyOf(keys);
    }

    public List<ChildKey> keys() {
        return this.keys;
    }

}
