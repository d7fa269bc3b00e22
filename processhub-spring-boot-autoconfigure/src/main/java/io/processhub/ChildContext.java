package io.processhub;

import java.time.Duration;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Gives an incarnation of a child access to its ID, arguments and status, and lets it
 * save checkpoints. An incarnation is one run of a child on one member. The context may
 * be used from any thread.
 * <p>
 * The context is passed to {@link ChildProcess#run}, and can also be a parameter of the
 * child's constructor or bean method. During construction, only {@link #key()},
 * {@link #args()} and {@link #metadata()} are available.
 *
 * @param <A> the type of the child's arguments
 */
public interface ChildContext<A extends @Nullable Object> {

    /**
     * Return the ID of this child.
     * @return the child ID
     */
    ChildKey key();

    /**
     * Return the arguments from the child's spec.
     * @return the arguments, or {@code null} if the child takes none
     */
    A args();

    /**
     * Return the metadata that the child's spec had when this incarnation started.
     * @return the metadata
     */
    Map<String, String> metadata();

    /**
     * Return the epoch of the claim under which this incarnation runs, for use as a
     * fencing token. Every later claim for the same child has a greater epoch, so a store
     * that rejects smaller epochs is safe from an incarnation that has been replaced.
     * <p>
     * The epoch increases when a standby is promoted. With replicas, therefore read it
     * after {@link #role()}.
     * @return the current epoch
     */
    long epoch();

    /**
     * Return the number of this incarnation, which counts the starts on this member under
     * the same epoch.
     * @return the incarnation number, starting at 1
     */
    int incarnation();

    /**
     * Return the role of this replica. The role may change while the child runs, and only
     * an active replica should do the work.
     * @return the current role
     */
    Role role();

    /**
     * Return the member on which this incarnation runs.
     * @return the ID of the local member
     */
    MemberId member();

    /**
     * Return whether this child may continue working. Becomes {@code false} when a stop
     * is requested, the child loses its claim, or the member's lease expires. Check it
     * before every action that must not happen twice.
     * <p>
     * This method also returns {@code true} for a standby, so a child with standby
     * replicas must check {@link #role()} as well.
     * @return {@code true} if the child may continue, {@code false} if it must stop
     */
    boolean isActive();

    /**
     * Save a checkpoint from which the next incarnation resumes after a crash, restart or
     * takeover. That incarnation receives it through {@link Handover#importState}.
     * <p>
     * The state is serialized immediately, so the caller may modify it afterwards. It is
     * then stored and backed up in the cluster asynchronously. If several checkpoints are
     * saved in quick succession, only the latest is sent. When this incarnation ends, the
     * hub waits up to {@code processhub.migration.hot-swap.handover-data-wait} for the
     * last checkpoint to be stored, and logs a warning if it has not been stored by then.
     * <p>
     * A checkpoint that is saved after the child has become inactive takes effect only if
     * the child resumes on this member. It never overwrites the state of a later claim.
     * @param state the state to save
     * @throws ChildStateException if the child does not implement {@link Handover}, or if
     * the state cannot be serialized or exceeds {@code processhub.max-state-size}; the
     * last valid checkpoint is retained
     */
    void checkpoint(Object state);

    /**
     * Sleep for the given duration, or until the child has to stop.
     * @param duration the time to sleep
     * @throws InterruptedException if the child has to stop; let it propagate, or return
     * from {@link ChildProcess#run run}
     */
    void sleep(Duration duration) throws InterruptedException;

}
