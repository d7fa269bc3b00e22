package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.processhub.ChildError;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the problems of one source, and publishes its status to all members. It is
 * confined to the thread of the source's loop.
 */
final class SourceReport {

    private static final Logger log = EscapingLogger.of(SourceLoop.class);

    private static final int MAX_REJECTIONS = 3;

    private static final int MAX_PROBLEM_LENGTH = 4000;

    private final String name;

    private final Consumer<ProcessHubEvent> events;

    private final Consumer<CoordinatorInput> coordinator;

    /** Derives a status from the registry, for a member whose first poll fails. */
    private final Supplier<SourceStatus> registered;

    private @Nullable SourceStatus published;

    private @Nullable String problem;

    /** The problem that was logged last, to avoid repeating it on every poll. */
    private String logged = "";

    private Set<String> loggedErrors = Set.of();

    SourceReport(String name, Consumer<ProcessHubEvent> events, Consumer<CoordinatorInput> coordinator,
            Supplier<SourceStatus> registered) {
        this.registered = registered;
        this.name = name;
        this.events = events;
        this.coordinator = coordinator;
    }

    /** Withdraw the status, because another member polls the source. */
    void clear() {
        resolved();
        publish(null);
    }

    void resolved() {
        this.problem = null;
        this.logged = "";
    }

    /** Report a poll that has not returned yet. */
    void blocked(String description) {
        publishProblem(description, 0);
    }

    /** Report a poll whose result could not be read or processed. */
    void failed(String description) {
        publishProblem(description, 1);
    }

    void pollFailed(int children, Exception failure) {
        failed("The poll failed: " + FailureText.withRoot(failure));
        if (isNew(failure.getClass().getName(), children, children, "the poll failed: " + failure)) {
            log.warn("Failed to poll source {}. Its {} children keep running, and the hub will poll again.", this.name,
                    children, failure);
        }
    }

    /** Note that omitted children still run. {@link #applied} publishes it. */
    void unconfirmed(int children, int missing, String reason) {
        this.problem = missing + " children are not stopped yet: " + reason;
        logOmitted(children, missing, reason);
    }

    /** Log that many children are kept, which the status shows by their number. */
    void kept(int children, int missing, String reason) {
        this.problem = null;
        logOmitted(children, missing, reason);
    }

    private void logOmitted(int children, int missing, String reason) {
        if (isNew(reason.replaceAll("\\d+", ""), children, missing, reason)) {
            log.warn("Source {} omitted {} of its children, which are not stopped yet: {}", this.name, missing, reason);
        }
    }

    /** Publish an event if a problem differs from the last one, and return whether so. */
    private boolean isNew(String kind, int children, int missing, String reason) {
        boolean changed = !this.logged.equals(missing + ": " + kind);
        this.logged = missing + ": " + kind;
        if (changed) {
            this.events.accept(new ProcessHubEvent.SourceDoubted(this.name, children, missing, reason));
        }
        return changed;
    }

    /** Report a result that has been applied, except for the given errors. */
    void applied(int returned, int missing, int kept, Duration keptFor, List<ChildError> errors) {
        List<ChildError> failures = errors.stream()
            .filter((error) -> !(error instanceof ChildError.AlreadyExists))
            .toList();
        List<String> messages = failures.stream().map(ChildError::message).toList();
        List<String> updates = messages.stream()
            .filter((message) -> !this.loggedErrors.contains(message))
            .limit(MAX_REJECTIONS)
            .toList();
        this.loggedErrors = new HashSet<>(messages);
        if (!updates.isEmpty()) {
            log.warn("Source {}: Failed to start, update or stop {} children: {}", this.name, messages.size(),
                    String.join("; ", updates));
        }
        List<ChildError> rejected = failures.stream().filter((error) -> !SourceLoop.isTransient(error)).toList();
        publish(new SourceStatus(this.problem, 0, returned, missing, kept, keptFor, rejected.size(),
                rejected.stream()
                    .limit(MAX_REJECTIONS)
                    .map((error) -> Claim.Problem.of(error.message()).error())
                    .toList()));
    }

    private void publishProblem(String description, int failures) {
        SourceStatus last = Objects.requireNonNullElseGet(this.published, this.registered);
        publish(new SourceStatus(description.substring(0, Math.min(description.length(), MAX_PROBLEM_LENGTH)),
                last.failedPolls() + failures, last.returned(), last.missing(), last.kept(), last.keptFor(), 0,
                List.of()));
    }

    private void publish(@Nullable SourceStatus status) {
        if (!Objects.equals(status, this.published)) {
            this.published = status;
            this.coordinator.accept(new CoordinatorInput.SourceChanged(this.name, status));
        }
    }

}
