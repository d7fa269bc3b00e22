package io.processhub.internal.type;

import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.ChildWork;
import io.processhub.MemberId;
import io.processhub.ReceivedMessage;
import io.processhub.Role;
import io.processhub.State;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ChildContext} that is injected into a child's bean while the bean is being
 * created. At that point, the child may still be running on another member. Only the key,
 * arguments and metadata are therefore available until the child has started here.
 */
public final class EarlyContext implements ChildContext<@Nullable Object> {

    private final ChildSpec spec;

    private final @Nullable InjectedState state;

    private final @Nullable Object args;

    private volatile @Nullable ChildContext<@Nullable Object> begun;

    /**
     * Create the context of a child that has not started yet.
     * @param args the deserialized arguments
     * @param stateType the type of its {@link State}, if it has one
     */
    public EarlyContext(ChildSpec spec, @Nullable Object args, @Nullable Type stateType) {
        this.state = (stateType != null) ? new InjectedState(spec.key(), stateType) : null;
        this.spec = spec;
        this.args = args;
    }

    public @Nullable InjectedState state() {
        return this.state;
    }

    /** Delegate to the context of the running child from now on. */
    public void begin(ChildContext<@Nullable Object> child) {
        this.begun = child;
    }

    private ChildContext<@Nullable Object> begun() {
        ChildContext<@Nullable Object> child = this.begun;
        if (child == null) {
            throw new IllegalStateException(
                    "The bean of child '" + key() + "' is still being created. Only key(), args()"
                            + " and metadata() are available until the child receives its state or starts running.");
        }
        return child;
    }

    @Override
    public ChildKey key() {
        return this.spec.key();
    }

    @Override
    public @Nullable Object args() {
        return this.args;
    }

    @Override
    public Map<String, String> metadata() {
        return this.spec.metadata();
    }

    @Override
    public long epoch() {
        return begun().epoch();
    }

    @Override
    public int incarnation() {
        return begun().incarnation();
    }

    @Override
    public Role role() {
        return begun().role();
    }

    @Override
    public MemberId member() {
        return begun().member();
    }

    @Override
    public boolean isActive() {
        return begun().isActive();
    }

    @Override
    public void checkpoint(Object state) {
        begun().checkpoint(state);
    }

    @Override
    public AutoCloseable deferMove() throws InterruptedException {
        return begun().deferMove();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        begun().sleep(duration);
    }

    @Override
    public void save(Object state) {
        begun().save(state);
    }

    @Override
    public void saveAndWait(Object state) {
        begun().saveAndWait(state);
    }

    @Override
    public void setAlarm(Instant time) {
        begun().setAlarm(time);
    }

    @Override
    public void cancelAlarm() {
        begun().cancelAlarm();
    }

    @Override
    public Optional<Instant> alarm() {
        return begun().alarm();
    }

    @Override
    public Optional<ReceivedMessage> message() {
        return begun().message();
    }

    @Override
    public ChildWork currentWork() {
        return begun().currentWork();
    }

    @Override
    public void awaitActiveRole() throws InterruptedException {
        begun().awaitActiveRole();
    }

    @Override
    public <T> T self(Class<T> listener) {
        return begun().self(listener);
    }

    @Override
    public void awaitStop() throws InterruptedException {
        begun().awaitStop();
    }

    /** A client that the constructor has opened may call this before the child runs. */
    @Override
    public void heartbeat() {
        Optional.ofNullable(this.begun).ifPresent(ChildContext::heartbeat);
    }

}
