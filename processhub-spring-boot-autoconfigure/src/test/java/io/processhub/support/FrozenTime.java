package io.processhub.support;

import io.processhub.internal.support.time.Time;

/**
 * Stops {@link Time#nanos()} until it is closed, so that a test's steps fit into a short
 * delay on any machine. Close it before stopping a member, which needs its timers.
 */
public final class FrozenTime implements AutoCloseable {

    public FrozenTime() {
        Time.setFrozen(true);
    }

    @Override
    public void close() {
        Time.setFrozen(false);
    }

}
