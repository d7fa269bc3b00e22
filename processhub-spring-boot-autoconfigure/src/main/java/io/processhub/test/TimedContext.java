package io.processhub.test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.Role;
import io.processhub.internal.execution.type.ForwardingContext;
import org.jspecify.annotations.Nullable;

/**
 * The context of a child in a {@link ChildTestKit}, which sleeps on a simulated clock.
 */
final class TimedContext implements ForwardingContext {

    private final ChildContext<@Nullable Object> delegate;

    private final @Nullable ManualTime time;

    private final Consumer<Object> onCheckpoint;

    private final AtomicInteger heartbeats;

    /**
     * Create an instance.
     * @param delegate the context of the running child
     * @param time the simulated clock, or {@code null} to sleep in real time
     * @param onCheckpoint receives each accepted checkpoint or saved state
     * @param heartbeats counts the heartbeats
     */
    TimedContext(ChildContext<@Nullable Object> delegate, @Nullable ManualTime time, Consumer<Object> onCheckpoint,
            AtomicInteger heartbeats) {
        this.delegate = delegate;
        this.time = time;
        this.onCheckpoint = onCheckpoint;
        this.heartbeats = heartbeats;
    }

    @Override
    public ChildContext<@Nullable Object> delegate() {
        return this.delegate;
    }

    @Override
    public void checkpoint(Object state) {
        this.delegate.checkpoint(state);
        this.onCheckpoint.accept(state);
    }

    @Override
    public void save(Object state) {
        this.delegate.save(state);
        this.onCheckpoint.accept(state);
    }

    @Override
    public void saveAndWait(Object state) {
        this.delegate.saveAndWait(state);
        this.onCheckpoint.accept(state);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        if (this.time == null) {
            this.delegate.sleep(duration);
            return;
        }
        // Release the calls that are held back until the child first sleeps.
        this.delegate.sleep(Duration.ZERO);
        this.time.sleep(duration);
    }

    @Override
    public void awaitActiveRole() throws InterruptedException {
        if (this.time != null && isActive()) {
            this.time.await(() -> role() == Role.ACTIVE);
        }
        this.delegate.awaitActiveRole();
    }

    @Override
    public void awaitStop() throws InterruptedException {
        try {
            if (this.time != null) {
                this.time.await(() -> !isActive());
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        this.delegate.awaitStop();
    }

    @Override
    public void heartbeat() {
        this.heartbeats.incrementAndGet();
    }

}
