package io.processhub.internal.feature.source;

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
import io.processhub.HubNotRunningException;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.StartResult;
import io.processhub.internal.Hub;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts the children listed in {@code processhub.children}, once on every member. Their
 * {@link SourceLoop} makes attempts until the outcome for each child is known. Unlike a
 * poll, it does not later restart children that are stopped.
 */
public final class ConfiguredChildrenStarter {

    private static final Logger log = EscapingLogger.of(ConfiguredChildrenStarter.class);

    private final Hub hub;

    private final Starter starter;

    private final @Nullable RegistryStore store;

    private final Map<ChildKey, ChildSpec> open = new LinkedHashMap<>();

    private final List<ChildError> errors = new ArrayList<>();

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
        if (children.isEmpty()) {
            this.done.complete(null);
        }
        else if (!hub.quorum().held()) {
            log.info("Waiting for a quorum to start {} children from processhub.children", children.size());
        }
    }

    CompletableFuture<Void> done() {
        return this.done;
    }

    /**
     * Make an attempt, and return whether no further one is needed. It does not wait for
     * a quorum, because it would then start the children that are stopped meanwhile.
     */
    public boolean attempt() {
        if (this.done.isDone() || this.hub.isAlive() && !this.hub.quorum().held()) {
            return this.done.isDone();
        }
        try {
            // Query the store on every attempt: a child may have been stopped since.
            if ((this.store == null || skipStopped(this.store)) && !this.open.isEmpty()) {
                request();
            }
            if (!this.open.isEmpty()) {
                return false;
            }
            report();
        }
        catch (HubNotRunningException ex) {
            log.info("The hub is stopping; {} children from processhub.children were not started", this.open.size());
        }
        catch (RuntimeException | Error ex) {
            log.error("Failed to start the children from processhub.children. "
                    + "Start them with ProcessHubTemplate, or restart the application.", ex);
        }
        this.done.complete(null);
        return true;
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

    private void request() {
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
