package io.processhub;

import java.io.Serial;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this member has no quorum, and can therefore neither call, start nor stop
 * children. An operation that is already in progress reports a lost quorum with its own
 * exception, which {@link #isCauseOf} recognizes.
 */
public final class NoQuorumException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final transient Quorum quorum;

    /**
     * Create an exception for the given hub.
     * @param hubId the ID of the hub
     * @param quorum the member's quorum status
     */
    public NoQuorumException(String hubId, Quorum quorum) {
        super("hub '" + hubId + "' has no quorum on this member: " + quorum.lack()
                + "; children cannot be called, started or"
                + " stopped until the quorum is restored. Check the other members and any arbiter database."
                + " Call resetClusterSize() only if members are permanently lost.");
        this.quorum = quorum;
    }

    /**
     * Return whether an operation failed because the quorum was lost. That excludes a
     * call that had already been sent, whose outcome is unknown. {@code
     * docs/reference/partition-tolerance.md} lists the cases.
     * @param failure any exception, including the wrappers that futures throw
     */
    public static boolean isCauseOf(@Nullable Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            boolean found = switch (cause) {
                case NoQuorumException _ -> true;
                case ChildCallException call -> call.reason() == ChildCallException.Reason.NO_QUORUM
                        || NoQuorumException.class.getName().equals(call.thrown());
                // The results are transient, and therefore null after deserialization.
                case ChildStartException start -> start.result() != null && hasNoQuorum(start.result().errors());
                case ChildStopException stop -> stop.result() != null && hasNoQuorum(stop.result().errors());
                case ChildUpdateException update -> update.result() != null && hasNoQuorum(update.result().errors());
                default -> false;
            };
            if (found) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasNoQuorum(List<ChildError> errors) {
        return errors.stream().anyMatch(ChildError.NoQuorum.class::isInstance);
    }

    /**
     * Return the member's quorum status at the time of the failure. The status is not
     * retained when this exception is serialized.
     */
    public Quorum quorum() {
        return this.quorum;
    }

}
