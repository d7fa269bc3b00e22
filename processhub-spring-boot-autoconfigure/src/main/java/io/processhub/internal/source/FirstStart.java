package io.processhub.internal.source;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Hub;
import io.processhub.HubNotRunningException;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.StartResult;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Start of the children that the application's configuration names: as soon as there is a
 * quorum, if one is needed, and again until it is known what became of each. On a thread
 * of its own.
 */
public final class FirstStart {

    private static final Logger log = EscapingLogger.of(FirstStart.class);

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

    private final Hub hub;

    private final Starter starter;

    private final @Nullable RegistryStore store;

    private final Map<ChildKey, ChildSpec> open = new LinkedHashMap<>();

    private final List<ChildError> errors = new ArrayList<>();

    private final Thread thread;

    private int started;

    private int known;

    private int stopped;

    /** Starts children, and logs nothing: what fails is reported once, at the end. */
    public interface Starter {

        /**
         * Answers when it is known what became of each, or the time of a start is over.
         * @param unlessStopped whether those that the registry knows as stopped stay so
         */
        CompletableFuture<StartResult> start(List<ChildSpec> specs, boolean unlessStopped);

    }

    /**
     * Start that has not begun.
     * @param store where it stands which of the children were stopped in an earlier life;
     * null if nothing outlives all members
     */
    public FirstStart(Hub hub, Starter starter, List<ChildSpec> children, @Nullable RegistryStore store) {
        this.hub = hub;
        this.store = store;
        this.starter = starter;
        children.forEach((spec) -> this.open.put(spec.key(), spec));
        this.thread = Threads.virtual("processhub-children").newThread(this::run);
    }

    public void begin() {
        if (!this.open.isEmpty()) {
            this.thread.start();
        }
    }

    /** Asks for no more starts. */
    public void end() {
        this.thread.interrupt();
    }

    private void run() {
        try {
            if (!this.hub.quorum().held()) {
                log.info("processhub.children: {} wait for a quorum", this.open.size());
            }
            while (!this.open.isEmpty()) {
                awaitQuorum();
                // each time: somebody may have stopped one since
                if ((this.store == null || isFreed(this.store)) && !this.open.isEmpty()) {
                    attempt();
                }
                if (!this.open.isEmpty()) {
                    Thread.sleep(BETWEEN_ATTEMPTS);
                }
            }
            report();
        }
        catch (InterruptedException | HubNotRunningException ex) {
            log.info("processhub.children: {} not started, the hub stops", this.open.size());
        }
        catch (RuntimeException | Error ex) {
            log.error("the children of processhub.children were not started;"
                    + " start them by ProcessHubTemplate, or restart the application", ex);
        }
    }

    /** A start would wait, too, but not heed what is stopped meanwhile. */
    private void awaitQuorum() throws InterruptedException {
        while (this.hub.isAlive() && !this.hub.quorum().held()) {
            Thread.sleep(BETWEEN_LOOKS);
        }
    }

    /** Frees those that somebody has stopped; answers false if that is not known yet. */
    private boolean isFreed(RegistryStore store) {
        try {
            Set<ChildKey> stopped = store.stopped(this.open.keySet());
            this.stopped += stopped.size();
            this.open.keySet().removeAll(stopped);
            return true;
        }
        catch (NotStoredException ex) {
            log.warn("processhub.children: {} wait, {}", this.open.size(), ex.getMessage());
            return false;
        }
    }

    private void attempt() {
        try {
            // the registry knows of stops that have come since the store was asked
            take(this.starter.start(List.copyOf(this.open.values()), this.store != null).join());
        }
        catch (NoQuorumException ex) {
            log.debug("processhub.children: refused", ex);
        }
        catch (CompletionException ex) {
            throw (ex.getCause() instanceof ProcessHubException reason) ? reason : ex;
        }
    }

    private void take(StartResult result) {
        this.started += result.started().size();
        this.open.keySet().removeAll(result.started().keySet());
        result.errors().stream().filter((error) -> !SourceLoop.isTransient(error)).forEach(this::take);
    }

    private void take(ChildError error) {
        this.open.remove(error.key());
        if (error instanceof ChildError.AlreadyExists) {
            this.known++;
        }
        else if (error.equals(new ChildError.Refused(error.key(), Message.StartAnswer.STOPPED))) {
            this.stopped++;
        }
        else {
            this.errors.add(error);
        }
    }

    private void report() {
        log.info("processhub.children: {} started, {} exist already{}", this.started, this.known,
                (this.stopped > 0) ? ", " + this.stopped + " stay stopped" : "");
        this.errors.forEach((error) -> log.error(
                "processhub.children: {}; start it by ProcessHubTemplate, or restart the application",
                error.message()));
    }

}
