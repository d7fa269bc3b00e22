package io.processhub.internal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.processhub.CallOptions;
import io.processhub.ChildEnding;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubMessage;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.Quorum;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StateWatch;
import io.processhub.StopResult;
import io.processhub.StoredEntities;
import io.processhub.UpdateResult;
import org.jspecify.annotations.Nullable;

/**
 * The interface to which a {@code ProcessHubTemplate} delegates.
 * {@code ProcessHubOperations} describes the guarantees and exceptions of each operation.
 */
public interface Hub {

    /**
     * Start children.
     * @param specs the specs, with distinct IDs
     * @param errors errors that the caller has already detected, to include in the result
     * @param options the start options
     * @return a future for the result
     */
    CompletableFuture<StartResult> start(List<ChildSpec> specs, List<ChildError> errors, StartOptions options);

    /**
     * Update the specs of existing children.
     * @param specs the new specs, with distinct IDs
     * @param errors errors that the caller has already detected, to include in the result
     * @return a future for the result
     */
    CompletableFuture<UpdateResult> update(List<ChildSpec> specs, List<ChildError> errors);

    /**
     * Stop children.
     * @param keys the child IDs
     * @return a future for the result
     */
    CompletableFuture<StopResult> stop(List<ChildKey> keys);

    /**
     * Pause or resume children.
     * @param keys the distinct child IDs
     * @param paused {@code true} to pause, {@code false} to resume
     * @return a future for the result
     */
    CompletableFuture<UpdateResult> setPaused(List<ChildKey> keys, boolean paused);

    /**
     * Look up how a child ended.
     * @param key the child ID
     * @return a future for the ending, which is empty if none is known
     */
    CompletableFuture<Optional<ChildEnding>> ended(ChildKey key);

    /**
     * Move a child to another member.
     * @param key the child ID
     * @param target the member to move the child to
     * @return a future that completes when the target holds the child
     */
    CompletableFuture<Void> move(ChildKey key, MemberId target);

    /**
     * Stop the hub on this member.
     * @return a future that completes when the hub has stopped
     */
    CompletableFuture<Void> stopHub();

    /**
     * Start the hub on this member again.
     * @return a future that completes when the hub is running
     */
    CompletableFuture<Void> startHub();

    /**
     * Hand over all children of this member, which then leaves the hub.
     * @return a future that completes when no children remain on this member, and the
     * successors of active-active replicas with heartbeats have sent one or failed
     */
    CompletableFuture<Void> drain();

    /**
     * Cordon or uncordon this member.
     * @param on {@code true} to stop accepting children, {@code false} to accept them
     * again
     */
    void cordon(boolean on);

    /**
     * Change this member's relative share of the children.
     * @param weight the new weight; greater than 0 and at most 1000
     */
    void changeWeight(double weight);

    /**
     * Pause or resume the automatic moves of running children on all members.
     * @param on {@code true} to pause, {@code false} to resume
     */
    void pauseMoves(boolean on);

    /**
     * Return whether the automatic moves of running children are paused.
     * @return {@code true} if moves are paused
     */
    default boolean areMovesPaused() {
        return false;
    }

    /** Return manually moved children to their owners, on all members. */
    void rebalance();

    /** Request a poll of all child sources, on whichever member polls them. */
    void refresh();

    /**
     * Poll all child sources, as {@code ProcessHubOperations.refreshAsync()} describes.
     * @return a future that completes when the results have been applied
     */
    CompletableFuture<Void> refreshAsync();

    /**
     * Request that the holder of a child restart it. This method returns immediately.
     * @param key the child ID
     * @throws IllegalArgumentException if no member holds the child
     */
    void restart(ChildKey key);

    /**
     * Return the object that computes the owners of children.
     * @return the ownership calculator
     */
    Ownership ownership();

    /**
     * Return this member's view of the registry.
     * @return the local view
     */
    Registry registry();

    /**
     * Return the registry for the application's lookups. Unlike {@link #registry()}, it
     * throws instead of appearing empty while this member does not know the children.
     * @return the registry
     */
    default Registry lookups() {
        return registry();
    }

    /**
     * Return the members that are visible to this member.
     * @return the members, oldest first
     */
    List<Member> members();

    /**
     * Return this member.
     * @return the local member
     */
    Member localMember();

    /**
     * Return whether the hub is running on this member.
     * @return {@code true} if the hub is running
     */
    boolean isAlive();

    /**
     * Return why the hub terminated even though the application did not stop it.
     * @return the reason, or empty if the hub has not terminated unexpectedly
     */
    default Optional<String> endedBecause() {
        return Optional.empty();
    }

    /**
     * Return the interface for calling children.
     * @return the call operations
     */
    Calls calls();

    /**
     * Return this member's current quorum status.
     * @return the quorum status
     */
    Quorum quorum();

    /**
     * Describe the settings that differ between members.
     * @return one sentence for each differing setting; empty if all members agree
     */
    default List<String> differingSettings() {
        return List.of();
    }

    /**
     * Return whether children are being moved or taken over because members have joined
     * or left.
     * @return {@code true} during a redistribution
     */
    boolean isLocked();

    /**
     * Declare the size of the cluster after members have been permanently lost.
     * @param members the new number of members
     */
    void resetClusterSize(int members);

    /** Routes calls to children, on whichever member they run. */
    interface Calls {

        /**
         * Send a message to a child that implements {@code MessageReceiver}.
         * @param <R> the reply type
         * @param key the child ID
         * @param message the message
         * @param reply the reply type
         * @param timeout the total timeout of the call
         * @return a future for the reply
         */
        <R extends @Nullable Object> CompletableFuture<R> ask(ChildKey key, Object message, Class<R> reply,
                Duration timeout);

        /**
         * Send a message to every replica of a child that implements
         * {@code MessageReceiver}.
         * @param <R> the reply type
         * @param key the child ID
         * @param message the message
         * @param reply the reply type
         * @param timeout the timeout for each reply
         * @return a future for each replica's reply, by member
         */
        <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(ChildKey key, Object message,
                Class<R> reply, Duration timeout);

        /**
         * Create a proxy that calls a child through one of its interfaces.
         * @param <T> the interface type
         * @param api an interface that the child implements
         * @param key the child ID
         * @param timeout the timeout of each call, or {@code null} to use
         * {@code CallTimeout} or the default
         * @return the proxy
         */
        <T> T client(Class<T> api, ChildKey key, @Nullable Duration timeout);

        /**
         * Create a proxy that calls a child with the given options.
         * @param <T> the interface type
         * @param api an interface that the child implements
         * @param key the child ID
         * @param options the options of each call
         * @return the proxy
         */
        <T> T clientWithOptions(Class<T> api, ChildKey key, CallOptions options);

        /**
         * Create a proxy that calls an entity.
         * @param <T> the interface type
         * @param api an interface that the entity implements
         * @param id the ID of the entity
         * @param options the options of each call
         * @return the proxy
         */
        <T> T entity(Class<T> api, String id, CallOptions options);

        /**
         * Delete an entity.
         * @param api an interface that the entity implements
         * @param id the ID of the entity
         * @param options the options of the call
         * @return a future that completes when the deletion is confirmed
         */
        CompletableFuture<Void> deleteEntity(Class<?> api, String id, CallOptions options);

        /**
         * Erase entities or messages.
         * @param selector what to erase
         * @return a future that completes when nothing selected remains
         */
        CompletableFuture<ErasureResult> erase(ErasureSelector selector);

        /**
         * Return access to the stored states of an entity type.
         * @param <S> the type of the state
         * @param api an interface that exactly one entity type of this member implements
         * @param stateType the class of the state
         * @return the stored entities
         */
        <S> StoredEntities<S> entities(Class<?> api, Class<S> stateType);

        /**
         * Return access to the stored states of a named entity type.
         * @param <S> the type of the state
         * @param type the value of the type's {@code HubProcess} annotation
         * @param stateType the class of the state
         * @return the stored entities
         */
        <S> StoredEntities<S> entities(String type, Class<S> stateType);

        /**
         * Watch the stored state of a child, which need not exist yet.
         * @param <S> the type of the state
         * @param id the ID of the child
         * @param stateType the class of the state
         * @param listener receives the states
         * @return the watch, which the caller must close
         */
        <S> StateWatch watch(String id, Class<S> stateType, StateWatch.Listener<S> listener);

        /**
         * Watch the progress of a child or an entity.
         * @param <P> the type of the values
         * @param api the interface of an entity, or {@code null} if the ID is a child ID
         * @param id the ID of the child or entity
         * @param valueType the class of the published values
         * @param listener receives the progress
         * @return the watch, which the caller must close
         */
        <P> StateWatch watchProgress(@Nullable Class<?> api, String id, Class<P> valueType,
                StateWatch.Listener<ChildProgress<P>> listener);

        /**
         * Store a message.
         * @param message the message
         * @return the ID of the message
         */
        String send(HubMessage message);

        /**
         * Cancel a named message.
         * @param api the interface of an entity, or {@code null} if the ID is a child ID
         * @param id the ID of the receiver
         * @param name the name of the message
         */
        void cancelMessage(@Nullable Class<?> api, String id, String name);

        /**
         * Cancel a named message, and optionally interrupt its method.
         * @param api the interface of an entity, or {@code null} if the ID is a child ID
         * @param id the ID of the receiver
         * @param name the name of the message
         * @param interrupt whether to interrupt a running attempt
         */
        void cancelMessage(@Nullable Class<?> api, String id, String name, boolean interrupt);

        /**
         * Pause some messages.
         * @param messages the messages to pause
         * @param duration how long the pause lasts, or {@code null} if it has no end
         * @return the pause
         */
        MessagePause pauseMessages(MessageSelector messages, @Nullable Duration duration);

        /**
         * End the pauses that have an equal selector.
         * @param messages the selector of the pauses
         * @return whether there was such a pause
         */
        boolean resumeMessages(MessageSelector messages);

        /**
         * Read the current pauses of messages.
         * @return the pauses, oldest first
         */
        List<MessagePause> messagePauses();

    }

    /**
     * A member's full local copy of the registry. Reads may be slightly out of date.
     * <p>
     * An active entity within a range has no record in this copy, so {@link #find},
     * {@link #list} and {@link #forEach} query its member, and wait for up to three
     * seconds per page. Other reads need no network access.
     */
    interface Registry {

        /**
         * Find a child by its ID.
         * @param key the child ID
         * @return the child's record, or empty if there is no such child
         */
        Optional<ChildRecord> find(ChildKey key);

        /**
         * Return one page of children.
         * @param member the member whose children to return, or {@code null} for all
         * children
         * @param after the ID after which the page starts, or an empty string for the
         * first page
         * @param limit the maximum number of children to return
         * @return the records, sorted by ID
         */
        List<ChildRecord> list(@Nullable MemberId member, String after, int limit);

        /**
         * Return the children that have the given tag.
         * @param tag the tag
         * @return the records, sorted by ID
         */
        List<ChildRecord> withTag(String tag);

        /**
         * Pass every record to the given consumer, in no particular order. This includes
         * the tombstones of stopped children.
         * @param consumer the consumer of the records
         */
        void forEach(Consumer<ChildRecord> consumer);

        /**
         * Return the children that have the given metadata entry.
         * @param name the metadata key
         * @param value the metadata value
         * @return the records, sorted by ID
         */
        List<ChildRecord> withMetadata(String name, String value);

        /**
         * Return the number of children.
         * @return the number of children
         */
        int size();

    }

}
