package io.processhub.internal.execution.type;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.State;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ChildContext} that is injected into a child's bean while the bean is being
 * created. At that point, the child may still be running on another member. Only the key,
 * arguments and metadata are therefore available until the child has started here.
 */
public final class EarlyContext implements ForwardingContext {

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

    @Override
    public ChildContext<@Nullable Object> delegate() {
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

    /** A client that the constructor has opened may call this before the child runs. */
    @Override
    public void heartbeat() {
        Optional.ofNullable(this.begun).ifPresent(ChildContext::heartbeat);
    }

}
