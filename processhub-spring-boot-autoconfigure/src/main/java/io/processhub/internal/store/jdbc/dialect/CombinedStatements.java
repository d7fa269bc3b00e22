package io.processhub.internal.store.jdbc.dialect;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.store.ConditionalEntityStore.Expected;
import io.processhub.internal.store.ConditionalEntityStore.Replace;
import io.processhub.internal.store.StateEnvelope.Receipt;
import io.processhub.internal.store.TransactionalStore.KeyId;

/** Single statements for work on entities that otherwise takes several round trips. */
public interface CombinedStatements {

    /** The idempotency keys of some rows, and how the ID of each is computed. */
    record Keys(String table, Map<KeyId, Receipt> receipts, Function<KeyId, String> id) {
    }

    /**
     * The messages of some rows. The values of each begin with the key of its row.
     *
     * @param consumed the slot, ID and status of each consumed message
     * @param sent the given columns of each new message
     */
    record Messages(String table, List<String> columns, List<List<Object>> consumed, List<List<Object>> sent) {
    }

    /**
     * Select the indexes of the ranges that have more than the given number of keys.
     * @param ranges the first and the last ID of each range
     */
    Sql findLargeKeyRanges(String table, List<List<Object>> ranges, int size);

    /** Delete the keys in some ranges, given as the first and the last ID of each. */
    Sql deleteKeyRanges(String table, List<List<Object>> ranges);

    /** Insert rows or raise their epochs, and select those that were changed. */
    Sql raiseEpochs(EntityTable table, List<ChildKey> keys, Map<ChildKey, Long> epochs, long version);

    /**
     * Replace one row, and select its version if it meets the condition. If the result
     * has no row or another version, the transaction must be rolled back.
     */
    Sql replaceOrRollBack(EntityTable table, Replace row);

    /**
     * Lock one row, and select it unless it meets the condition. If it is selected, the
     * transaction must be rolled back.
     */
    Sql lockOrRollBack(EntityTable table, ChildKey key, Expected expected);

    /**
     * Replace rows if all consumed messages exist, store the keys and messages of those
     * that were replaced, and return their number.
     */
    int replaceWithAttachments(SqlSession session, EntityTable table, List<Replace> rows, Keys keys, Messages messages)
            throws SQLException;

}
