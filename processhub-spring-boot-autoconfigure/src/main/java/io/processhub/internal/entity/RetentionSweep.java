package io.processhub.internal.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.runtime.WorkKind;
import io.processhub.internal.size.Size;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.EntityCatalog;
import io.processhub.internal.type.ChildClient;

/**
 * Walks through the entities of one type, a page per poll, and requests the expiry of
 * those that are due and belong to this member.
 */
final class RetentionSweep implements DueWork.Source {

    private static final Size PAGE = Size.of("RetentionSweep.PAGE", 500);

    private static final WorkKind EXPIRY = WorkKind.of("retention", 4, 50);

    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    private final String type;

    private final Duration retention;

    private final EntityMaintenance maintenance;

    private final ChildClient.Caller calls;

    private final Predicate<ChildKey> responsible;

    private final BackgroundWork background;

    private String after = "";

    private Instant nextPass = Instant.MIN;

    RetentionSweep(String type, Duration retention, EntityMaintenance maintenance, ChildClient.Caller calls,
            Predicate<ChildKey> responsible, BackgroundWork background) {
        this.background = background;
        this.type = type;
        this.retention = retention;
        this.maintenance = maintenance;
        this.calls = calls;
        this.responsible = responsible;
    }

    @Override
    public void poll() {
        StateSettings settings = this.maintenance.settings();
        Instant now = settings.entities().clock().instant();
        if (now.isBefore(this.nextPass)) {
            return;
        }
        List<EntityCatalog.Listed> page = Objects.requireNonNull(settings.store().forType(this.type).catalog())
            .listForExpiry(new EntityCatalog.Range(EntityKeys.prefixOf(this.type), this.after, PAGE.get()),
                    now.minus(this.retention).toEpochMilli());
        this.after = (page.size() == PAGE.get()) ? page.getLast().key().value() : "";
        if (this.after.isEmpty()) {
            this.nextPass = now.plus(Collections.min(List.of(this.retention.dividedBy(10), MAX_PAUSE)));
        }
        // An entity whose request fails is tried again in the next pass.
        page.stream()
            .filter((entity) -> this.responsible.test(entity.key()) && this.maintenance.mayExpire(entity))
            .map((entity) -> this.background
                .submit(EXPIRY, this.type, () -> EntityMaintenance.request(this.calls, entity.key(), null))
                .handle((_, _) -> true))
            .toList()
            .forEach(CompletableFuture::join);
    }

}
