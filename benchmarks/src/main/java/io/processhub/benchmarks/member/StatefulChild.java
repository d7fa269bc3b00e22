package io.processhub.benchmarks.member;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;
import org.jspecify.annotations.Nullable;

/** An idle child with one kilobyte of state. */
@HubProcess("stateful")
final class StatefulChild extends IdleChild implements Handover<StatefulChild.Notes> {

    private static final Set<StatefulChild> RUNNING = ConcurrentHashMap.newKeySet();

    private Notes notes = new Notes("n".repeat(1000), 0);

    /** The child's state. */
    record Notes(String text, long moves) {
    }

    StatefulChild(Journal journal) {
        super(journal);
    }

    /** Return the total number of handovers of the children that run on this member. */
    static long moves() {
        return RUNNING.stream().mapToLong((child) -> child.notes.moves()).sum();
    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws InterruptedException {
        RUNNING.add(this);
        try {
            super.run(child);
        }
        finally {
            RUNNING.remove(this);
        }
    }

    @Override
    public Notes exportState() {
        return new Notes(this.notes.text(), this.notes.moves() + 1);
    }

    @Override
    public void importState(Notes state) {
        this.notes = state;
    }

}
