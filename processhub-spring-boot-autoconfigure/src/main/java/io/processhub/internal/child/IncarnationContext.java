package io.processhub.internal.child;

import java.time.Duration;
import java.util.Map;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.protocol.Effect;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ChildContext} of one incarnation. This class is thread-safe, because calls
 * to the child run concurrently with its {@code run} method.
 */
final class IncarnationContext implements ChildContext<@Nullable Object> {

    private final ExecutionState executionState;

    private final ActingClaim acting;

    private final Runnable onUse;

    /**
     * The spec from the registry, replaced by the customized spec once the bean exists.
     */
    private volatile ChildSpec spec;

    /** Replaced as a whole, so that the role and the epoch change atomically. */
    private volatile Claim claim;

    private @Nullable Object args;

    /**
     * Create the context of an incarnation whose bean has not been created yet.
     * @param onUse called each time the child checks whether it is active, saves a
     * checkpoint or sleeps
     */
    IncarnationContext(Effect.StartChild start, ExecutionState executionState, ActingClaim acting, Runnable onUse) {
        this.spec = start.spec();
        this.claim = start.claim();
        this.executionState = executionState;
        this.acting = acting;
        this.onUse = onUse;
    }

    ChildSpec spec() {
        return this.spec;
    }

    /**
     * Set the customized spec and the decoded arguments. Called on the child's thread
     * before the bean receives this context.
     */
    void built(ChildSpec customized, @Nullable Object decoded) {
        this.args = decoded;
        this.spec = customized;
    }

    /** Switch to another claim, and return whether the role has changed. */
    boolean changeClaim(Claim next) {
        Role before = this.claim.role();
        this.claim = next;
        return next.role() != before;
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
        return this.claim.epoch();
    }

    @Override
    public int incarnation() {
        return this.claim.incarnation();
    }

    @Override
    public Role role() {
        return this.claim.role();
    }

    @Override
    public MemberId member() {
        return this.claim.member();
    }

    @Override
    public boolean isActive() {
        this.onUse.run();
        return this.executionState.isActive();
    }

    @Override
    public void checkpoint(Object state) {
        this.onUse.run();
        this.acting.state().checkpoint(state);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        this.onUse.run();
        this.executionState.sleep(duration);
    }

}
