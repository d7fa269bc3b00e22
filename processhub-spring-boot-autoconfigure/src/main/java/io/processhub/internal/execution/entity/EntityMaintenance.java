package io.processhub.internal.execution.entity;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.query.StateReader;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.state.StateLoader;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the state of an entity, or deletes one whose retention has passed. This is
 * done by a call to the entity, so that no instance can overwrite the result or keep the
 * old state. It needs no bean, and therefore also works if the activation fails.
 */
public final class EntityMaintenance {

    private static final ChildClient.Signature SIGNATURE = HubCommand.MAINTAIN.signature(Result.class,
            Replacement.class);

    private final StateSettings settings;

    private final ChildTypes types;

    public EntityMaintenance(StateSettings settings, ChildTypes types) {
        this.settings = settings;
        this.types = types;
    }

    public StateSettings settings() {
        return this.settings;
    }

    public ChildTypes types() {
        return this.types;
    }

    /**
     * An operator's new state.
     *
     * @param revision the {@link #revisionOf revision} of the state that the operator has
     * seen
     */
    public record Replacement(String revision, String json) {
    }

    /** How a request has ended. */
    public enum Outcome {

        DONE, CHANGED, INVALID

    }

    /** An outcome, and why the replacement is invalid. */
    public record Result(Outcome outcome, String problem) {
    }

    /** Return a text that changes whenever a state does. */
    public static String revisionOf(byte @Nullable [] state) {
        return TextDigest.hex("state", (state != null) ? new String(state, StandardCharsets.ISO_8859_1) : "");
    }

    /** Request a replacement or, if it is null, the expiry of an entity. */
    public static CompletableFuture<Result> request(ChildClient.Caller calls, ChildKey key,
            @Nullable Replacement replacement) {
        return calls.call(key, SIGNATURE, new @Nullable Object[] { replacement }, ChildClient.TIMEOUT)
            .thenApply((result) -> (Result) Objects.requireNonNull(result));
    }

    /**
     * Execute a request on the entity's member.
     * @param end ends the instance, whose bean has become outdated, given whether the
     * entity was deleted
     */
    public void execute(IncomingCall call, StateBinding child, StateLoader loader, Consumer<Boolean> end) {
        try {
            ChildState state = loader.load(true);
            Result result = CurrentWork.within(child, (unit) -> {
                unit.lock();
                child.writeUnsaved();
                return (call.args().values(SIGNATURE.parameters())[0] instanceof Replacement replacement)
                        ? replace(state, replacement) : expire(state);
            });
            state.confirm();
            if (result.outcome() == Outcome.DONE) {
                end.accept(call.args().values(SIGNATURE.parameters())[0] == null);
            }
            call.reply(CallResult.written(result, Result.class, call.args().json()));
        }
        catch (InterruptedException | RuntimeException | Error ex) {
            call.fail(ChildCallException.Reason.CHILD_STOPPED,
                    "the change was not confirmed: " + FailureText.withRoot(ex));
        }
    }

    private Result replace(ChildState state, Replacement replacement) {
        byte[] valid;
        try {
            valid = new StateReader(this.settings, this.types).validate(state.key(),
                    replacement.json().getBytes(StandardCharsets.UTF_8));
        }
        catch (IllegalArgumentException ex) {
            return new Result(Outcome.INVALID, String.valueOf(ex.getMessage()));
        }
        if (!state.read((journal) -> revisionOf(journal.state())).equals(replacement.revision())) {
            return new Result(Outcome.CHANGED, "");
        }
        state.stage((journal) -> {
            journal.save(valid);
            state.setAccess(ChildState.Access.CLOSED);
        });
        return new Result(Outcome.DONE, "");
    }

    private Result expire(ChildState state) {
        EntityCatalog.Listed stored = new StateReader(this.settings, this.types).find(state.key());
        if (stored == null || !mayExpire(stored)) {
            return new Result(Outcome.CHANGED, "");
        }
        if (stored.writtenAt() == 0) {
            // The retention of an entity from before that setting begins now.
            state.stage(StateJournal::requireWrite);
            return new Result(Outcome.CHANGED, "");
        }
        state.stage(StateJournal::delete);
        return new Result(Outcome.DONE, "");
    }

    /** Return whether an entity has no recent write, no alarm and no pending message. */
    boolean mayExpire(EntityCatalog.Listed entity) {
        Duration retention = this.types.retention(EntityKeys.type(entity.key()));
        TransactionalStore database = this.settings.store().database();
        return retention != null && entity.alarm() == null
                && entity.writtenAt() < this.settings.entities().clock().millis() - retention.toMillis()
                && (database == null || database.messages().countDue(entity.key(), Long.MAX_VALUE, 1) == 0);
    }

    /** The position of a retention's pass must last as long as the entities do. */
    SharedTexts retentionPositions(String type, SharedTexts inMemory) {
        return (this.settings.store().mapOf(type) instanceof DurableStateStore durable
                && durable.rows().entities() instanceof ConditionalEntityStore table) ? new StoredTexts(table)
                        : inMemory;
    }

    /**
     * Remove the shared position of a type's retention if it is the child ID of an erased
     * entity, and return whether it was. This method blocks.
     */
    public boolean eraseRetentionPosition(String type, SharedTexts inMemory, Predicate<String> erased) {
        SharedTexts positions = (this.settings.store().database() != null) ? retentionPositions(type, inMemory)
                : inMemory;
        String position = positions.get(RetentionSweep.POSITION + type);
        if (position == null || !erased.test(position)) {
            return false;
        }
        positions.replace(RetentionSweep.POSITION + type, position, "");
        return true;
    }

}
