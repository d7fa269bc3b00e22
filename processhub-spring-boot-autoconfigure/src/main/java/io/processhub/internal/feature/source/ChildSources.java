package io.processhub.internal.feature.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubOperations;
import io.processhub.internal.Hub;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.source.ConfiguredChildrenStarter.Starter;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;

/**
 * Runs the children that the application declares, in {@code processhub.children} or
 * through {@link ChildSource} beans. One member polls each source: periodically, after
 * membership changes and on request. Polling is stateless, so another member can take
 * over immediately.
 */
public final class ChildSources implements HubListener {

    /** The source name of the configured children. */
    public static final String CONFIGURATION = Ending.CONFIGURATION;

    private final List<ChildSpec> configured;

    private final Supplier<Map<String, ChildSource>> sources;

    private final ChildTypes types;

    private final SourceSettings settings;

    private final HubListener events;

    private final ConfiguredMembers members = new ConfiguredMembers();

    private volatile @Nullable ConfiguredChildrenStarter firstStart;

    private volatile ThreadContext.@Nullable Owner transactions;

    private volatile List<SourceLoop> loops = List.of();

    /**
     * Create an instance that does not poll yet.
     * @param configured the children listed in {@code processhub.children}
     * @param sources supplies the source beans by name; lazy, because they may depend on
     * the hub
     * @param events notified when a poll fails, or when children that a source no longer
     * returns are not stopped yet
     */
    public ChildSources(List<ChildSpec> configured, Supplier<Map<String, ChildSource>> sources, ChildTypes types,
            SourceSettings settings, HubListener events) {
        this.configured = List.copyOf(configured);
        this.sources = sources;
        this.types = types;
        this.settings = settings;
        this.events = events;
    }

    /**
     * Start the configured children and begin to poll the sources, unless already begun.
     * Calls to this method and {@link #end()} must not overlap.
     * @param starter starts the configured children
     * @param store knows which configured children were stopped before the cluster
     * restarted, or {@code null} if children are not durable
     */
    public void begin(Hub hub, ProcessHubOperations operations, Starter starter, @Nullable RegistryStore store,
            Coordinator coordinator) {
        if (this.firstStart != null) {
            return;
        }
        ConfiguredChildrenStarter first = new ConfiguredChildrenStarter(hub, starter, this.configured, store);
        this.firstStart = first;
        PollerElection mandates = new PollerElection(hub, this.members);
        List<SourceLoop> begun = new ArrayList<>();
        if (!this.configured.isEmpty() || this.settings.stopUnlisted()) {
            begun.add(new SourceLoop(CONFIGURATION, this.configured::stream, first::attempt,
                    mandates.ofConfiguration(this.settings.stopUnlisted()), hub, operations, this.types,
                    this.settings.withoutRemovalLimit(), this.events, coordinator));
        }
        this.sources.get()
            .forEach((name, source) -> begun
                .add(new SourceLoop(name, watched(source), () -> true, mandates.ofApplication(name), hub, operations,
                        this.types, this.settings, this.events, coordinator)));
        this.loops = List.copyOf(begun);
    }

    /** Set what watches the transactions of the polls. */
    public void watchTransactions(ThreadContext.Owner watcher) {
        this.transactions = watcher;
    }

    /** Each poll has a thread of its own, so the context need not be restored. */
    private ChildSource watched(ChildSource source) {
        return () -> {
            ThreadContext.current().withOwner(this.transactions).bind();
            return source.children();
        };
    }

    /** Return a future that completes when the configured children have been started. */
    public CompletableFuture<Void> firstStart() {
        ConfiguredChildrenStarter starter = this.firstStart;
        return (starter != null) ? starter.done() : CompletableFuture.allOf();
    }

    /** Return the member that polls each source of the application, by source name. */
    public static Map<String, Member> pollers(Hub hub) {
        return new PollerElection(hub).pollers();
    }

    /**
     * Poll a source soon and report the result to the listener. Nothing is reported if
     * another member is responsible for polling the source.
     * @param request identifies the request, which may be repeated
     */
    public void poll(String source, long request, PollListener listener) {
        this.loops.stream()
            .filter((loop) -> loop.name().equals(source))
            .forEach((loop) -> loop.poll(request, listener));
    }

    /** What the sources need from this member's coordinator. Thread-safe. */
    public interface Coordinator {

        void post(CoordinatorInput input);

        /** Return whether this member need not prove itself, or has done so. */
        boolean isProven();

        /** Return the sources that are to be polled without applying their results. */
        Set<String> doubtedSources();

    }

    /** Receives the result of a poll on the thread of the source. */
    public interface PollListener {

        /**
         * Handle the end of a poll.
         * @param changed children that the source has recently started, changed or
         * stopped
         * @param failure why the result was not applied; null if it was
         */
        void polled(List<ChildKey> changed, @Nullable String failure);

    }

    public void end() {
        if (this.firstStart != null) {
            this.firstStart.done().complete(null);
            this.firstStart = null;
        }
        this.loops.forEach(SourceLoop::end);
        this.loops = List.of();
        this.members.clear();
    }

    @Override
    public boolean wants(Class<? extends ProcessHubEvent> kind) {
        return false;
    }

    @Override
    public void accept(ProcessHubEvent event) {
        if (event instanceof ProcessHubEvent.MemberJoined || event instanceof ProcessHubEvent.MemberLeft
                || event instanceof ProcessHubEvent.QuorumRegained || event instanceof ProcessHubEvent.RefreshWanted) {
            this.members.accept(event);
            this.loops.forEach(SourceLoop::wake);
        }
    }

}
