package io.processhub.internal.feature.erasure;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubNotRunningException;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.text.Suggestion;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One erasure. It first lets the {@link OutgoingMessages} arrive. Running work can store
 * more selected data, so the passes are repeated until one finds nothing. A final search
 * after the commit timeout finds the writes that no worker could report. Used by one
 * thread.
 */
public final class Erasure {

    private static final Logger log = EscapingLogger.of(Erasure.class);

    private static final Duration PAUSE = Duration.ofMillis(250);

    /** How long unfinished work delays the next pass, which may have to cancel it. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** Outlasts a takeover or a restart of the database. */
    public static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    /** One pass over a large table can take longer than the timeout. */
    private static final int MIN_STALLED_PASSES = 5;

    private static final int MAX_FINAL_SEARCHES = 10;

    private final ErasureSelector selector;

    private final ErasureHost host;

    private final HubStores stores;

    private final @Nullable ErasureStore store;

    private final InstantSource clock;

    private final EntityEraser entities;

    private final @Nullable MessageEraser messages;

    /** The time up to which the hashes of IDs are removed. */
    private long hashesUpTo;

    public Erasure(ErasureSelector selector, ErasureHost host, EntityMaintenance maintenance) {
        this(selector, host, maintenance, storeOf(maintenance.settings().store().database()));
    }

    Erasure(ErasureSelector selector, ErasureHost host, EntityMaintenance maintenance, @Nullable ErasureStore store) {
        ErasureScope scope = new ErasureScope(selector);
        this.selector = selector;
        this.host = host;
        this.stores = maintenance.settings().store();
        this.store = store;
        this.clock = maintenance.settings().entities().clock();
        this.entities = new EntityEraser(scope, store, host, maintenance);
        this.messages = (store != null) ? new MessageEraser(scope, store, host) : null;
    }

    private static @Nullable ErasureStore storeOf(@Nullable TransactionalStore database) {
        return (database != null) ? database.erasure() : null;
    }

    /**
     * Check a selector without accessing a store.
     * @throws IllegalArgumentException if the type is unknown, or the ID is too long
     */
    public static void validate(ErasureSelector selector, ErasureHost host) {
        String type = selector.type();
        if (type != null && !host.entityTypes().contains(type)) {
            throw new IllegalArgumentException("type: " + type + " (expected: an entity type that some member has)"
                    + Suggestion.didYouMean(type, List.copyOf(host.entityTypes())));
        }
        // Creating the key checks the length of the ID.
        var _ = new ErasureScope(selector).single();
    }

    /** Count the selected data without changing it. This method blocks. */
    public ErasureResult preview() {
        requireSupport();
        this.host.requireChanges();
        this.entities.countOnly();
        if (this.messages != null) {
            this.messages.countOnly();
        }
        return result();
    }

    /** Erase the selected data. This method blocks. */
    public ErasureResult run(ErasureRequests requests) {
        requireSupport();
        if (this.store != null && this.selector.group() == null) {
            new OutgoingMessages(this.selector, this.store, this.host, this.clock).awaitDelivery();
        }
        return erase(requests);
    }

    ErasureResult erase(ErasureRequests requests) {
        requests.whileHolding(this.selector, this::repeatPasses);
        // The work of a group is fenced by the rows of its messages.
        boolean complete = this.selector.group() != null;
        for (int searches = 0; !complete; searches++) {
            if (searches == MAX_FINAL_SEARCHES) {
                throw stalled(null);
            }
            this.entities.withoutState.clear();
            awaitOpenCommits();
            complete = requests.whileHolding(this.selector, this::runFinalSearch);
        }
        return result();
    }

    private ErasureResult result() {
        return (this.messages != null)
                ? new ErasureResult(this.entities.entities(), this.messages.messages(), this.messages.pauses())
                : new ErasureResult(this.entities.entities(), 0, 0);
    }

    /** No row fences the open transaction of a stateless entity on a lost worker. */
    private void awaitOpenCommits() {
        if (this.store != null) {
            Duration timeout = this.store.commitTimeout();
            // One half allows for differing clocks, and the other for reading those rows.
            this.hashesUpTo = this.clock.millis() + timeout.toMillis() / 2;
            long end = Time.after(timeout);
            log.debug("The final search for {} begins in {}.", this.selector, timeout);
            while (!Time.hasPassed(end)) {
                pause(this.selector);
            }
        }
    }

    /** Return whether nothing was left, or throw if no search can show that. */
    private boolean runFinalSearch(ErasureRequests.Exchange workers) {
        if (!repeatPasses(workers)) {
            return false;
        }
        try {
            ErasureStore tables = this.store;
            boolean fenced = tables == null || this.host.statements().run(() -> {
                ChildKey single = new ErasureScope(this.selector).single();
                // The final search has just recorded the removals of those without state.
                Set<ChildKey> removed = (single != null) ? Set.of(single) : this.entities.withoutState;
                tables.deleteHashes(removed, single == null, this.hashesUpTo);
                return tables.enforcesCommitTimeout();
            });
            if (workers.missesMember() && !(fenced && this.host.requiresLease())) {
                throw new ProcessHubException("A member is missing, and may still have or store selected data, because "
                        + (this.host.requiresLease() ? "this database does not end its transactions"
                                : "the hub has no quorum strategy")
                        + ". It counts as missing until it returns, another member takes its address, or a day has passed.");
            }
            if (this.messages != null) {
                this.messages.requireKnownOrigins();
            }
            return true;
        }
        catch (RuntimeException ex) {
            throw incomplete(this.selector, ex);
        }
    }

    /** Run passes until one is clean, and return whether none has found anything. */
    private boolean repeatPasses(ErasureRequests.Exchange workers) {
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
                throw stalled(pass.failure());
            }
            pause(this.selector);
        }
        return fewest == Long.MAX_VALUE;
    }

    private void requireSupport() {
        String obstacle = findObstacle();
        if (obstacle != null) {
            throw new ProcessHubException("Cannot erase " + this.selector + ", because " + obstacle + ".");
        }
    }

    private @Nullable String findObstacle() {
        TransactionalStore database = this.stores.database();
        if (database != null) {
            database.requireSchema();
        }
        if (this.selector.group() != null) {
            return (database == null) ? "this hub has no messages without a database (spring.datasource.url)" : null;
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
        if (this.host.hasRejoined()) {
            throw incomplete(this.selector, new ProcessHubException("This member was removed from the cluster."));
        }
        Pass pass = new Pass();
        try {
            awaitWork(workers, wait, pass);
            boolean anyActive = !this.entities.listActive().isEmpty();
            if (this.messages != null) {
                this.messages.eraseMessages(workers, pass);
            }
            if (anyActive) {
                this.entities.deleteByCalls(this.entities.listActive(), pass);
            }
            this.entities.eraseStored(pass);
            // The work of an instance may have ended after the search above.
            if (this.messages != null && pass.isClean() && (anyActive || !this.entities.withoutState.isEmpty())) {
                this.messages.eraseMessages(workers, pass);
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
        while (!unfinished.isEmpty() && !Time.hasPassed(end)) {
            pause(this.selector);
            unfinished = workers.findUnfinished();
        }
        if (!unfinished.isEmpty()) {
            pass.add(unfinished.size());
            pass.failed(new ProcessHubException("The work of child '" + unfinished.getFirst().child()
                    + "' has not ended. Check that it does not wait for this erasure."));
        }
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

    private ProcessHubException stalled(@Nullable Throwable failure) {
        return incomplete(this.selector,
                (failure != null) ? failure : new ProcessHubException("Either new calls or messages keep arriving"
                        + this.entities.example + ", or a transaction has locked some rows. Stop that traffic first."));
    }

    static ProcessHubException incomplete(ErasureSelector selector, Throwable cause) {
        String text = "The erasure of " + selector + " is incomplete, and has to be repeated: ";
        boolean own = cause.getClass() == ProcessHubException.class && cause.getCause() == null;
        return new ProcessHubException(text + (own ? cause.getMessage() : FailureText.withRoot(cause)), cause);
    }

}
