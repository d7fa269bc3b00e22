package io.processhub.internal.execution.entity;

import io.processhub.ChildKey;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.type.ChildInbox;

/** One instance of a child, as its alarm and its idle timeout need it. */
public interface TimedChild extends ChildInbox {

    ChildKey key();

    String type();

    /** Return the state that belongs to the claim in effect. */
    StateBinding state();

    ChildMailbox mailbox();

    /** End the instance without a restart. */
    void complete();

}
