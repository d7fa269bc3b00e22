package io.processhub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.Hub;
import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * The main entry point for applications. Inject the auto-configured bean to start, stop,
 * find and call children. The template is thread-safe, and {@link ProcessHubOperations}
 * describes its operations.
 */
public class ProcessHubTemplate implements ProcessHubOperations {

    private final Hub hub;

    ProcessHubTemplate(Hub hub) {
        this.hub = hub;
    }

    /**
     * Create a template for the same hub as another one.
     * @param template the template whose hub to use
     */
    protected ProcessHubTemplate(ProcessHubTemplate template) {
        this(template.hub);
    }

    @Override
    public CompletableFuture<StartResult> startAll(Collection<ChildSpec> specs, StartOptions options) {
        List<ChildError> duplicates = new ArrayList<>();
        List<ChildSpec> merged = specs.stream().map((spec) -> merged(spec, options)).toList();
        return this.hub.start(distinct(merged, duplicates), duplicates, options);
    }

    @Override
    public CompletableFuture<UpdateResult> updateAll(Collection<ChildSpec> specs) {
        List<ChildError> duplicates = new ArrayList<>();
        return this.hub.update(distinct(specs, duplicates), duplicates);
    }

    /** Return the first spec of each child, and add an error for each further one. */
    private static List<ChildSpec> distinct(Collection<ChildSpec> specs, List<ChildError> duplicates) {
        Values.check(!specs.isEmpty(), "specs", "empty", "at least one");
        Map<ChildKey, ChildSpec> unique = new LinkedHashMap<>();
        for (ChildSpec spec : specs) {
            if (unique.putIfAbsent(spec.key(), spec) != null) {
                duplicates.add(new ChildError.Duplicate(spec.key()));
            }
        }
        return List.copyOf(unique.values());
    }

    private static ChildSpec merged(ChildSpec spec, StartOptions options) {
        ChildSpec merged = spec;
        for (String tag : options.tags()) {
            merged = merged.tag(tag);
        }
        for (Map.Entry<String, String> entry : options.metadata().entrySet()) {
            if (!spec.metadata().containsKey(entry.getKey())) {
                merged = merged.metadata(entry.getKey(), entry.getValue());
            }
        }
        List<String> members = options.mapping().get(spec.key().value());
        return (members != null) ? merged.boundTo(members) : merged;
    }

    @Override
    public CompletableFuture<StopResult> stopAll(Collection<String> ids) {
        return this.hub.stop(distinctKeys(ids));
    }

    @Override
    public CompletableFuture<UpdateResult> pauseAll(Collection<String> ids) {
        return this.hub.setPaused(distinctKeys(ids), true);
    }

    @Override
    public CompletableFuture<UpdateResult> pauseByTag(String tag) {
        return this.hub.setPaused(keysWithTag(tag), true);
    }

    @Override
    public CompletableFuture<UpdateResult> pauseByType(String type) {
        return this.hub.setPaused(keysOfType(type), true);
    }

    @Override
    public CompletableFuture<UpdateResult> resumeAll(Collection<String> ids) {
        return this.hub.setPaused(distinctKeys(ids), false);
    }

    @Override
    public CompletableFuture<UpdateResult> resumeByTag(String tag) {
        return this.hub.setPaused(keysWithTag(tag), false);
    }

    @Override
    public CompletableFuture<UpdateResult> resumeByType(String type) {
        return this.hub.setPaused(keysOfType(type), false);
    }

    @Override
    public CompletableFuture<Optional<ChildEnding>> ended(String id) {
        return this.hub.ended(ChildKey.of(id));
    }

    private List<ChildKey> keysWithTag(String tag) {
        return withTag(tag).stream().map(ChildRecord::key).toList();
    }

    private List<ChildKey> keysOfType(String type) {
        return children().stream().filter((row) -> row.spec().type().equals(type)).map(ChildRecord::key).toList();
    }

    private static List<ChildKey> distinctKeys(Collection<String> ids) {
        Values.check(!ids.isEmpty(), "ids", "empty", "at least one");
        return ids.stream().map(ChildKey::of).distinct().toList();
    }

    @Override
    public CompletableFuture<Void> move(String id, MemberId member) {
        return this.hub.move(ChildKey.of(id), member);
    }

    @Override
    public CompletableFuture<Void> drain() {
        return this.hub.drain();
    }

    @Override
    public void cordon() {
        this.hub.cordon(true);
    }

    @Override
    public void uncordon() {
        this.hub.cordon(false);
    }

    @Override
    public void changeWeight(double weight) {
        this.hub.changeWeight(weight);
    }

    @Override
    public void pauseMoves() {
        this.hub.pauseMoves(true);
    }

    @Override
    public void resumeMoves() {
        this.hub.pauseMoves(false);
    }

    @Override
    public void rebalance() {
        this.hub.rebalance();
    }

    @Override
    public void refresh() {
        this.hub.refresh();
    }

    @Override
    public CompletableFuture<Void> refreshAsync() {
        return this.hub.refreshAsync();
    }

    @Override
    public CompletableFuture<Void> stopHub() {
        return this.hub.stopHub();
    }

    @Override
    public CompletableFuture<Void> startHub() {
        return this.hub.startHub();
    }

    @Override
    public void restart(String id) {
        this.hub.restart(ChildKey.of(id));
    }

    @Override
    public Plan plan(Change change) {
        return this.hub.ownership().plan(change, this.hub.members(), children());
    }

    @Override
    public Optional<ChildRecord> find(String id) {
        return this.hub.lookups().find(ChildKey.of(id));
    }

    @Override
    public List<ChildRecord> children(Scope scope, String after, int limit) {
        Objects.requireNonNull(after, "'after' must not be null; pass an empty string for the first page");
        return this.hub.lookups().list(scope == Scope.LOCAL ? this.hub.localMember().id() : null, after, limit);
    }

    @Override
    public List<ChildRecord> withTag(String tag) {
        return this.hub.lookups().withTag(tag);
    }

    @Override
    public List<ChildRecord> withMetadata(String name, String value) {
        return this.hub.lookups().withMetadata(name, value);
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> ask(String id, Object message, Class<R> reply,
            Duration timeout) {
        Values.requirePositive("timeout", timeout);
        return this.hub.calls().ask(ChildKey.of(id), message, reply, timeout);
    }

    @Override
    public <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(String id, Object message,
            Class<R> reply, Duration timeout) {
        Values.requirePositive("timeout", timeout);
        return this.hub.calls().askAll(ChildKey.of(id), message, reply, timeout);
    }

    @Override
    public <T> T client(Class<T> api, String id) {
        return this.hub.calls().client(api, ChildKey.of(id), null);
    }

    @Override
    public <T> T client(Class<T> api, String id, Duration timeout) {
        Values.requirePositive("timeout", timeout);
        return this.hub.calls().client(api, ChildKey.of(id), timeout);
    }

    @Override
    public <T> T client(Class<T> api, String id, CallOptions options) {
        return this.hub.calls().clientWithOptions(api, ChildKey.of(id), options);
    }

    @Override
    public <T> T entity(Class<T> api, String id, CallOptions options) {
        return this.hub.calls().entity(api, id, options);
    }

    @Override
    public CompletableFuture<Void> deleteEntity(Class<?> api, String id, CallOptions options) {
        return this.hub.calls().deleteEntity(api, id, options);
    }

    @Override
    public CompletableFuture<ErasureResult> erase(ErasureSelector selector) {
        return this.hub.calls().erase(selector);
    }

    @Override
    public <S> StoredEntities<S> entities(Class<?> api, Class<S> stateType) {
        return this.hub.calls().entities(api, stateType);
    }

    @Override
    public <S> StoredEntities<S> entities(String type, Class<S> stateType) {
        return this.hub.calls().entities(type, stateType);
    }

    @Override
    public <S> StateWatch watch(String id, Class<S> stateType, StateWatch.Listener<S> listener) {
        return this.hub.calls().watch(id, stateType, listener);
    }

    @Override
    public <P> StateWatch watchProgress(String id, Class<P> valueType, StateWatch.Listener<ChildProgress<P>> listener) {
        return this.hub.calls().watchProgress(null, id, valueType, listener);
    }

    @Override
    public <P> StateWatch watchProgress(Class<?> api, String id, Class<P> valueType,
            StateWatch.Listener<ChildProgress<P>> listener) {
        return this.hub.calls().watchProgress(api, id, valueType, listener);
    }

    @Override
    public String send(HubMessage message) {
        return this.hub.calls().send(message);
    }

    @Override
    public void cancelMessage(Class<?> api, String id, String name) {
        this.hub.calls().cancelMessage(api, id, name);
    }

    @Override
    public void cancelMessage(String id, String name) {
        this.hub.calls().cancelMessage(null, id, name);
    }

    @Override
    public void cancelMessage(Class<?> api, String id, String name, boolean interrupt) {
        this.hub.calls().cancelMessage(api, id, name, interrupt);
    }

    @Override
    public void cancelMessage(String id, String name, boolean interrupt) {
        this.hub.calls().cancelMessage(null, id, name, interrupt);
    }

    @Override
    public MessagePause pauseMessages(MessageSelector messages) {
        return this.hub.calls().pauseMessages(messages, null);
    }

    @Override
    public MessagePause pauseMessages(MessageSelector messages, Duration duration) {
        Values.requirePositive("duration", duration);
        return this.hub.calls().pauseMessages(messages, duration);
    }

    @Override
    public boolean resumeMessages(MessageSelector messages) {
        return this.hub.calls().resumeMessages(messages);
    }

    @Override
    public List<MessagePause> messagePauses() {
        return this.hub.calls().messagePauses();
    }

    @Override
    public List<Member> members() {
        return this.hub.members();
    }

    @Override
    public Member localMember() {
        return this.hub.localMember();
    }

    @Override
    public boolean isAlive() {
        return this.hub.isAlive();
    }

    @Override
    public Quorum quorum() {
        return this.hub.quorum();
    }

    @Override
    public boolean isLocked() {
        return this.hub.isLocked();
    }

    @Override
    public void resetClusterSize(int members) {
        Values.check(members >= 1, "members", members, "1 or more");
        this.hub.resetClusterSize(members);
    }

}
