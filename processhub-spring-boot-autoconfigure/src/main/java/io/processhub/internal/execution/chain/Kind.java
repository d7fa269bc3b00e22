package io.processhub.internal.execution.chain;

import java.util.List;
import java.util.stream.Stream;

/**
 * The table of the kinds of application code, and of the steps that each selects. The
 * steps always run in the order of {@link Step}.
 * <p>
 * A move's {@code readyToMove} and {@code exportState} run on a helper thread with a
 * timeout, which receives the transaction owner of the thread that waits for it.
 */
public enum Kind {

    /**
     * A call of a child's method. Deleting an entity and merging a state count as calls.
     */
    CALL(inMailbox(Step.COMMIT)),

    /** A client's callback through {@code ChildContext.self}. */
    CALLBACK(inMailbox(Step.COMMIT)),

    /** One attempt to execute a stored message. */
    MESSAGE(inMailbox(Step.COMMIT, Step.TIMEOUT, Step.CONNECTION_BUDGET)),

    ALARM(inMailbox(Step.COMMIT, Step.CONNECTION_BUDGET)),

    /** A child's event listener. */
    LISTENER(inMailbox(Step.COMMIT, Step.CONNECTION_BUDGET)),

    /** A child's {@code @Scheduled} method. */
    SCHEDULED(inMailbox(Step.COMMIT, Step.CONNECTION_BUDGET)),

    /** The export of an idle entity's state. */
    PASSIVATION(inMailbox(Step.COMMIT, Step.CONNECTION_BUDGET)),

    /** A request to activate a child, to make it read its messages, or to repair it. */
    HUB_COMMAND(inMailbox()),

    /**
     * A child's main thread, with its {@code run} method. The steps last until the thread
     * ends, and their exit actions never run.
     */
    RUN(List.of(Step.TRANSACTION_OWNER, Step.IDENTITY, Step.CURRENT_CHILD, Step.CONNECTION_RESERVE,
            Step.CARRIER_PROGRESS)),

    /** The creation of a bean, or a callback of its start or end. Within {@link #RUN}. */
    LIFECYCLE(List.of(Step.HANG_DETECTION)),

    /**
     * A run of a {@code @HubScheduled} method, on a thread of its own that has the
     * identity and the transaction owner of {@link #RUN}. It is within a
     * {@code deferMove()} section that also covers the writes before and after the run.
     */
    HUB_SCHEDULED(List.of(Step.CONNECTION_RESERVE, Step.CARRIER_PROGRESS, Step.HANG_DETECTION)),

    /**
     * One invocation within {@link #HUB_SCHEDULED}, repeated if it gets no connection.
     */
    HUB_SCHEDULED_ATTEMPT(List.of(Step.CONNECTION_BUDGET)),

    /**
     * A call of {@code onRole}, or a promotion with its {@code importState}. Only the
     * first {@code onRole} is within {@link #RUN}.
     */
    ROLE_CHANGE(List.of(Step.TRANSACTION_OWNER, Step.CURRENT_CHILD, Step.HANG_DETECTION)),

    /** The wait for {@code readyToMove}. */
    MOVE_CHECK(List.of(Step.TRANSACTION_OWNER, Step.CURRENT_CHILD)),

    /**
     * The creation of a bean before its child moves to this member, or its destruction if
     * it is not used.
     */
    PREWARMING(List.of(Step.TRANSACTION_OWNER, Step.CURRENT_CHILD, Step.HANG_DETECTION)),

    /**
     * A poll of a {@code ChildSource}, which has no {@link CodeOwner}. The thread that
     * waits for the poll reports a hang, and abandons the poll after its timeout.
     */
    SOURCE(List.of());

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<Step> steps;

    Kind(List<Step> steps) {
        this.steps = steps.stream().sorted().toList();
    }

    /** Return the steps of all work in a mailbox, and the given ones. */
    private static List<Step> inMailbox(Step... more) {
        return Stream
            .concat(Stream.of(Step.RUNNING_WORK, Step.TRANSACTION_OWNER, Step.IDENTITY, Step.CONNECTION_RESERVE,
                    Step.CARRIER_PROGRESS, Step.READINESS, Step.HANG_DETECTION, Step.OBSERVATION, Step.CURRENT_CHILD),
                    Stream.of(more))
            .toList();
    }

    List<Step> steps() {
        return this.steps;
    }

}
