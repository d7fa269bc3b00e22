package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

import io.processhub.ChildKey;
import io.processhub.internal.mailbox.HubCommand;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.ErasureStore;
import io.processhub.internal.store.ErasureStore.MessageRow;
import io.processhub.internal.store.ErasureStore.Section;

/**
 * Erases messages and pauses. Used by one thread.
 * <p>
 * A message to an erased entity is deleted at once. Any other receiver may serve other
 * tenants, whose calls would fail together with the commit of a deleted message. Its
 * message is therefore withdrawn first, and deleted when its running work has ended. The
 * next pass finds what that work has stored.
 */
final class MessageEraser {

    private static final Size PAGE = new Size("MessageEraser.PAGE", 200, 10);

    private static final Duration RECEIVER_TIMEOUT = Duration.ofMinutes(1);

    /**
     * In this order, a message cannot evade a pass by changing its status. A dead letter
     * can become pending again.
     */
    private static final List<Section> SECTIONS = List.of(Section.DEAD, Section.PENDING, Section.STARTED,
            Section.DISCARDED, Section.DEAD, Section.COMPENSATED);

    private final ErasureScope scope;

    private final ErasureStore store;

    private final ErasureHost host;

    /** The receivers that may be running a message that was found. */
    private final Set<ChildKey> awaited = new HashSet<>();

    /** The receivers whose work has ended since their last message was withdrawn. */
    private final Set<ChildKey> settled = new HashSet<>();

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

    long pauses() {
        return this.pauses;
    }

    /**
     * Wait for the running work of the receivers from earlier passes, and return whether
     * any was active.
     */
    boolean awaitReceivers(Pass pass) {
        boolean anyActive = false;
        this.settled.clear();
        for (List<ChildKey> page : this.awaited.stream().gather(Gatherers.windowFixed(PAGE.get())).toList()) {
            Set<ChildKey> active = this.host.findActive(page);
            // This command does nothing, but follows the work in the mailbox.
            Set<ChildKey> reached = pass.send(this.host, active, HubCommand.ACTIVATE, RECEIVER_TIMEOUT);
            page.stream().filter((key) -> !active.contains(key) || reached.contains(key)).forEach(this.settled::add);
            anyActive |= !active.isEmpty();
        }
        this.awaited.removeAll(this.settled);
        return anyActive;
    }

    void eraseMessages(Pass pass) {
        for (Section section : SECTIONS) {
            forEachPage(section, (page) -> erase(section, page, pass));
        }
    }

    private void erase(Section section, List<MessageRow> page, Pass pass) {
        List<MessageRow> deleted = new ArrayList<>();
        List<MessageRow> withdrawn = new ArrayList<>();
        List<MessageRow> compensating = new ArrayList<>();
        for (MessageRow row : page) {
            boolean selected = this.scope.hasMessage(row);
            if (!selected && !this.scope.hasCompensationOf(row)) {
                continue;
            }
            pass.add(1);
            if (this.scope.hasEntity(row.receiver())) {
                deleted.add(row);
                continue;
            }
            ChildKey receiver = ChildKey.of(row.receiver());
            this.awaited.add(receiver);
            if (!selected) {
                compensating.add(row);
            }
            else if (section == Section.PENDING) {
                this.settled.remove(receiver);
                withdrawn.add(row);
            }
            else if (this.settled.contains(receiver)) {
                deleted.add(row);
            }
        }
        this.store.withdraw(withdrawn);
        if (!withdrawn.isEmpty()) {
            this.host.announceWithdrawals();
        }
        int count = this.store.deleteMessages(deleted) + this.store.removeCompensations(compensating);
        // The running copy of a started message is counted instead.
        this.messages += (section != Section.STARTED) ? count : 0;
    }

    void erasePauses(Pass pass) {
        forEachPage(Section.PAUSE, (page) -> {
            List<MessageRow> selected = page.stream().filter(this.scope::hasPause).toList();
            int count = this.store.deleteMessages(selected);
            this.pauses += count;
            // A deleted pause has no consequences that need another pass.
            pass.add(selected.size() - count);
        });
    }

    private void forEachPage(Section section, Consumer<List<MessageRow>> action) {
        List<MessageRow> page = List.of();
        do {
            this.host.requireChanges();
            page = this.store.readMessages(section, page.isEmpty() ? null : page.getLast(), PAGE.get());
            action.accept(page);
        }
        while (page.size() == PAGE.get());
    }

}
