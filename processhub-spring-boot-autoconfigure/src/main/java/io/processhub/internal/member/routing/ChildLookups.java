package io.processhub.internal.member.routing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubException;
import io.processhub.internal.Hub;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;

/**
 * The application's lookups. They never report that a child does not exist merely because
 * this member has not learned of it. Thread-safe.
 */
public final class ChildLookups implements Hub.Registry {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String hubId;

    private final MemberContext member;

    private final Hub.Registry known;

    public ChildLookups(String hubId, MemberContext member, Hub.Registry known) {
        this.hubId = hubId;
        this.member = member;
        this.known = known;
    }

    /** Wait for a registry that is being loaded, and throw if there is none. */
    private Hub.Registry loaded() {
        HubView view = this.member.view();
        Threads
            .runUntilInterrupted(() -> Polling.await(() -> view.isLoaded() || !this.member.gate().isOpen(), TIMEOUT));
        if (view.isLoaded()) {
            return this.known;
        }
        if (!this.member.gate().isOpen()) {
            throw this.member.gate().closed();
        }
        throw view.quorum().held()
                ? new ProcessHubException("Hub '" + this.hubId + "' has not loaded its children yet. Retry later.")
                : new NoQuorumException(this.hubId, view.quorum());
    }

    @Override
    public Optional<ChildRecord> find(ChildKey key) {
        Hub.Registry registry = loaded();
        if (this.member.gate().isListening()) {
            HubView view = this.member.view();
            // A drained member's view no longer receives updates.
            boolean uncertain = view.hasEnded() || view.isPartlyLoaded() && view.records().get(key) == null;
            return (uncertain && !EntityKeys.isEntity(key)) ? read(key) : registry.find(key);
        }
        if (this.member.view().records().get(key) != null) {
            return registry.find(key);
        }
        throw this.member.gate().closed();
    }

    /**
     * Return a child's record for a watch, for which an outdated miss would look like a
     * deletion. May block.
     * @throws ProcessHubException if it is not known now whether the child exists
     */
    public Optional<ChildRecord> confirm(ChildKey key) {
        HubView view = this.member.view();
        boolean updated = this.member.gate().isListening() && !view.hasEnded();
        return (updated && view.records().get(key) != null) ? view.records().find(key) : read(key);
    }

    private Optional<ChildRecord> read(ChildKey key) {
        try {
            return Optional.ofNullable(this.member.locator().read(key).toCompletableFuture().join())
                .filter((row) -> !row.isRemoved());
        }
        catch (CompletionException ex) {
            throw new ProcessHubException(
                    "Failed to read the registry record of child '" + key + "': " + FailureText.withRoot(ex));
        }
    }

    @Override
    public List<ChildRecord> list(@Nullable MemberId holder, String after, int limit) {
        return loaded().list(holder, after, limit);
    }

    @Override
    public List<ChildRecord> withTag(String tag) {
        return loaded().withTag(tag);
    }

    @Override
    public List<ChildRecord> withMetadata(String name, String value) {
        return loaded().withMetadata(name, value);
    }

    @Override
    public void forEach(Consumer<ChildRecord> consumer) {
        loaded().forEach(consumer);
    }

    @Override
    public int size() {
        return loaded().size();
    }

}
