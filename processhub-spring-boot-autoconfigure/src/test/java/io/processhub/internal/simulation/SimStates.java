package io.processhub.internal.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.hazelcast.spi.merge.MergingValue;
import io.processhub.ChildKey;
import io.processhub.internal.hazelcast.map.NewerStateMergePolicy;
import io.processhub.internal.hazelcast.map.StateEntry;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The state map of one side. It uses the real entry rules and the real merge policy, and
 * checks that a partition loses no state that was stored before it.
 */
final class SimStates {

    private final Map<ChildKey, StateCopy> entries = new TreeMap<>();

    /** The entries before the latest partition. */
    private final Map<ChildKey, StateCopy> beforePartition = new TreeMap<>();

    /** The children that still ran twice when the last partition began. */
    private List<ChildKey> contested = List.of();

    private boolean partitioned;

    /** An instance's access to its entry. */
    static final class Writer {

        private final StateClaim claim;

        private Value value;

        private long version;

        private boolean fenced;

        private final boolean inherited;

        /** Whether the response to the opening reported a loss. */
        private final boolean reportedLoss;

        private Writer(StateClaim claim, StateCopy opened, boolean otherStart) {
            this.inherited = otherStart && opened.startId() == claim.startId() && opened.hasContent();
            this.claim = claim.continuing(opened.lineage(), opened.last());
            this.value = (opened.startId() == claim.startId()) ? Value.of(opened) : Value.EMPTY;
            this.version = opened.version();
            this.reportedLoss = opened.discarded();
            this.fenced = opened.epoch() != claim.epoch() || opened.startId() != claim.startId();
        }

        boolean inherited() {
            return this.inherited;
        }

        boolean reportedLoss() {
            return this.reportedLoss;
        }

        long count() {
            return this.value.count();
        }

    }

    /** A counter, and the list of all writes that led to it. */
    private record Value(long count, String writes) {

        static final Value EMPTY = new Value(0, "");

        static Value of(StateCopy entry) {
            if (entry.bytes() == null) {
                return EMPTY;
            }
            String[] parts = new String(entry.bytes(), StandardCharsets.UTF_8).split(" ", 2);
            return new Value(Long.parseLong(parts[0]), parts[1]);
        }

        byte[] bytes() {
            return (this.count + " " + this.writes).getBytes(StandardCharsets.UTF_8);
        }

    }

    Writer open(StateClaim claim) {
        StateCommand open = new StateCommand.Open(claim);
        StateCopy before = this.entries.get(claim.key());
        return new Writer(claim, apply(open).responseTo(open, before),
                before != null && before.startId() != claim.startId());
    }

    /** Return the stored counter without opening the entry. */
    long peek(ChildKey key) {
        return this.entries.containsKey(key) ? Value.of(this.entries.get(key)).count() : 0;
    }

    /** Save a state, and return whether the write was accepted. */
    boolean save(Writer writer, long count, Instant now) {
        if (writer.fenced) {
            return false;
        }
        StateClaim claim = writer.claim;
        writer.value = new Value(count,
                writer.value.writes() + Integer.toString(now.hashCode() + claim.lineage().opener(), 36) + ",");
        StateCopy after = apply(new StateCommand.Save(claim, ++writer.version, writer.value.bytes()));
        writer.fenced = after.epoch() != claim.epoch() || after.version() != writer.version;
        return !writer.fenced;
    }

    /**
     * Return whether a rejected write was stored anyway. It wins a merge, which raises
     * the epoch, if both sides of a partition used its epoch.
     */
    boolean wonMerge(Writer writer, long count) {
        StateCopy entry = this.entries.get(writer.claim.key());
        return entry != null && entry.lineage().opener() == 0
                && Value.of(entry).equals(new Value(count, writer.value.writes()));
    }

    private StateCopy apply(StateCommand command) {
        StateCopy after = this.entries.compute(command.key(), (_, current) -> StateCopy.apply(command, current));
        check(command.key(), after);
        return after;
    }

    /**
     * Divide the entries between this side and a new one. An entry may end up on both.
     */
    void split(SimStates other, Predicate<ChildKey> here, Predicate<ChildKey> there, Predicate<ChildKey> runsTwice) {
        for (SimStates side : List.of(this, other)) {
            side.partitioned = true;
            side.contested = this.entries.keySet().stream().filter(runsTwice).toList();
            side.beforePartition.putAll(this.entries);
        }
        other.entries.putAll(this.entries);
        other.entries.keySet().removeIf(there.negate());
        this.entries.keySet().removeIf(here.negate().and(there));
    }

    /**
     * Merge the entries of another side.
     * @param ended whether a stop has ended a state
     */
    void merge(SimStates other, @Nullable Bug bug, BiPredicate<ChildKey, StateCopy> ended) {
        other.entries.forEach((key, theirs) -> this.entries.merge(key, theirs, (mine, _) -> {
            StateCopy merged = (bug == Bug.HIGHER_EPOCH_WINS_STATE) ? ((mine.epoch() >= theirs.epoch()) ? mine : theirs)
                    : ((StateEntry) new NewerStateMergePolicy().merge(merging(theirs), merging(mine))).copy();
            boolean complete = Stream.of(mine, theirs)
                .allMatch((copy) -> includes(merged, copy) || ended.test(key, copy));
            if (bug == null && !merged.discarded() && !complete) {
                throw new AssertionError(
                        "a merge discarded writes of " + key + " silently: " + mine + " and " + theirs);
            }
            if (bug == null && merged.discarded() && !mine.discarded() && !theirs.discarded() && includes(merged, mine)
                    && includes(merged, theirs)) {
                throw new AssertionError(
                        "a merge reported a loss of " + key + " that did not happen: " + mine + " and " + theirs);
            }
            return merged;
        }));
        // A stop and a new start on either side have ended the earlier state.
        this.beforePartition.keySet().retainAll(other.beforePartition.keySet());
        this.partitioned = false;
        this.entries.forEach(this::check);
    }

    private static MergingValue<Object> merging(StateCopy copy) {
        return new MergingValue<>() {
            @Override
            public Object getDeserializedValue() {
                return new StateEntry(copy);
            }

            @Override
            public Object getRawValue() {
                return getDeserializedValue();
            }
        };
    }

    private void check(ChildKey key, StateCopy entry) {
        StateCopy before = this.beforePartition.get(key);
        // A partition that follows a merge before its losing instance has stopped can
        // reverse that decision, which must be reported.
        if (before != null && (before.startId() != entry.startId() || entry.discarded()
                && (before.discarded() || before.lineage().opener() == 0 || this.contested.contains(key)))) {
            this.beforePartition.remove(key);
        }
        else if (before != null && !this.partitioned && !includes(entry, before)) {
            throw new AssertionError(
                    "the state of " + key + " was lost in a partition: " + before + " became " + entry);
        }
    }

    private static boolean includes(StateCopy later, StateCopy earlier) {
        return Value.of(later).writes().startsWith(Value.of(earlier).writes());
    }

}
