package io.processhub.internal.source;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.processhub.ChildEnding;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Hub;
import io.processhub.HubNotRunningException;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.StartResult;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts the children listed in {@code processhub.children}, once on every member. Waits
 * for a quorum on its own thread and retries until the outcome for each child is known.
 * Unlike a {@link SourceLoop}, it does not later restart children that are stopped.
 */
public final class ConfiguredChildrenStarter {

    private static final Logger log = EscapingLogger.of(ConfiguredChildrenStarter.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Duration QUORUM_POLL_INTERVAL = Duration.ofMillis(100);

    private final Hub hub;

    private final Starter starter;

    private final @Nullable RegistryStore store;

    private final Map<ChildKey, ChildSpec> open = new LinkedHashMap<>();

    private final List<ChildError> errors = new ArrayList<>();

    private final Thread thread;

    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private int started;

    private int known;

    private int stopped;

    /** Starts children without logging, so that failures are reported once at the end. */
    public interface Starter {

        /**
         * Start the children. The future completes when all outcomes are known or the
         * request times out.
         * @param unlessStopped whether to skip children that the registry records as
         * stopped
         */
        CompletableFuture<StartResult> start(List<ChildSpec> specs, boolean unlessStopped);

    }

    /**
     * Create an instance that has not begun.
     * @param store records which children were stopped before the cluster restarted, or
     * {@code null} if children are not durable
     */
    public ConfiguredChildrenStarter(Hub hub, Starter starter, List<ChildSpec> children,
            @Nullable RegistryStore store) {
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
        else {
            this.done.complete(null);
        }
    }

    CompletableFuture<Void> done() {
        return this.done;
    }

    /** Stop retrying. */
    public void end() {
        this.thread.interrupt();
    }

    private void run() {
        try {
            if (!this.hub.quorum().held()) {
                log.info("Waiting for a quorum to start {} children from processhub.children", this.open.size());
            }
            while (!this.open.isEmpty()) {
                awaitQuorum();
                // Query the store on every attempt: a child may have been stopped since.
                if ((this.store == null || skipStopped(this.store)) && !this.open.isEmpty()) {
                    attempt();
                }
                if (!this.open.isEmpty()) {
                    Thread.sleep(RETRY_DELAY);
                }
            }
            report();
        }
        catch (InterruptedException | HubNotRunningException ex) {
            log.info("The hub is stopping; {} children from processhub.children were not started", this.open.size());
        }
        catch (RuntimeException | Error ex) {
            log.error("Failed to start the children from processhub.children. "
                    + "Start them with ProcessHubTemplate, or restart the application.", ex);
        }
        finally {
            this.done.complete(null);
        }
    }

    /**
     * Wait for a quorum before sending the start request. If the request itself waited,
     * it would miss children that are stopped in the meantime, and would start them
     * again.
     */
    private void awaitQuorum() throws InterruptedException {
        while (this.hub.isAlive() && !this.hub.quorum().held()) {
            Thread.sleep(QUORUM_POLL_INTERVAL);
        }
    }

    /** Skip the children that were stopped. Returns {@code false} if the store fails. */
    private boolean skipStopped(RegistryStore store) {
        try {
            Set<ChildKey> stopped = store.stopped(this.open.keySet());
            this.stopped += stopped.size();
            this.open.keySet().removeAll(stopped);
            return true;
        }
        catch (NotStoredException ex) {
            log.warn("Cannot start {} children from processhub.children yet; will retry: {}", this.open.size(),
                    ex.getMessage());
            return false;
        }
    }

    private void attempt() {
        try {
            List<ChildSpec> again = (this.store != null) ? List.of() : stoppedOnRequest();
            // Skip the other children if the registry lists them as ended, which may have
            // happened since the store or the registry was queried.
            Map<ChildKey, ChildSpec> others = new LinkedHashMap<>(this.open);
            again.forEach((spec) -> others.remove(spec.key()));
            take(this.starter.start(List.copyOf(others.values()), true).join());
            if (!again.isEmpty()) {
                take(this.starter.start(again, false).join());
            }
        }
        catch (NoQuorumException ex) {
            log.debug("No quorum to start the children from processhub.children; will retry", ex);
        }
        catch (CompletionException ex) {
            throw (ex.getCause() instanceof ProcessHubException reason) ? reason : ex;
        }
    }

    /**
     * Return the children that are known to have been stopped, as opposed to having ended
     * by themselves. Without a store, such a stop lasts only until a member joins.
     */
    private List<ChildSpec> stoppedOnRequest() {
        List<CompletableFuture<Optional<ChildEnding>>> endings = this.open.keySet()
            .stream()
            .filter((key) -> this.hub.registry().find(key).isEmpty())
            .map((key) -> this.hub.ended(key).exceptionally((_) -> Optional.empty()))
            .toList();
        return endings.stream()
            .flatMap((ending) -> ending.join().stream())
            .filter((ending) -> ending.outcome() == ChildEnding.Outcome.STOPPED)
            .map((ending) -> Objects.requireNonNull(this.open.get(ending.key())))
            .toList();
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
        else if (error instanceof ChildError.Refused refused && refused.cause() == ChildError.Refused.Cause.STOPPED) {
            this.stopped++;
        }
        else {
            this.errors.add(error);
        }
    }

    private void report() {
        log.info("Children from processhub.children: {} started, {} already existed{}", this.started, this.known,
                (this.stopped > 0) ? ", " + this.stopped + " remain stopped" : "");
        this.errors
            .forEach(
                    (error) -> log.error(
                            "Failed to start a child from processhub.children: {}. "
                                    + "Start it with ProcessHubTemplate, or restart the application.",
                            error.message()));
    }

}
