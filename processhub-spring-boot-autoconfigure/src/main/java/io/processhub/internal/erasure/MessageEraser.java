package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.ErasureMessage;
import io.processhub.internal.store.ErasureStore;
import io.processhub.internal.store.ErasureStore.MessageRow;
import io.processhub.internal.store.ErasureStore.Section;

/**
 * Erases messages and pauses. Used by one thread.
 * <p>
 * The receiver of a running message may serve other tenants, whose calls would fail
 * together with the commit of a deleted message. That message is therefore only canceled.
 * A later pass finds what its work has stored.
 */
final class MessageEraser {

    private final ErasureScope scope;

    private final ErasureStore store;

    private final ErasureHost host;

    /** The selected pauses that the last search has found. */
    private final List<MessageRow> foundPauses = new ArrayList<>();

    /** The IDs of the canceled messages, which have been counted. */
    private final Set<String> withdrawn = new HashSet<>();

    private long messages;

    private long pauses;

    MessageEraser(ErasureScope scope, ErasureStore store, ErasureHost host) {
        this.scope = scope;
        this.store = store;
        this.host = host;
    }

    long messages() {
        return this.messages;
    }

    Duration commitTimeout() {
        return this.store.commitTimeout();
    }

    long pauses() {
        return this.pauses;
    }

    /**
     * Only a snapshot shows that no message remains. A worker without a hold can move a
     * message, or send its successor, to a page that has already been read. An entity in
     * the snapshot can still send, and delete itself before any later search.
     */
    void eraseMessages(ErasureRequests.Exchange workers, List<String> prefixes, Pass pass) {
        this.foundPauses.clear();
        ErasureStore.Snapshot all = this.store.findInSnapshot(this.scope.selector(), prefixes, this.scope::hasRow);
        if (all == null) {
            this.store.searchMessages(this.scope.selector(), (page) -> erase(page, workers, pass));
            // A failed search must not count as a pass that has found only one row.
            pass.add(1);
        }
        else if (!all.messages().isEmpty()) {
            this.host.statements().run(() -> {
                erase(all.messages(), workers, pass);
                return true;
            });
        }
        if (all != null && all.entities().stream().map(ChildKey::value).anyMatch(this.scope::hasEntity)) {
            pass.add(1);
        }
    }

    private void erase(List<MessageRow> page, ErasureRequests.Exchange workers, Pass pass) {
        List<MessageRow> selected = new ArrayList<>();
        List<MessageRow> compensating = new ArrayList<>();
        for (MessageRow row : page) {
            if (row.section() == Section.PAUSE) {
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
            .filter((row) -> running.contains(row.id())
                    && (row.section() == Section.PENDING || row.section() == Section.DEAD))
            .toList();
        if (!canceled.isEmpty()) {
            List<MessageRow> changed = this.store.withdraw(canceled);
            count(changed);
            changed.forEach((row) -> this.withdrawn.add(row.id()));
            this.host.announceWithdrawals();
        }
        count(this.store.deleteMessages(rows.stream().filter((row) -> !running.contains(row.id())).toList()));
    }

    /** The running copy of a started message is counted instead of its name. */
    private void count(List<MessageRow> changed) {
        this.messages += changed.stream()
            .filter((row) -> row.section() != Section.STARTED && !this.withdrawn.contains(row.id()))
            .count();
    }

    void erasePauses(Pass pass) {
        int count = this.store.deleteMessages(this.foundPauses).size();
        this.pauses += count;
        // A deleted pause has no consequences that need another pass.
        pass.add(this.foundPauses.size() - count);
    }

}
