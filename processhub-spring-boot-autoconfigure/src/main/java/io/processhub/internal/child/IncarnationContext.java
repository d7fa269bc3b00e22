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
 * What an incarnation may know of itself, and ask of its hub. May be used from any
 * thread, as methods of the child are called beside its own.
 */
final class IncarnationContext implements ChildContext<@Nullable Object> {

    private final ExecutionState activity;

    private final ActingClaim acting;

    private final Runnable asked;

    /** As the registry has it, then as customizers have made it. */
    private volatile ChildSpec spec;

    /** Replaced as a whole, so that role and epoch belong together. */
    private volatile Claim claim;

    private @Nullable Object args;

    /**
     * Context of an incarnation whose bean is not built.
     * @param asked called each time the child asks whether it may go on, or shows
     * otherwise that it is at work
     */
    IncarnationContext(Effect.StartChild start, ExecutionState activity, ActingClaim acting, Runnable asked) {
        this.spec = start.spec();
        this.claim = start.claim();
        this.activity = activity;
        this.acting = acting;
        this.asked = asked;
    }

    ChildSpec spec() {
        return this.spec;
    }

    /** Called by the thread of the child, before its bean learns of this. */
    void built(ChildSpec customized, @Nullable Object decoded) {
        this.args = decoded;
        this.spec = customized;
    }

    /** Goes on under another claim; answers whether it has another role. */
    boolean follow(Claim next) {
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
        this.asked.run();
        return this.activity.isActive();
    }

    @Override
    public void checkpoint(Object state) {
        this.asked.run();
        this.acting.state().checkpoint(state);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        this.asked.run();
        this.activity.sleep(duration);
    }

}
