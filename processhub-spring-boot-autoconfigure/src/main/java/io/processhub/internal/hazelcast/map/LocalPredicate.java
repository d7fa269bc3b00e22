package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.Map;
import java.util.function.BiPredicate;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.query.Predicate;
import com.hazelcast.query.Predicates;

/**
 * The condition of a query for local entries. Hazelcast sends even such a query to
 * another member if a partition migrates meanwhile. It then arrives as the predicate that
 * matches nothing.
 */
final class LocalPredicate<K, V> implements Predicate<K, V>, IdentifiedDataSerializable {

    private static final long serialVersionUID = 1L;

    private static final IdentifiedDataSerializable NONE = (IdentifiedDataSerializable) Predicates.alwaysFalse();

    private final transient BiPredicate<K, V> condition;

    LocalPredicate(BiPredicate<K, V> condition) {
        this.condition = condition;
    }

    @Override
    public boolean apply(Map.Entry<K, V> entry) {
        return this.condition.test(entry.getKey(), entry.getValue());
    }

    @Override
    public int getFactoryId() {
        return NONE.getFactoryId();
    }

    @Override
    public int getClassId() {
        return NONE.getClassId();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        NONE.writeData(out);
    }

    @Override
    public void readData(ObjectDataInput in) {
        throw new UnsupportedOperationException();
    }

}
