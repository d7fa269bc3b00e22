package io.processhub.internal.execution.chain;

import java.util.function.Consumer;

import io.processhub.internal.CurrentChild;
import io.processhub.internal.execution.monitor.VirtualThreadSchedulerTuner;
import io.processhub.internal.support.context.ThreadContext;

/**
 * The protections of application code, in the order in which an {@link Execution} enters
 * them. It leaves them in the reverse order. {@link Kind} selects them.
 */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state.
public enum Step {

    /**
     * Makes a move wait for the code. The mailbox begins and ends the work around the
     * whole thread, because a move can hold the work back.
     */
    RUNNING_WORK(Execution::trackWork),

    /** Lets the database release the thread's locks if its member stops responding. */
    TRANSACTION_OWNER((execution) -> ThreadContext.current().withOwner(execution.owner().transactions()).bind()),

    /**
     * Attributes the thread's calls and messages to the child, for example to detect
     * deadlocks.
     */
    IDENTITY((execution) -> ThreadContext.current().withIdentity(execution.owner().identity()).bind()),

    /** Lets the thread use the reserve of a pool whose connections the callers hold. */
    CONNECTION_RESERVE(Step::attachToPools),

    /** Records that virtual threads still get a carrier thread. */
    CARRIER_PROGRESS((_) -> VirtualThreadSchedulerTuner.recordProgress()),

    /**
     * Waits until the child is ready. Skips the code if the child is no longer active, or
     * the caller has timed out.
     */
    READINESS(Execution::awaitReadiness),

    /**
     * Reports code that does not return. In a mailbox, it also applies
     * {@code processhub.calls.on-blocked}.
     */
    HANG_DETECTION((execution) -> execution.onExit(execution.watch()::close)),

    /**
     * Restores the sender's MDC and other propagated values, and records meters and a
     * span.
     */
    OBSERVATION(Execution::observe),

    /** Sets {@code ChildContext.current()}, and adds the child to the sender's MDC. */
    CURRENT_CHILD((execution) -> CurrentChild.set(execution.owner().key(), execution.owner().context())),

    /**
     * Begins the unit of work, unless an idempotency key or a withdrawn message makes the
     * code unnecessary. After the later steps have been left,
     * {@code MailboxExecution.run} commits the unit or drops its changes, and replies.
     * <p>
     * A {@code @Transactional} method commits earlier, because Spring's advice is part of
     * the bean's proxy and therefore runs inside the last step. The hub joins that
     * transaction: {@code TransactionManagerObserver} enlists the unit when it begins,
     * and {@code TransactionParticipant} writes the unit's changes on its connection
     * directly before it commits. This step then commits only what remains. If the method
     * returns an incomplete future, this step commits the changes so far, and the rest
     * follows when the future completes. {@code CallTransaction} is the rule for all
     * three cases.
     */
    COMMIT(Execution::beginUnit),

    /**
     * Interrupts code that exceeds its configured timeout, or whose message is canceled
     * with an interrupt. The commit step is exempt, and {@code InterruptGuard} protects
     * the end of a Spring transaction.
     */
    TIMEOUT((execution) -> execution.onExit(execution.interruptAfter(execution.timeout())::close)),

    /**
     * Limits code that no caller waits for to a share of the application's connections.
     */
    CONNECTION_BUDGET((execution) -> {
        execution.onExit(execution.openBackground()::close);
        // Without a reserve, only background work is attached to the pools.
        attachToPools(execution);
    });

    private final Consumer<Execution> action;

    Step(Consumer<Execution> action) {
        this.action = action;
    }

    void enter(Execution execution) {
        this.action.accept(execution);
    }

    private static void attachToPools(Execution execution) {
        execution.owner().monitor().settings().threadInitializer().run();
    }

}
