package io.processhub.internal.message;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.processhub.internal.entity.DueWork;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.TransactionalStore;

/**
 * Notifies the receivers of delayed messages, of retries, and of messages whose
 * notification was lost. It also deletes expired rows. One member does this; all of them
 * measure the backlog.
 */
public final class MessagePoller implements DueWork.Source {

    private static final int PAGE = 500;

    private static final int MAX_PAGES = 20;

    private static final int POLLS_PER_CHECK = 5;

    private final MessageDelivery delivery;

    private final BooleanSupplier responsible;

    private long polls;

    private boolean purging;

    private volatile MessageStore.Backlog backlog = MessageStore.Backlog.NONE;

    private volatile Duration unpolled = Duration.ZERO;

    public MessagePoller(MessageDelivery delivery, BooleanSupplier responsible) {
        this.delivery = delivery;
        this.responsible = responsible;
    }

    /** Return the hub's backlog. It keeps aging while the database cannot be read. */
    public MessageStore.Backlog backlog() {
        MessageStore.Backlog known = this.backlog;
        return new MessageStore.Backlog(known.due(),
                (known.due() > 0) ? known.age().plus(this.unpolled) : Duration.ZERO, known.dead());
    }

    @Override
    public void failed(Duration since, String cause) {
        this.unpolled = since;
    }

    @Override
    public void poll() {
        TransactionalStore database = Objects.requireNonNull(this.delivery.database());
        boolean check = this.polls++ % POLLS_PER_CHECK == 0 || !this.unpolled.isZero();
        if (!(check ? database.checkInstalled() : database.isInstalled())) {
            return;
        }
        if (this.responsible.getAsBoolean()) {
            notifyReceivers(database.messages());
            this.purging |= check;
            for (int page = 0; this.purging && page < MAX_PAGES; page++) {
                this.purging = database.purgeExpired();
            }
        }
        if (check) {
            this.backlog = database.messages().backlog(this.delivery.now());
            this.unpolled = Duration.ZERO;
        }
    }

    private void notifyReceivers(MessageStore store) {
        for (int page = 0; page < MAX_PAGES
                && this.delivery.pendingNotifications() + PAGE <= MessageDelivery.MAX_NOTIFICATIONS; page++) {
            long now = this.delivery.now();
            List<MessageStore.Due> due = store.findDue(now, PAGE);
            due.stream().map(MessageStore.Due::receiver).distinct().forEach(this.delivery::notifyReceiver);
            if (due.size() < PAGE) {
                return;
            }
            // Move a full page to the back, so that stuck receivers cannot hide the
            // others.
            long age = now - due.stream().mapToLong(MessageStore.Due::readyAt).max().orElse(now);
            store.postpone(due.stream().map(MessageStore.Due::slot).toList(), now + Math.clamp(age / 2, 3_000, 60_000));
        }
    }

}
