package io.processhub.internal.hub;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Hub;
import io.processhub.MemberId;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * The registry as applications and operators see it. Without a quorum, or after the hub
 * has stopped, the status of local children is no longer written to the registry, so it
 * is derived from their threads instead. Thread-safe.
 */
public final class StatusOverlayRegistry implements Hub.Registry {

    private final MemberId self;

    private final RegistryView view;

    private final ChildThreads threads;

    private final BooleanSupplier upToDate;

    /**
     * Create the view for one member.
     * @param upToDate whether the status of local children is being written to the
     * registry
     */
    StatusOverlayRegistry(MemberId self, RegistryView view, ChildThreads threads, BooleanSupplier upToDate) {
        this.self = self;
        this.view = view;
        this.threads = threads;
        this.upToDate = upToDate;
    }

    /**
     * Return the record of a child, even a stopped one, or {@code null} if none exists.
     */
    public @Nullable ChildRecord row(ChildKey key) {
        ChildRecord row = this.view.get(key);
        return (row == null || this.upToDate.getAsBoolean()) ? row : overlay(row);
    }

    @Override
    public Optional<ChildRecord> find(ChildKey key) {
        return this.upToDate.getAsBoolean() ? this.view.find(key) : this.view.find(key).map(this::overlay);
    }

    @Override
    public List<ChildRecord> list(@Nullable MemberId member, String after, int limit) {
        return overlay(this.view.list(member, after, limit));
    }

    @Override
    public List<ChildRecord> withTag(String tag) {
        return overlay(this.view.withTag(tag));
    }

    @Override
    public List<ChildRecord> withMetadata(String name, String value) {
        return overlay(this.view.withMetadata(name, value));
    }

    @Override
    public void forEach(Consumer<ChildRecord> consumer) {
        this.view.forEach(this.upToDate.getAsBoolean() ? consumer : (row) -> consumer.accept(overlay(row)));
    }

    @Override
    public int size() {
        return this.view.size();
    }

    private List<ChildRecord> overlay(List<ChildRecord> rows) {
        return this.upToDate.getAsBoolean() ? rows : rows.stream().map(this::overlay).toList();
    }

    private ChildRecord overlay(ChildRecord row) {
        Claim own = row.claimOf(this.self);
        Claim.State state = (own == null) ? null : overlay(row.key(), own.state());
        if (own == null || state == null || state == own.state()) {
            return row;
        }
        List<Claim> claims = row.claims()
            .stream()
            .map((claim) -> (claim == own) ? own.with(state, own.incarnation(), own.error()) : claim)
            .toList();
        return new ChildRecord(row.spec(), row.epoch(), row.version(), claims, row.startId(), row.removedAt(),
                row.revision());
    }

    private Claim.State overlay(ChildKey key, Claim.State known) {
        if (this.threads.isStuck(key)) {
            return Claim.State.STUCK;
        }
        return (known == Claim.State.FAILED || this.threads.isAlive(key)) ? known : Claim.State.RESTARTING;
    }

}
