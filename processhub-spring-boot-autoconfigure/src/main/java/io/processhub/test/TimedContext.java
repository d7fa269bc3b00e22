package io.processhub.test;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/**
 * The context of a child in a {@link ChildTestKit}, which sleeps on a simulated clock.
 *
 * @param real the context to delegate to
 * @param time the simulated clock
 * @param onCheckpoint receives each accepted checkpoint
 */
record TimedContext(ChildContext<@Nullable Object> real, ManualTime time,
        Consumer<Object> onCheckpoint) implements ChildContext<@Nullable Object> {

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
    public void sleep(Duration duration) throws InterruptedException {
        // Release the calls that are held back until the child first sleeps.
        this.real.sleep(Duration.ZERO);
        this.time.sleep(duration);
    }

}
