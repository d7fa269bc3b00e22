package io.processhub.internal.type;

import java.time.Duration;
import java.util.Map;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/**
 * What a bean is given of its child as it is built, perhaps before the child has come
 * here: the name, arguments and metadata at once, everything else when it begins.
 */
public final class EarlyContext implements ChildContext<@Nullable Object> {

    private final ChildSpec spec;

    private final @Nullable Object args;

    private volatile @Nullable ChildContext<@Nullable Object> begun;

    /**
     * Context of a child that has not begun.
     * @param args as the child is given them
     */
    public EarlyContext(ChildSpec spec, @Nullable Object args) {
        this.spec = spec;
        this.args = args;
    }

    /** The child knows everything of itself from now on. */
    public void begin(ChildContext<@Nullable Object> child) {
        this.begun = child;
    }

    private ChildContext<@Nullable Object> begun() {
        ChildContext<@Nullable Object> child = this.begun;
        if (child == null) {
            throw new IllegalStateException("child '" + key()
                    + "' is being built (expected: key, args and metadata only, until it is given its state or runs)");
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
    public void sleep(Duration duration) throws InterruptedException {
        begun().sleep(duration);
    }

}
