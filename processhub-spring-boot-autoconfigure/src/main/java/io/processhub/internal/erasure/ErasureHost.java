package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.internal.mailbox.HubCommand;
import io.processhub.internal.runtime.SharedTexts;

/** What an erasure needs from its member. Methods may block. */
public interface ErasureHost {

    /** Throw unless this member may change the hub's data now. */
    void requireChanges();

    /** Return the types of all members that may be entity types. */
    Set<String> entityTypes();

    /**
     * Return the active entities whose child IDs have a prefix, or throw if a member does
     * not respond.
     */
    List<ChildKey> listActive(String prefix);

    /** Return those children that are active, or whose members do not respond. */
    Set<ChildKey> findActive(Collection<ChildKey> children);

    /** Return the entities that a range would activate without a call. */
    List<ChildKey> rememberedIn(ChildKey range);

    /** Send a command to a child, at the pace of background work. */
    CompletableFuture<?> send(ChildKey child, HubCommand command, Duration timeout);

    /** End the instances of entities, interrupting them after their grace period. */
    void passivate(List<ChildKey> entities);

    /** Let running methods find out whether their messages have been withdrawn. */
    void announceWithdrawals();

    SharedTexts texts();

}
