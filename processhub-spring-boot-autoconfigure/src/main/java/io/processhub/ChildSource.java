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
