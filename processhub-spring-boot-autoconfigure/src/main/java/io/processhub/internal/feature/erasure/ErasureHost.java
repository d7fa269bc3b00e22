package io.processhub.internal.feature.erasure;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.feature.message.ErasedMessages;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.StoredMessage;

/** What an erasure needs from its member. Methods may block. */
public interface ErasureHost {

    /** Throw unless this member may change the hub's data now. */
    void requireChanges();

    /**
     * Return whether this member was removed from the cluster during the erasure. Another
     * member may have completed the erasure since, and the application may have stored
     * new data.
     */
    boolean hasRejoined();

    /** Return the node of this member, without blocking. */
    String node();

    /** Return the workers, without blocking. */
    List<Member> workers();

    /** Return whether a member that is cut off has to stop its work. */
    boolean requiresLease();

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

    /** Delete an entity by a call, at the pace of background work. */
    CompletableFuture<?> delete(ChildKey entity);

    /** Notify the watchers of an entity whose row has been deleted. */
    void deleted(ChildKey entity);

    /** End the instances of entities, interrupting them after their grace period. */
    void passivate(List<ChildKey> entities);

    /** Let running methods find out whether their messages have been withdrawn. */
    void announceWithdrawals();

    ErasedMessages messages();

    /** Return the messages in some slots, and what each is waiting for. */
    Map<StoredMessage, MessageWait> explain(List<String> slots);

    SharedTexts texts();

    /** Return the limit that this member's erasures share. */
    StatementLimit statements();

}
