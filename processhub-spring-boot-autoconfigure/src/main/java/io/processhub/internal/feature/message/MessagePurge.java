package io.processhub.internal.feature.message;

import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.size.Size;

/**
 * Deletes expired messages and keys. It is separate from {@link MessagePoller}, so that a
 * long purge delays no message.
 */
public final class MessagePurge implements DueWork.Source {

    /** The member that is responsible for this ID deletes the rows. */
    private static final ChildKey PURGE = ChildKey.of("@purge");

    private static final Size MAX_PAGES = Size.of("MessagePurge.MAX_PAGES", 20);

    private static final int POLLS_PER_PURGE = 5;

    private final TransactionalStore database;

    private final Predicate<ChildKey> responsible;

    private long polls;

    private boolean purging;

    public MessagePurge(TransactionalStore database, Predicate<ChildKey> responsible) {
        this.database = database;
        this.responsible = responsible;
    }

    @Override
    public void poll() {
        this.purging |= this.polls++ % POLLS_PER_PURGE == 0;
        if (this.responsible.test(PURGE)) {
            for (int page = 0; this.purging && page < MAX_PAGES.get(); page++) {
                // A failure must not make every poll repeat it.
                this.purging = false;
                this.purging = this.database.purgeExpired();
            }
        }
    }

}
