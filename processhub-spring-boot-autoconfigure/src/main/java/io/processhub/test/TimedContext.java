package io.processhub.test;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildWork;
import io.processhub.MemberId;
import io.processhub.ReceivedMessage;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/**
 * The context of a child in a {@link ChildTestKit}, which sleeps on a simulated clock.
 *
 * @param real the context to delegate to
 * @param time the simulated clock, or {@code null} to sleep in real time
 * @param onCheckpoint receives each accepted checkpoint or saved state
 * @param heartbeats counts the heartbeats
 */
record TimedContext(ChildContext<@Nullable Object> real, @Nullable ManualTime time, Consumer<Object> onCheckpoint,
        AtomicInteger heartbeats) implements ChildContext<@Nullable Object> {

    @Override
    public ChildKey key() {
        return this.real.key();
    }

    @Override
    public @Nullable Object args() {
        return this.real.args();
    }

    @Override
    public Map<String, String> metadata() {
        return this.real.metadata();
    }

    @Override
    public long epoch() {
        return this.real.epoch();
    }

    @Override
    public int incarnation() {
        return this.real.incarnation();
    }

    @Override
    public Role role() {
        return this.real.role();
    }

    @Override
    public MemberId member() {
        return this.real.member();
    }

    @Override
    public boolean isActive() {
        return this.real.isActive();
    }

    @Override
    public void checkpoint(Object state) {
        this.real.checkpoint(state);
        this.onCheckpoint.accept(state);
    }

    @Override
    public void save(Object state) {
        this.real.save(state);
        this.onCheckpoint.accept(state);
    }

    @Override
    public void saveAndWait(Object state) {
        this.real.saveAndWait(state);
        this.onCheckpoint.accept(state);
    }

    @Override
    public void setAlarm(Instant time) {
        this.real.setAlarm(time);
    }

    @Override
    public void cancelAlarm() {
        this.real.cancelAlarm();
    }

    @Override
    public Optional<Instant> alarm() {
        return this.real.alarm();
    }

    @Override
    public AutoCloseable deferMove() throws InterruptedException {
        return this.real.deferMove();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        if (this.time == null) {
            this.real.sleep(duration);
            return;
        }
        // Release the calls that are held back until the child first sleeps.
        this.real.sleep(Duration.ZERO);
        this.time.sleep(duration);
    }

    @Override
    public Optional<ReceivedMessage> message() {
        return this.real.message();
    }

    @Override
    public ChildWork currentWork() {
        return this.real.currentWork();
    }

    @Override
    public void awaitActiveRole() throws InterruptedException {
        if (this.time != null && isActive()) {
            this.time.await(() -> role() == Role.ACTIVE);
        }
        this.real.awaitActiveRole();
    }

    @Override
    public <T> T self(Class<T> listener) {
        return this.real.self(listener);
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
        this.real.awaitStop();
    }

    @Override
    public void heartbeat() {
        this.heartbeats.incrementAndGet();
    }

}
