package io.processhub.internal.storage.store;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The state stores of one hub, and the choice between them.
 */
public final class HubStores {

    private static final StateQueries NO_QUERIES = (_) -> null;

    private final StateStore memory;

    private final @Nullable DurableStateStore durable;

    private final Predicate<String> durableTypes;

    /**
     * Create an instance.
     * @param memory the store of the types that are not durable
     * @param durable the store of the durable types, or {@code null} if the hub has none
     */
    public HubStores(StateStore memory, @Nullable DurableStateStore durable, Predicate<String> durableTypes) {
        this.memory = memory;
        this.durable = durable;
        this.durableTypes = durableTypes;
    }

    public HubStores(StateStore memory) {
        this(memory, null, (_) -> false);
    }

    public StateStore memory() {
        return this.memory;
    }

    public @Nullable DurableStateStore durable() {
        return this.durable;
    }

    /** A state as a claim has found it, and the store for all writes of that claim. */
    public record Opened(StateStore store, StateCopy entry) {

        static CompletionStage<Opened> in(StateStore store, StateClaim claim) {
            return store.open(claim).thenApply((entry) -> new Opened(store, entry));
        }

    }

    public boolean isDurable(String type) {
        return this.durableTypes.test(type);
    }

    /** Return the map that holds the states of a type, or the pointers to their rows. */
    public StateStore mapOf(String type) {
        return (this.durable != null && isDurable(type)) ? this.durable : this.memory;
    }

    /**
     * Choose where a child's state is kept, and open it there.
     * @param transactional whether the child has a {@link io.processhub.State}
     */
    public CompletionStage<Opened> open(String type, StateClaim claim, boolean transactional) {
        return (mapOf(type) instanceof DurableStateStore store) ? store.openMapOrRow(claim, transactional)
                : Opened.in(this.memory, claim);
    }

    /** Delete everything that is stored for a stopped child. */
    public CompletionStage<?> deleteStopped(String type, StateClaim last) {
        CompletionStage<?> entry = mapOf(type).delete(last.key(), last.epoch());
        return (mapOf(type) instanceof DurableStateStore store)
                ? store.deleteRow(last.key(), last.startId()).thenCompose((_) -> entry) : entry;
    }

    public StateQueries forType(String type) {
        return (mapOf(type) instanceof StateQueries queries) ? queries : NO_QUERIES;
    }

    /** Estimate the bytes that the maps hold on this member. This method blocks. */
    public long measureLocalBytes() {
        return ((this.memory instanceof ReplicatedStateStore map) ? map.measureLocalBytes() : 0)
                + ((this.durable != null) ? this.durable.memory().measureLocalBytes() : 0);
    }

    public List<StateQueries> all() {
        return Stream.concat(Stream.ofNullable(this.durable), Stream.of(this.memory))
            .filter(StateQueries.class::isInstance)
            .map(StateQueries.class::cast)
            .toList();
    }

    /** Return the hub's database, or {@code null} if it cannot support transactions. */
    public @Nullable TransactionalStore database() {
        return (this.durable != null) ? this.durable.database() : null;
    }

    public WriteMonitor.Status durableWrites() {
        return (this.durable != null) ? this.durable.monitor().status() : WriteMonitor.Status.NONE;
    }

    /**
     * Return why the database cannot store a text, if that is known. Such a text must not
     * enter a batch, because the whole batch would fail. May block, unless the database
     * stores all of Unicode.
     */
    public @Nullable String findEncodingProblem(String text) {
        return (this.durable != null) ? this.durable.findEncodingProblem(text) : null;
    }

}
