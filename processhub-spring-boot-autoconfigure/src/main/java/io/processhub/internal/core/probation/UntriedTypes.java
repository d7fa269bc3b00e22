package io.processhub.internal.core.probation;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.registry.Registry;

/**
 * Tracks the child types that were working elsewhere when this member joined, and have
 * not worked here. A member without {@link Probation} reports failures of those types in
 * its health.
 */
public final class UntriedTypes {

    private static final Duration SYNC_INTERVAL = Duration.ofMillis(500);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private volatile Set<String> types = Set.of();

    public UntriedTypes(LocalMember member, LocalChildren children, Registry registry) {
        this.member = member;
        this.children = children;
        this.registry = registry;
    }

    /** May be called from any thread. */
    public Set<String> get() {
        return this.types;
    }

    public void begin() {
        this.member.later(SYNC_INTERVAL, () -> {
            if (this.registry.firstSync().isComplete() && this.member.membership().knowsAllNodes()) {
                find();
            }
            else {
                begin();
            }
        });
    }

    private void find() {
        Set<String> found = new TreeSet<>();
        this.registry.view().forEach((row) -> {
            if (!row.isRemoved() && !ChildTraits.of(row.key()).neverOverlaps()
                    && row.active().filter(this::works).isPresent()) {
                found.add(row.spec().type());
            }
        });
        this.types = this.member.membership().hasJoinedRunningMember() ? found : Set.of();
        check();
    }

    private boolean works(Claim claim) {
        return claim.state() == Claim.State.RUNNING && claim.condition().isWorking();
    }

    private void check() {
        Set<String> left = new TreeSet<>(this.types);
        this.children.all()
            .filter((child) -> child.role() == Role.ACTIVE && child.hasWorked(this.member.now()))
            .forEach((child) -> left.remove(child.spec().type()));
        this.types = left;
        if (!left.isEmpty()) {
            this.member.later(CHECK_INTERVAL, this::check);
        }
    }

}
