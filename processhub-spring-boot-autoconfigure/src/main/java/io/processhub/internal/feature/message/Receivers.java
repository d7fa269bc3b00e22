package io.processhub.internal.feature.message;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.type.ChildClient;
import org.jspecify.annotations.Nullable;

/** How a member reaches the receivers of messages. */
public final class Receivers {

    private static final ChildClient.Signature DELIVER = HubCommand.DELIVER.signature(void.class);

    private final Locator locator;

    private final Host host;

    private final ChildClient.Caller calls;

    public Receivers(Locator locator, Host host, ChildClient.Caller calls) {
        this.locator = locator;
        this.host = host;
        this.calls = calls;
    }

    Locator locator() {
        return this.locator;
    }

    Host host() {
        return this.host;
    }

    public interface Locator {

        /** Return whether this member runs a child, or would activate it. */
        boolean isResponsibleFor(ChildKey key);

        /** Return the type of a child, or an empty text if it is unknown. */
        String typeOf(ChildKey key);

        /** Return whether no member has the type of an entity or of an existing child. */
        boolean hasUndefinedType(ChildKey key);

        /** Return a child's record in this member's view of the registry. */
        Optional<ChildRecord> findRecord(ChildKey key);

    }

    public interface Host {

        @Nullable ChildMailbox activeMailbox(ChildKey key);

        CompletionStage<?> activateForCaller(ChildKey key, boolean called);

    }

    boolean isLocal(ChildKey receiver) {
        return this.host.activeMailbox(receiver) != null || this.locator.isResponsibleFor(receiver);
    }

    /** Such a child can wait for days, so its inbox must not be read at each poll. */
    boolean isPausedOrParked(ChildKey receiver) {
        return this.host.activeMailbox(receiver) == null && !EntityKeys.isEntity(receiver) && this.locator
            .findRecord(receiver)
            .filter((row) -> row.isPaused() || row.active().map(Claim::state).orElse(null) == Claim.State.FAILED)
            .isPresent();
    }

    /**
     * Return the open mailbox of a local receiver, activating an entity if necessary.
     * Blocks.
     */
    @Nullable ChildMailbox open(ChildKey receiver) {
        ChildMailbox ending = this.host.activeMailbox(receiver);
        if (ending != null && ending.isClosed() && !ending.isBusy() && EntityKeys.isEntity(receiver)) {
            // Wait for the next instance. If the inbox were read again first, that
            // instance could be passivated during the read too.
            wake(receiver);
        }
        if (this.host.activeMailbox(receiver) == null && EntityKeys.isEntity(receiver)) {
            this.host.activateForCaller(receiver, true).handle((_, _) -> true).toCompletableFuture().join();
        }
        ChildMailbox mailbox = this.host.activeMailbox(receiver);
        return (mailbox != null && !mailbox.isClosed()) ? mailbox : null;
    }

    /**
     * Make a receiver read its messages, wherever it runs. Blocks.
     * @return the cause if it does not exist or cannot be activated; polling repeats a
     * notification that fails in any other way
     */
    @Nullable String wake(ChildKey receiver) {
        try {
            this.calls.call(receiver, DELIVER, new Object[0], ChildClient.TIMEOUT).join();
            return null;
        }
        catch (CompletionException | ProcessHubException ex) {
            return (ex.getCause() instanceof ChildCallException failure
                    && (failure.reason() == ChildCallException.Reason.UNKNOWN_CHILD
                            || failure.reason() == ChildCallException.Reason.CHILD_STOPPED && failure.wasNotExecuted()))
                                    ? failure.getMessage() : null;
        }
    }

}
