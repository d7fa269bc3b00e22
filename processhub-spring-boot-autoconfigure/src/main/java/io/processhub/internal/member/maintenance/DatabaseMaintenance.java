package io.processhub.internal.member.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.RollbackDetector;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a member's memory in line with its database, and removes the empty rows that
 * crashes and outages leave. Used by one thread.
 */
public final class DatabaseMaintenance implements DueWork.Source {

    private static final Logger log = EscapingLogger.of(DatabaseMaintenance.class);

    private final PageSize pages = new PageSize();

    private static final int RECHECK_POLLS = 5;

    private final MemberContext member;

    private final StatusOverlayRegistry entities;

    private final DurableStateStore store;

    private final Checkpoints checkpoints;

    private final RegistryComparison registry;

    private final Runnable reload;

    private List<MemberId> members = List.of();

    private boolean interrupted;

    private boolean sweepDue;

    /**
     * The key after which the search for empty rows continues, or {@code null} if it has
     * ended.
     */
    private @Nullable String sweptUpTo;

    /**
     * The empty rows of the previous page. By the next poll, this member knows which of
     * them are active.
     */
    private List<Map.Entry<ChildKey, Long>> empty = List.of();

    private int pollsUntilRecheck;

    public DatabaseMaintenance(MemberContext member, StatusOverlayRegistry entities, Checkpoints checkpoints,
            RegistryComparison registry, Runnable reload) {
        this.member = member;
        this.entities = entities;
        this.store = Objects.requireNonNull(checkpoints.store().durable());
        this.checkpoints = checkpoints;
        this.registry = registry;
        this.reload = reload;
    }

    @Override
    public void failed(Duration unpolled, String cause) {
        this.interrupted = true;
    }

    @Override
    public void poll() {
        TransactionalStore database = Objects.requireNonNull(this.checkpoints.store().database());
        database.requireSchema();
        boolean newServer = database.abortDeadTransactions();
        RollbackDetector detector = this.store.rows().rollbacks();
        RollbackDetector.Finding finding = (detector != null) ? detector.poll() : RollbackDetector.Finding.INTACT;
        if (finding == RollbackDetector.Finding.LOST) {
            this.store.monitor().lostCommits();
            this.checkpoints.databaseWentBack();
        }
        boolean doubtful = newServer || this.interrupted || finding != RollbackDetector.Finding.INTACT;
        this.interrupted = false;
        if (doubtful) {
            this.reload.run();

        }
        List<MemberId> current = this.member.view().members().stream().map(Member::id).toList();
        boolean oldest = this.member.isOldest();
        if (finding != RollbackDetector.Finding.INTACT || oldest && (doubtful || !current.equals(this.members))) {
            this.registry.suspectAll();
            this.sweepDue = oldest;
        }
        // Compare again later, because a merge adds records after its members join.
        if (!current.equals(this.members)) {
            this.pollsUntilRecheck = RECHECK_POLLS;
        }
        else if (this.pollsUntilRecheck > 0 && --this.pollsUntilRecheck == 0 && oldest) {
            this.registry.suspectAll();
        }
        this.members = current;
        if (oldest) {
            this.registry.suspectNext();
        }
        if (detector != null) {
            sweep();
        }
        try {
            this.registry.poll();
        }
        catch (CompletionException ex) {
            log.debug("The registry map is unavailable, for example while members are lost or merged; will retry.", ex);
            this.registry.suspectAll();
        }
    }

    private void sweep() {
        Map<ChildKey, Optional<ChildRecord>> active = this.entities
            .findEntities(this.empty.stream().map(Map.Entry::getKey).toList());
        this.empty.stream()
            .filter((row) -> Optional.empty().equals(active.get(row.getKey())))
            .forEach((row) -> this.store.rows().removeIfEmpty(row.getKey(), row.getValue()));
        if (this.sweptUpTo == null && this.sweepDue) {
            this.sweepDue = false;
            this.sweptUpTo = "";
        }
        this.empty = List.of();
        if (this.sweptUpTo != null) {
            scanAfter(this.sweptUpTo);
        }
    }

    private void scanAfter(String key) {
        int size = this.pages.begin();
        long begin = Time.nanos();
        List<Map.Entry<ChildKey, Long>> page = ((ConditionalEntityStore) this.store.rows().entities()).scanEmpty(key,
                size);
        this.pages.completed(size, Time.since(begin));
        this.empty = page.stream().filter((row) -> row.getValue() > 0 && EntityKeys.isEntity(row.getKey())).toList();
        this.sweptUpTo = (page.size() == size) ? page.getLast().getKey().value() : null;
    }

}
