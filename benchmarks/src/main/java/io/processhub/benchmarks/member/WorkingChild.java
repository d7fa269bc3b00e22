package io.processhub.benchmarks.member;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import org.jspecify.annotations.Nullable;

/** A child that does work ten times per second while it is active. */
@HubProcess("working")
final class WorkingChild implements ChildProcess<@Nullable Object> {

    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Queue<Work> WORK = new ConcurrentLinkedQueue<>();

    private final Journal journal;

    /** A unit of work, with the start time of the instance that did it. */
    private record Work(long begun, long done) {
    }

    WorkingChild(Journal journal) {
        this.journal = journal;
    }

    /**
     * Return how many units of work were done after the given time by instances that
     * started before it, and the time of the last one.
     */
    static String since(long time) {
        long[] done = WORK.stream()
            .filter((work) -> work.begun() < time && work.done() >= time)
            .mapToLong(Work::done)
            .sorted()
            .toArray();
        return done.length + " " + ((done.length == 0) ? time : done[done.length - 1]);
    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws InterruptedException {
        long begun = Journal.now();
        this.journal.begun(child.key().value());
        try {
            while (child.isActive()) {
                WORK.add(new Work(begun, Journal.now()));
                child.sleep(PAUSE);
            }
        }
        finally {
            this.journal.ended(child.key().value());
        }
    }

}
