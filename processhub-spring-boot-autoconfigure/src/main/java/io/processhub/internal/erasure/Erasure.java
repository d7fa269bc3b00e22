package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubNotRunningException;
import io.processhub.ProcessHubException;
import io.processhub.internal.entity.EntityMaintenance;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.runtime.Suggestion;
import io.processhub.internal.store.ErasureStore;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * One erasure. Running work can store more selected data, so the passes are repeated
 * until one finds nothing. Used by one thread.
 */
public final class Erasure {

    /**
     * How long a message or an alarm can begin after it was read, and the time that is
     * left for storing the outcome of finished work.
     */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    /** Outlasts a takeover or a restart of the database. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    /** One pass over a large table can take longer than the timeout. */
    private static final int MIN_STALLED_PASSES = 5;

    private final ErasureSelector selector;

    private final ErasureHost host;

    private final HubStores stores;

    private final EntityEraser entities;

    private final @Nullable MessageEraser messages;

    /**
     * Create an erasure. No store is accessed yet.
     * @throws IllegalArgumentException if the type is unknown, or the ID is too long
     */
    public Erasure(ErasureSelector selector, ErasureHost host, EntityMaintenance maintenance) {
        String type = selector.type();
        if (type != null && !host.entityTypes().contains(type)) {
            throw new IllegalArgumentException("type: " + type + " (expected: an entity type that some member has)"
                    + Suggestion.didYouMean(type, List.copyOf(host.entityTypes())));
        }
        ErasureScope scope = new ErasureScope(selector);
        // Creating the key checks the length of the ID.
        var _ = scope.single();
        this.selector = selector;
        this.host = host;
        this.stores = maintenance.settings().store();
        TransactionalStore database = this.stores.database();
        ErasureStore store = (database != null) ? database.erasure() : null;
        this.entities = new EntityEraser(scope, store, host, maintenance);
        this.messages = (store != null) ? new MessageEraser(scope, store, host) : null;
    }

    /** Erase the selected data. This method blocks. */
    public ErasureResult run() {
        String obstacle = findObstacle();
        if (obstacle != null) {
            throw new ProcessHubException("Cannot erase " + this.selector + ", because " + obstacle + ".");
        }
        long fewest = Long.MAX_VALUE;
        long progressedAt = Time.nanos();
        int stalled = 0;
        for (Pass pass = runPass(); !pass.isClean(); pass = runPass()) {
            if (pass.found() > 0 && pass.found() < fewest) {
                fewest = pass.found();
                progressedAt = Time.nanos();
                stalled = 0;
            }
            else if (++stalled >= MIN_STALLED_PASSES && Time.since(progressedAt).compareTo(STALL_TIMEOUT) > 0) {
                throw incomplete(pass.failure());
            }
            settle();
        }
        return (this.messages != null)
                ? new ErasureResult(this.entities.entities(), this.messages.messages(), this.messages.pauses())
                : new ErasureResult(this.entities.entities(), 0, 0);
    }

    private @Nullable String findObstacle() {
        TransactionalStore database = this.stores.database();
        if (database != null && !database.checkInstalled()) {
            return TransactionalStore.NOT_INSTALLED;
        }
        if (this.selector.group() != null) {
            return (database == null) ? "this hub has no messages without processhub.durability.store=jdbc" : null;
        }
        String given = this.selector.type();
        for (String type : (given != null) ? Set.of(given) : this.host.entityTypes()) {
            if (this.selector.prefix() != null && this.stores.forType(type).catalog() == null) {
                return "the entities of type '" + type + "' are in a custom EntityStore, which cannot be listed."
                        + " Query that store, and erase them by their IDs";
            }
        }
        return this.stores.findEncodingProblem(this.selector.toString());
    }

    private Pass runPass() {
        Pass pass = new Pass();
        try {
            this.host.requireChanges();
            if (this.messages != null) {
                if (this.messages.awaitReceivers(pass)) {
                    settle();
                }
                // Messages come first, because they would activate the entities again.
                this.messages.eraseMessages(pass);
            }
            this.entities.erase(pass);
            // Pauses come last, because they may hold back selected messages.
            if (this.messages != null && pass.isClean()) {
                this.messages.erasePauses(pass);
            }
        }
        catch (HubNotRunningException ex) {
            throw ex;
        }
        catch (RuntimeException ex) {
            pass.failed(ex);
        }
        return pass;
    }

    private void settle() {
        try {
            Thread.sleep(SETTLE_TIME);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw incomplete(ex);
        }
    }

    private ProcessHubException incomplete(@Nullable Throwable cause) {
        String text = "The erasure of " + this.selector + " is incomplete, and has to be repeated: ";
        return (cause != null) ? new ProcessHubException(text + FailureText.withRoot(cause), cause)
                : new ProcessHubException(text + "new calls or messages keep arriving, or a transaction has locked"
                        + " some rows. Stop that traffic first.");
    }

}
