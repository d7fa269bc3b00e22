package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.background.WorkKind;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;

/**
 * Walks through the entities of one type, and requests the expiry of those that are due
 * and belong to this member. The position of a long pass is shared with the cluster, so
 * that a restarted member continues from it.
 */
final class RetentionSweep implements DueWork.Source {

    /** Precedes the type in the key of the shared position. */
    static final String POSITION = "retention/";

    private static final Size PAGE = Size.of("RetentionSweep.PAGE", 500);

    private static final WorkKind EXPIRY = WorkKind.of("retention", 4, 50);

    private static final Duration MAX_PAUSE = Duration.ofHours(1);

    /** A poll begins no further page once its queries have taken this long. */
    private static final Duration QUERY_TIME = DueWork.INTERVAL.dividedBy(10);

    private final String type;

    private final Duration retention;

    private final EntityMaintenance maintenance;

    private final ChildClient.Caller calls;

    private final Predicate<ChildKey> responsible;

    private final BackgroundWork background;

    private final SharedTexts texts;

    private String after = "";

    /** Whether this member has yet to complete its first poll. */
    private boolean starting = true;

    /** Whether the current pass has skipped entities, so that the next is due at once. */
    private boolean skipped;

    private Instant nextPass = Instant.MIN;

    RetentionSweep(String type, Duration retention, EntityMaintenance maintenance, ChildClient.Caller calls,
            Predicate<ChildKey> responsible, BackgroundWork background, SharedTexts texts) {
        this.texts = texts;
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
        EntityCatalog catalog = Objects.requireNonNull(settings.store().forType(this.type).catalog());
        boolean continued = !this.after.isEmpty();
        long end = Time.after(DueWork.INTERVAL);
        Duration queried = Duration.ZERO;
        do {
            long begin = Time.nanos();
            List<EntityCatalog.Listed> page = catalog.listForExpiry(
                    new EntityCatalog.Range(EntityKeys.prefixOf(this.type), this.after, PAGE.get()),
                    now.minus(this.retention).toEpochMilli());
            queried = queried.plus(Time.since(begin));
            this.after = (page.size() == PAGE.get()) ? page.getLast().key().value() : "";
            expire(page);
        }
        while (!this.after.isEmpty() && queried.compareTo(QUERY_TIME) < 0 && !Time.hasPassed(end));
        if (this.after.isEmpty()) {
            this.nextPass = this.skipped ? now
                    : now.plus(Collections.min(List.of(this.retention.dividedBy(10), MAX_PAUSE)));
            this.skipped = false;
        }
        if (continued || !this.after.isEmpty()) {
            sharePosition();
        }
        this.starting = false;
    }

    private void sharePosition() {
        String key = POSITION + this.type;
        String shared = this.texts.get(key);
        if (this.starting && shared != null && shared.compareTo(this.after) > 0) {
            this.after = shared;
            this.skipped = true;
        }
        else {
            this.texts.replace(key, shared, this.after);
        }
    }

    private void expire(List<EntityCatalog.Listed> page) {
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
