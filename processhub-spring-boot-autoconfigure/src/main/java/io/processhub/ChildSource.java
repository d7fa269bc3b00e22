package io.processhub;

import java.util.stream.Stream;

/**
 * Supplies the children that should currently be running, for example one for each row of
 * a table. The hub polls beans of this type periodically, on one member at a time. It
 * starts missing children, {@linkplain ProcessHubOperations#updateAll updates} those
 * whose spec has changed, and stops those that the source no longer returns.
 * <p>
 * A source owns the children that it returns and does not affect any others. The hub
 * stores the source's bean name in each child's metadata under {@link #METADATA}, so keep
 * that name stable between versions of the application. If a source returns a child that
 * is already running and has no source, the source adopts it.
 * <p>
 * A member polls only once its application is ready. While two application versions run,
 * a member with the older one polls, because both versions can read its specs. A source
 * also updates and stops paused children, but a change of type waits for the resume. To
 * pause a child and keep its state, return it as {@link ChildSpec#paused}.
 * <p>
 * If the application has several hubs, assign the source to one of them by its name, as
 * in {@code @Qualifier("games")}.
 *
 * <h2>Delayed removals</h2>
 * <p>
 * Missing children are paused for {@code processhub.sources.keep-removed}. The first poll
 * after that period stops them, unless {@code processhub.sources.max-stopped-share} is 0.
 * If any source returns such a child earlier, it resumes with its state. For a durable
 * child, the period survives restarts. Its start is in the metadata entry
 * {@code processhub.missing-since}.
 * <p>
 * There are two cases in which children are paused only once they are missing from three
 * consecutive polls:
 * <ul>
 * <li>The source had more than ten children, and more than {@code
 * processhub.sources.max-stopped-share} of them are missing.</li>
 * <li>The poll took longer than {@code processhub.sources.interval}.</li>
 * </ul>
 * <p>
 * New and changed children are always applied at once. While such a large or late removal
 * is delayed or a source fails, the polling member logs a warning, publishes the event
 * {@code
 * SourceDoubted}, and shows the reason in the health detail {@code sources}.
 *
 * <h2>A source that hangs</h2>
 * <p>
 * Each source has its own thread. If a poll outlasts the interval, its stack trace
 * appears in the log and the health detail. After {@code processhub.sources.timeout}, the
 * hub interrupts the poll and counts it as failed. The timeout then grows, so that a slow
 * source still completes, and is reset when a poll returns within the configured time.
 *
 * @see ProcessHubOperations#refresh()
 */
@FunctionalInterface
public interface ChildSource {

    /** The metadata key that holds the name of a child's source. */
    String METADATA = "processhub.source";

    /**
     * Return the specs of all children that should currently be running. This method is
     * called on a virtual thread, and concurrently with itself only if an earlier poll
     * has been abandoned after {@code processhub.sources.timeout}.
     * @return a stream that contains each child once; the hub consumes it immediately and
     * closes it
     * @throws Exception if the children cannot be determined at the moment; the hub then
     * leaves them unchanged
     */
    Stream<ChildSpec> children() throws Exception;

}
