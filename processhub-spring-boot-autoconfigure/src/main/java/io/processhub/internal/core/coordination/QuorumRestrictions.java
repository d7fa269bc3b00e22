package io.processhub.internal.core.coordination;

/**
 * What the state of the quorum means for the callers on this member.
 *
 * @param rejectsRequests whether starts and stops are rejected
 * @param rejectsCalls whether calls are rejected
 * @param awaitsAbsentVoters whether this member has just started, and has to wait for the
 * timeout of voters that it cannot find
 * @param mayBeReplaced whether this member needs a valid lease to trust its database,
 * which may be a former primary
 * @param cutOff whether this voter has neither all votes nor a commit of the arbiter
 */
public record QuorumRestrictions(boolean rejectsRequests, boolean rejectsCalls, boolean awaitsAbsentVoters,
        boolean mayBeReplaced, boolean cutOff) {

}
