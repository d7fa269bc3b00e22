package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubNotRunningException;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.entity.EntityMaintenance;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.protocol.ErasureMessage;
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

    private static final Duration PAUSE = Duration.ofMillis(250);

    /** How long unfinished work delays the next pass, which may have to cancel it. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** Outlasts a takeover or a restart of the database. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    /** One pass over a large table can take longer than the timeout. */
    private static final int MIN_STALLED_PASSES = 5;

    private final ErasureSelector selector;

    private final ErasureHost host;

    private final HubStores stores;

    private final EntityEraser entities;

    private final @Nullable MessageEraser messages;

    public Erasure(ErasureSelector selector, ErasureHost host, EntityMaintenance maintenance) {
        this(selector, host, maintenance, storeOf(maintenance.settings().store().database()));
    }

    Erasure(ErasureSelector selector, ErasureHost host, EntityMaintenance maintenance, @Nullable ErasureStore store) {
        ErasureScope scope = new ErasureScope(selector);
        this.selector = selector;
        this.host = host;
        this.stores = maintenance.settings().store();
        this.entities = new EntityEraser(scope, store, host, maintenance);
        this.messages = (store != null) ? new MessageEraser(scope, store, host) : null;
    }

    private static @Nullable ErasureStore storeOf(@Nullable TransactionalStore database) {
        return (database != null) ? database.erasure() : null;
    }

    /**
     * Check a selector without accessing a store.
     * @throws IllegalArgumentException if the type is unknown, or the ID is too long
     * @throws ProcessHubException if a worker could not take part
     */
    public static void validate(ErasureSelector selector, ErasureHost host) {
        String type = selector.type();
        if (type != null && !host.entityTypes().contains(type)) {
            throw new IllegalArgumentException("type: " + type + " (expected: an entity type that some member has)"
                    + Suggestion.didYouMean(type, List.copyOf(host.entityTypes())));
        }
        // Creating the key checks the length of the ID.
        var _ = new ErasureScope(selector).single();
        for (Member worker : host.workers()) {
            if (!host.supportsErasure(worker)) {
                throw new ProcessHubException("Cannot erase " + selector + ", because member " + worker.id()
                        + " runs an earlier version of ProcessHub, whose work could store the data again. Upgrade it first.");
            }
        }
    }

    /** Erase the selected data. This method blocks. */
    public ErasureResult run(ErasureRequests requests) {
        String obstacle = findObstacle();
        if (obstacle != null) {
            throw new ProcessHubException("Cannot erase " + this.selector + ", because " + obstacle + ".");
        }
        try (ErasureRequests.Exchange workers = requests.open(this.selector)) {
            repeatPasses(workers);
        }
        return (this.messages != null)
                ? new ErasureResult(this.entities.entities(), this.messages.messages(), this.messages.pauses())
                : new ErasureResult(this.entities.entities(), 0, 0);
    }

    private void repeatPasses(ErasureRequests.Exchange workers) {
        long fewest = Long.MAX_VALUE;
        long progressedAt = Time.nanos();
        int stalled = 0;
        for (Pass pass = runPass(workers, Duration.ZERO); !pass.isClean(); pass = runPass(workers, MAX_WAIT)) {
            if (pass.found() > 0 && pass.found() < fewest) {
                fewest = pass.found();
                progressedAt = Time.nanos();
                stalled = 0;
            }
            else if (++stalled >= MIN_STALLED_PASSES && Time.since(progressedAt).compareTo(STALL_TIMEOUT) > 0) {
                throw incomplete(this.selector, pass.failure());
            }
            pause(this.selector);
        }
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

    /**
     * Look for running work before looking for its results. If neither exists, only a new
     * call or message can store selected data.
     */
    Pass runPass(ErasureRequests.Exchange workers, Duration wait) {
        Pass pass = new Pass();
        try {
            boolean searched = this.entities.hasSearched();
            awaitWork(workers, wait, pass);
            List<String> prefixes = this.entities.prefixes();
            boolean anyActive = !this.entities.listActive().isEmpty();
            if (expectsLateCommits(workers)) {
                pass.failed(new ProcessHubException("A worker has just been lost, and may still commit messages"));
            }
            if (this.messages != null) {
                this.messages.eraseMessages(workers, prefixes, pass);
            }
            if (anyActive) {
                pass.add(1);
                this.entities.deleteByCalls(this.entities.listActive(), pass);
            }
            this.entities.eraseStored(pass);
            if (this.messages != null && pass.isClean()
                    && (!searched || !prefixes.containsAll(this.entities.prefixes()))) {
                // The snapshot omits entities without a row, and those of a new type. One
                // may have sent a message since, and then deleted itself.
                pass.add(1);
            }
            // Pauses come last, so that a crash releases no selected message.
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

    private void awaitWork(ErasureRequests.Exchange workers, Duration wait, Pass pass) {
        long end = Time.after(wait);
        List<ErasureMessage.UnfinishedWork> unfinished = workers.findUnfinished();
        while ((!unfinished.isEmpty() || expectsLateCommits(workers)) && !Time.hasPassed(end)) {
            pause(this.selector);
            unfinished = workers.findUnfinished();
        }
        if (!unfinished.isEmpty()) {
            pass.add(unfinished.size());
            pass.failed(
                    new ProcessHubException("The work of child '" + unfinished.getFirst().child() + "' has not ended"));
        }
    }

    /** No row fences the open transaction of a stateless entity on a frozen worker. */
    private boolean expectsLateCommits(ErasureRequests.Exchange workers) {
        return this.messages != null && this.selector.group() == null
                && workers.hasLostWorkerWithin(this.messages.commitTimeout());
    }

    static void pause(ErasureSelector selector) {
        try {
            Thread.sleep(PAUSE);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw incomplete(selector, ex);
        }
    }

    static ProcessHubException incomplete(ErasureSelector selector, @Nullable Throwable cause) {
        String text = "The erasure of " + selector + " is incomplete, and has to be repeated: ";
        return (cause != null) ? new ProcessHubException(text + FailureText.withRoot(cause), cause)
                : new ProcessHubException(text + "new calls or messages keep arriving, or a transaction has locked"
                        + " some rows. Stop that traffic first.");
    }

}
