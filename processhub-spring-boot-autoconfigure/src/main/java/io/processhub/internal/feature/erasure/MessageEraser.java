package io.processhub.internal.feature.erasure;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import io.processhub.MessageIncidentEvent;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.ErasureStore.MessageRow;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StoredOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Erases messages and pauses. Used by one thread.
 * <p>
 * The receiver of a running message may serve other tenants, whose calls would fail
 * together with the commit of a deleted message. That message is therefore only canceled.
 * A later pass finds what its work has stored. A cancellation drops the compensation, so
 * a message that owes one is only awaited.
 */
final class MessageEraser {

    /** Limits the memory for compensations, whose messages are read in full. */
    private static final int BATCH = 50;

    private final ErasureScope scope;

    private final ErasureStore store;

    private final ErasureHost host;

    /** The selected pauses that the last search has found. */
    private final List<MessageRow> foundPauses = new ArrayList<>();

    /** The IDs of the canceled messages, which have been counted. */
    private final Set<String> withdrawn = new HashSet<>();

    private long messages;

    private long pauses;

    /** The ID of a compensation without an original sender in the last snapshot. */
    private volatile @Nullable String withoutOrigin;

    MessageEraser(ErasureScope scope, ErasureStore store, ErasureHost host) {
        this.scope = scope;
        this.store = store;
        this.host = host;
    }

    long messages() {
        return this.messages;
    }

    /** Count the selected rows without changing them. */
    void countOnly() {
        this.store.searchMessages(this.scope.selector(), (page) -> {
            List<MessageRow> rows = page.stream().filter(this.scope::hasRow).toList();
            this.pauses += rows.stream().filter((row) -> row.kind() == RowKind.PAUSE).count();
            count(rows.stream()
                .filter((row) -> row.kind() != RowKind.PAUSE && !this.scope.keepsCompensation(row))
                .toList());
        });
    }

    long pauses() {
        return this.pauses;
    }

    /**
     * Only a snapshot shows that no message remains. A worker without a hold can move a
     * message, or send its successor, to a page that has already been read.
     */
    void eraseMessages(ErasureRequests.Exchange workers, Pass pass) {
        this.foundPauses.clear();
        this.withoutOrigin = null;
        List<MessageRow> all = this.store.findInSnapshot(this.scope.selector(), (row) -> {
            if (StoredOrigin.isCompensation(row.json()) && StoredOrigin.in(row.json()) == null) {
                this.withoutOrigin = row.id();
            }
            return this.scope.hasRow(row);
        });
        if (all == null) {
            this.store.searchMessages(this.scope.selector(), (page) -> erase(page, workers, pass));
            // A failed search must not count as a pass that has found only one row.
            pass.add(1);
        }
        else if (!all.isEmpty()) {
            this.host.statements().run(() -> {
                erase(all, workers, pass);
                return true;
            });
        }
    }

    void requireKnownOrigins() {
        if (this.withoutOrigin != null) {
            throw new ProcessHubException("An earlier version has stored the onFailure message " + this.withoutOrigin
                    + " without its original sender, which may be selected. Have that message delivered, or discard it.");
        }
    }

    private void erase(List<MessageRow> page, ErasureRequests.Exchange workers, Pass pass) {
        List<MessageRow> selected = new ArrayList<>();
        List<MessageRow> compensating = new ArrayList<>();
        for (MessageRow row : page) {
            if (row.kind() == RowKind.PAUSE) {
                if (this.scope.hasPause(row)) {
                    this.foundPauses.add(row);
                }
            }
            else if (this.scope.hasMessage(row.sender(), row.receiver(), row.json())) {
                selected.add(row);
            }
            else if (this.scope.hasCompensation(row.compensation())) {
                compensating.add(row);
            }
        }
        this.host.requireChanges();
        pass.add(selected.size() + compensating.size());
        count(this.store.removeCompensations(compensating));
        if (!selected.isEmpty()) {
            deleteOrCancel(selected,
                    workers.findUnfinished()
                        .stream()
                        .map(ErasureMessage.UnfinishedWork::message)
                        .collect(Collectors.toSet()));
        }
    }

    private void deleteOrCancel(List<MessageRow> rows, Set<String> running) {
        List<MessageRow> canceled = rows.stream()
            .filter((row) -> running.contains(row.id()) && !this.scope.owesCompensation(row)
                    && !this.scope.keepsCompensation(row)
                    && (row.kind() == RowKind.PENDING || row.kind() == RowKind.DEAD))
            .toList();
        if (!canceled.isEmpty()) {
            List<MessageRow> changed = this.store.withdraw(canceled);
            count(changed);
            changed.forEach((row) -> this.withdrawn.add(row.id()));
            this.host.announceWithdrawals();
        }
        giveUp(rows.stream().filter((row) -> !running.contains(row.id())).toList());
    }

    private void giveUp(List<MessageRow> rows) {
        boolean group = this.scope.selector().group() != null;
        Predicate<MessageRow> keeps = this.scope::keepsCompensation;
        Predicate<MessageRow> owes = (row) -> row.kind() == RowKind.PENDING && this.scope.owesCompensation(row);
        batches(rows, keeps).forEach((batch) -> this.host.messages().detach(batch, group));
        batches(rows, owes).forEach((batch) -> this.messages += this.host.messages().compensate(batch, group));
        List<MessageRow> deleted = this.store.deleteMessages(rows.stream().filter(keeps.or(owes).negate()).toList());
        count(deleted);
        deleted.stream()
            .filter((row) -> row.kind() == RowKind.PENDING && this.scope.senderStays(row))
            .forEach((row) -> this.host.messages().report(MessageIncidentEvent.Kind.DISCARDED, row));
    }

    private static List<List<MessageRow>> batches(List<MessageRow> rows, Predicate<MessageRow> wanted) {
        return rows.stream().filter(wanted).gather(Gatherers.windowFixed(BATCH)).toList();
    }

    /** The running copy of a started message is counted instead of its name. */
    private void count(List<MessageRow> changed) {
        this.messages += changed.stream()
            .filter((row) -> row.kind() != RowKind.STARTED && !this.withdrawn.contains(row.id()))
            .count();
    }

    void erasePauses(Pass pass) {
        int count = this.store.deleteMessages(this.foundPauses).size();
        this.pauses += count;
        // A deleted pause has no consequences that need another pass.
        pass.add(this.foundPauses.size() - count);
    }

}
