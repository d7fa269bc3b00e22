package io.processhub.internal.execution.type;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildWork;
import io.processhub.MemberId;
import io.processhub.ReceivedMessage;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/** A {@link ChildContext} whose methods call those of another context by default. */
public interface ForwardingContext extends ChildContext<@Nullable Object> {

    ChildContext<@Nullable Object> delegate();

    @Override
    default ChildKey key() {
        return delegate().key();
    }

    @Override
    default @Nullable Object args() {
        return delegate().args();
    }

    @Override
    default Map<String, String> metadata() {
        return delegate().metadata();
    }

    @Override
    default long epoch() {
        return delegate().epoch();
    }

    @Override
    default int incarnation() {
        return delegate().incarnation();
    }

    @Override
    default Role role() {
        return delegate().role();
    }

    @Override
    default MemberId member() {
        return delegate().member();
    }

    @Override
    default boolean isActive() {
        return delegate().isActive();
    }

    @Override
    default void checkpoint(Object state) {
        delegate().checkpoint(state);
    }

    @Override
    default AutoCloseable deferMove() throws InterruptedException {
        return delegate().deferMove();
    }

    @Override
    default void sleep(Duration duration) throws InterruptedException {
        delegate().sleep(duration);
    }

    @Override
    default void save(Object state) {
        delegate().save(state);
    }

    @Override
    default void saveAndWait(Object state) {
        delegate().saveAndWait(state);
    }

    @Override
    default void setAlarm(Instant time) {
        delegate().setAlarm(time);
    }

    @Override
    default void cancelAlarm() {
        delegate().cancelAlarm();
    }

    @Override
    default Optional<Instant> alarm() {
        return delegate().alarm();
    }

    @Override
    default Optional<ReceivedMessage> message() {
        return delegate().message();
    }

    @Override
    default ChildWork currentWork() {
        return delegate().currentWork();
    }

    @Override
    default void awaitActiveRole() throws InterruptedException {
        delegate().awaitActiveRole();
    }

    @Override
    default <T> T self(Class<T> listener) {
        return delegate().self(listener);
    }

    @Override
    default void awaitStop() throws InterruptedException {
        delegate().awaitStop();
    }

    @Override
    default void heartbeat() {
        delegate().heartbeat();
    }

}
