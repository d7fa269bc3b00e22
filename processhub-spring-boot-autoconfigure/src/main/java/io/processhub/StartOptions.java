package io.processhub;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.internal.Values;

/**
 * Options for starting children. Begin with {@link #defaults()}. Options are immutable,
 * so methods such as {@link #timeout(Duration)} return a modified copy.
 *
 * @param timeout how long to wait for each member's response; positive and at most 365
 * days. A large request is sent in parts, and its timeout restarts while it makes
 * progress.
 * @param checkExisting whether the whole request is rejected if any of its IDs already
 * exists; otherwise, the remaining children are started
 * @param onFailure what happens to the started children if others fail to start
 * @param logFailures whether failures are also logged as warnings; IDs that already exist
 * are never logged
 * @param tags the tags to add to every spec
 * @param metadata the metadata to add to every spec; a spec's own entries take precedence
 * @param mapping the names of the members to which children are bound, by child ID, for
 * the {@code guided} strategy
 * @param afterCommit whether a start within a transaction waits for the commit; see
 * {@link #afterCommit(boolean)}
 * @param awaitBuilt whether the result waits until the children's beans have been created
 * and begin to run; see {@link #awaitBuilt(boolean)}
 */
public record StartOptions(Duration timeout, boolean checkExisting, OnFailure onFailure, boolean logFailures,
        Set<String> tags, Map<String, String> metadata, Map<String, List<String>> mapping, boolean afterCommit,
        boolean awaitBuilt) {

    /** What happens to the started children of a request if others fail to start. */
    public enum OnFailure {

        /** The started children keep running. */
        CONTINUE,

        /**
         * The started children are stopped, and starts that received no response do not
         * take effect later: while this member runs, it stops such a child if it appears
         * within ten minutes.
         */
        ROLLBACK

    }

    private static final StartOptions DEFAULTS = new StartOptions(Duration.ofSeconds(10), true, OnFailure.CONTINUE,
            true, Set.of(), Map.of(), Map.of(), false, false);

    /**
     * Create options with sorted, unmodifiable copies of the collections.
     * @throws IllegalArgumentException if the timeout is out of range, or a child is
     * mapped to no members
     */
    public StartOptions {
        Values.requirePositive("timeout", timeout);
        tags = Values.sorted(tags);
        metadata = Values.sorted(metadata);
        mapping = Values.sortedLists(mapping);
    }

    /**
     * Return the default options: the timeout is 10 seconds, an existing ID causes the
     * whole request to be rejected, and failures are logged but not rolled back.
     * @return the default options
     */
    public static StartOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Return a copy of these options with the given timeout.
     * @param timeout how long to wait for each member's response
     * @return the modified copy
     * @throws IllegalArgumentException if the timeout is not positive or exceeds 365 days
     */
    public StartOptions timeout(Duration timeout) {
        return new StartOptions(timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that specifies how existing IDs are handled.
     * @param checkExisting {@code true} to reject the whole request if any of its IDs
     * already exists, {@code false} to start the remaining children
     * @return the modified copy
     */
    public StartOptions checkExisting(boolean checkExisting) {
        return new StartOptions(this.timeout, checkExisting, this.onFailure, this.logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options with the given failure handling.
     * @param onFailure what happens to the started children if others fail to start
     * @return the modified copy
     */
    public StartOptions onFailure(OnFailure onFailure) {
        return new StartOptions(this.timeout, this.checkExisting, onFailure, this.logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that specifies whether failures are logged.
     * @param logFailures {@code false} to suppress logging when failures are expected
     * @return the modified copy
     */
    public StartOptions logFailures(boolean logFailures) {
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that adds a tag to every spec.
     * @param tag the tag to add
     * @return the modified copy
     */
    public StartOptions tag(String tag) {
        Set<String> more = new LinkedHashSet<>(this.tags);
        more.add(tag);
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, more, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that adds a metadata entry to every spec that does
     * not already have the key.
     * @param name the metadata key
     * @param value the metadata value
     * @return the modified copy
     */
    public StartOptions metadata(String name, String value) {
        Map<String, String> more = new TreeMap<>(this.metadata);
        more.put(name, value);
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags, more,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that binds a child to the given members. This
     * requires the {@code guided} distribution strategy.
     * @param id the child ID
     * @param members the {@linkplain Member#name() member names}, one for each replica
     * @return the modified copy
     * @throws IllegalArgumentException if {@code members} is empty
     */
    public StartOptions mapping(String id, List<String> members) {
        return mapping(Map.of(id, members));
    }

    /**
     * Return a copy of these options that binds several children to members. This
     * requires the {@code guided} distribution strategy.
     * @param members the {@linkplain Member#name() member names} by child ID
     * @return the modified copy
     * @throws IllegalArgumentException if a child is mapped to no members
     */
    public StartOptions mapping(Map<String, List<String>> members) {
        Map<String, List<String>> more = new TreeMap<>(this.mapping);
        more.putAll(members);
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags,
                this.metadata, more, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that specifies whether the start waits for the
     * current Spring transaction, if there is one. If so, the children start after the
     * commit. After a rollback, they do not start and the future is canceled. The future
     * times out if the transaction stays open, so wait for it afterward.
     * @param afterCommit {@code true} to start the children after the commit
     * @return the modified copy
     */
    public StartOptions afterCommit(boolean afterCommit) {
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags,
                this.metadata, this.mapping, afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy of these options that specifies whether the result waits until the
     * children's beans have been created and begin to run. If so, a child whose
     * constructor throws an exception is reported as an error, is not restarted, and
     * triggers {@link OnFailure#ROLLBACK} if that is selected. The wait for a
     * {@linkplain HubProcess#maxStartsPerSecond() start limit} counts toward the timeout.
     * @param awaitBuilt {@code true} to wait for the beans
     * @return the modified copy
     */
    public StartOptions awaitBuilt(boolean awaitBuilt) {
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags,
                this.metadata, this.mapping, this.afterCommit, awaitBuilt);
    }

}
