package io.processhub.internal.entity;

import io.processhub.ChildKey;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.transaction.StateBinding;
import io.processhub.internal.type.ChildInbox;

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
