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
 * @param timeout how long to wait for each member's response
 * @param checkExisting whether an existing ID causes the whole request to be rejected
 * @param onFailure what happens to the started children if others fail to start
 * @param logFailures whether failures are also logged as warnings
 * @param tags the tags to add to every spec
 * @param metadata the metadata to add to every spec
 * @param mapping the names of the members to which children are bound, by child ID
 * @param afterCommit whether a start within a transaction waits for the commit
 * @param awaitBuilt whether the result waits until the children's beans begin to run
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
     */
    public static StartOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Return a copy with the given timeout.
     * @throws IllegalArgumentException if the timeout is not positive or exceeds 365 days
     */
    public StartOptions timeout(Duration timeout) {
        return new StartOptions(timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy that specifies whether an existing ID causes the whole request to be
     * rejected. Otherwise, the remaining children are started.
     */
    public StartOptions checkExisting(boolean checkExisting) {
        return new StartOptions(this.timeout, checkExisting, this.onFailure, this.logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /** Return a copy with the given failure handling. */
    public StartOptions onFailure(OnFailure onFailure) {
        return new StartOptions(this.timeout, this.checkExisting, onFailure, this.logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /** Return a copy that specifies whether failures are logged. */
    public StartOptions logFailures(boolean logFailures) {
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, logFailures, this.tags, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /** Return a copy that adds a tag to every spec. */
    public StartOptions tag(String tag) {
        Set<String> more = new LinkedHashSet<>(this.tags);
        more.add(tag);
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, more, this.metadata,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy that adds a metadata entry to every spec that does not already have
     * the key.
     */
    public StartOptions metadata(String name, String value) {
        Map<String, String> more = new TreeMap<>(this.metadata);
        more.put(name, value);
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags, more,
                this.mapping, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy that binds a child to the {@linkplain Member#name() named} members,
     * one for each replica. This requires the {@code guided} distribution strategy.
     * @throws IllegalArgumentException if {@code members} is empty
     */
    public StartOptions mapping(String id, List<String> members) {
        return mapping(Map.of(id, members));
    }

    /**
     * Return a copy that binds several children to members, by child ID.
     * @see #mapping(String, List)
     */
    public StartOptions mapping(Map<String, List<String>> members) {
        Map<String, List<String>> more = new TreeMap<>(this.mapping);
        more.putAll(members);
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags,
                this.metadata, more, this.afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy that specifies whether the children start only after the current
     * Spring transaction has committed. A rollback cancels the future. Do not wait for
     * the future within the transaction.
     */
    public StartOptions afterCommit(boolean afterCommit) {
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags,
                this.metadata, this.mapping, afterCommit, this.awaitBuilt);
    }

    /**
     * Return a copy that specifies whether the result waits until the children's beans
     * begin to run. If so, a child whose constructor throws is reported as an error, and
     * is not restarted.
     */
    public StartOptions awaitBuilt(boolean awaitBuilt) {
        return new StartOptions(this.timeout, this.checkExisting, this.onFailure, this.logFailures, this.tags,
                this.metadata, this.mapping, this.afterCommit, awaitBuilt);
    }

}
