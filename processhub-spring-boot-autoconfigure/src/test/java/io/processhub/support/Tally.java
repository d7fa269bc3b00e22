package io.processhub.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import org.jspecify.annotations.Nullable;

/** A test child whose state is a counter. */
public class Tally implements ChildProcess<@Nullable Object>, Handover<Tally.Count>, TallyApi {

    private final TestChildTypes workers;

    private final Behavior habits;

    private final CompletableFuture<ChildContext<@Nullable Object>> child = new CompletableFuture<>();

    private long count;

    public Tally(TestChildTypes workers, Behavior habits) {
        this.workers = workers;
        this.habits = habits;
        habits.built.incrementAndGet();
    }

    /**
     * The child's state.
     *
     * @param count the current count
     * @param payload a payload that makes the state too large or unserializable
     */
    public record Count(long count, @Nullable Object payload) {
    }

    /** A value that Jackson cannot serialize. */
    static final class Unserializable {

        @SuppressWarnings("unused")
        @JsonProperty
        public Object getSecret() {
            throw new IllegalStateException("nobody may read this");
        }

    }

    /** The behavior of {@code exportState()}. */
    public enum Export {

        WORKS, THROWS, BLOCKS, IS_TOO_LARGE, IS_UNSERIALIZABLE, IS_NULL

    }

    /** Controls the behavior of a test's children and collects their statistics. */
    public static final class Behavior {

        public volatile Export export = Export.WORKS;

        public volatile boolean ready = true;

        /** Blocking exports wait for this latch and ignore interrupts. */
        public final CountDownLatch unblocked = new CountDownLatch(1);

        public final CountDownLatch exporting = new CountDownLatch(1);

        public final AtomicInteger built = new AtomicInteger();

        public final AtomicInteger runs = new AtomicInteger();

        public final AtomicInteger readyToMoveCalls = new AtomicInteger();

    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws Exception {
        this.child.complete(child);
        this.habits.runs.incrementAndGet();
        this.workers.runTracked(child, () -> Thread.sleep(Long.MAX_VALUE));
    }

    @Override
    public synchronized long count() {
        return ++this.count;
    }

    @Override
    public synchronized long value() {
        return this.count;
    }

    @Override
    public synchronized long checkpoint() {
        context().checkpoint(new Count(this.count, null));
        return this.count;
    }

    private ChildContext<@Nullable Object> context() {
        return this.child.join();
    }

    @Override
    public String checkpointLarge(int bytes) {
        return keep(new Count(-1, "x".repeat(bytes)));
    }

    @Override
    public String checkpointUnserializable() {
        return keep(new Count(-1, new Unserializable()));
    }

    private String keep(Count state) {
        try {
            context().checkpoint(state);
            return "kept";
        }
        catch (ChildStateException ex) {
            return String.valueOf(ex.getMessage());
        }
    }

    @Override
    public Count exportState() {
        this.habits.exporting.countDown();
        return switch (this.habits.export) {
            case WORKS -> new Count(value(), null);
            case THROWS -> throw new IllegalStateException("not this time");
            case BLOCKS -> block();
            case IS_TOO_LARGE -> new Count(value(), "x".repeat(2_000_000));
            case IS_UNSERIALIZABLE -> new Count(value(), new Unserializable());
            case IS_NULL -> nothing();
        };
    }

    private Count block() {
        boolean interrupted = true;
        while (interrupted) {
            try {
                this.habits.unblocked.await();
                interrupted = false;
            }
            catch (InterruptedException ex) {
                // Ignore the interrupt.
            }
        }
        return new Count(-5, null);
    }

    /** Return {@code null}, as application code without null checks might. */
    private static Count nothing() {
        return null;
    }

    @Override
    public synchronized void importState(Count state) {
        this.count = state.count();
    }

    @Override
    public boolean readyToMove() {
        this.habits.readyToMoveCalls.incrementAndGet();
        return this.habits.ready;
    }

}
