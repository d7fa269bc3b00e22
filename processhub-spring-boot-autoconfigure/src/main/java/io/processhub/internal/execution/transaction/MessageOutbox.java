package io.processhub.internal.execution.transaction;

import java.util.List;

import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.TransactionalStore;
import org.jspecify.annotations.Nullable;

/** The hub that a call's messages belong to. */
public interface MessageOutbox {

    /** Return the database of the messages, or {@code null} if a test kit keeps them. */
    @Nullable TransactionalStore database();

    /** Begin to deliver messages that have been committed. Must not block. */
    void committed(List<MessageChange> changes);

}
