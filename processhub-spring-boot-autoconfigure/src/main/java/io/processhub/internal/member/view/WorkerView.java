package io.processhub.internal.member.view;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.Quorum;
import io.processhub.Role;
import io.processhub.internal.Ownership;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.coordination.QuorumRestrictions;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * What a member that only calls knows about the workers. Such a member runs no
 * coordinator. It polls the workers for their status, and one of them for the records of
 * the ordinary children. An outdated view only causes a redirect. Thread-safe.
 */
public final class WorkerView implements HubView {

    public static final String NO_WORKER = "no worker is available, and this member only calls (processhub.cluster.call-only)";

    private static final Executor AFTER_PAUSE = Scheduler.SHARED.delaying(Duration.ofMillis(20),
            Threads.virtual("processhub-retry"));

    private final Cluster cluster;

    private final RegistryView view = new RegistryView();

    private final EffectiveSettings settings;

    private final Ownership ownership;

    private final Consumer<ChildKey> changed;

    private final Map<String, Message.WorkerStatus> byNode = new HashMap<>();

    private volatile List<String> nodes = List.of();

    private volatile Member self;

    private volatile List<Member> workers = List.of();

    private volatile List<Member> serving = List.of();

    /**
     * The workers that were known last. It outlasts them, so that messages can be stored
     * while none is running.
     */
    private volatile List<Message.WorkerStatus> catalog = List.of();

    private volatile boolean hasRegistry;

    private volatile boolean rejecting;

    /** After this time, a request for records counts as lost. */
    private final Duration responseTimeout;

    /** A repeated request would make the worker send the same records again. */
    private long nextRequest = Time.nanos();

    private final Job job = Job.every(Duration.ofMillis(500), "poll the workers", this::poll);

    public WorkerView(HubSetup setup, Member self) {
        HubSettings own = setup.settings();
        this.self = self;
        this.responseTimeout = setup.removalTimeout();
        this.cluster = setup.cluster();
        this.settings = new EffectiveSettings(new LocalMember(self, 0), own.shared(),
                new OwnerStrategies(own.distribution(), own.redundancy()));
        GuardedStrategies strategies = new GuardedStrategies(this.settings);
        this.ownership = new Ownership(strategies, strategies, this.view, (_) -> 0);
        this.changed = setup.watches()::changed;
    }

    public Job job() {
        return this.job;
    }

    @Override
    public RegistryView records() {
        return this.view;
    }

    @Override
    public EffectiveSettings settings() {
        return this.settings;
    }

    @Override
    public Ownership ownership() {
        return this.ownership;
    }

    @Override
    public List<Member> acceptingMembers() {
        return this.serving.stream().filter(Member::isUp).toList();
    }

    public synchronized void nodesChanged(String local, List<String> all) {
        this.self = this.self.withNode(local);
        this.nodes = all.stream().filter((node) -> !node.equals(local)).toList();
        refresh();
        poll();
    }

    public synchronized void absent(String node) {
        if (this.byNode.remove(node) != null) {
            refresh();
        }
    }

    public synchronized void receive(Message.WorkerStatus status) {
        if (!status.equals(this.byNode.put(status.member().node(), status))) {
            refresh();
            this.job.runWithin(Job.TICK);
        }
    }

    private void refresh() {
        this.nextRequest = Time.nanos();
        this.byNode.keySet().retainAll(this.nodes);
        List<Message.WorkerStatus> known = this.nodes.stream()
            .flatMap((node) -> Stream.ofNullable(this.byNode.get(node)))
            .toList();
        if (!known.isEmpty()) {
            this.catalog = known;
        }
        this.rejecting = !known.isEmpty() && known.stream().allMatch(Message.WorkerStatus::rejecting);
        this.workers = known.stream().map(Message.WorkerStatus::member).toList();
        this.serving = known.stream().filter(Message.WorkerStatus::serving).map(Message.WorkerStatus::member).toList();
    }

    public synchronized void receive(Message.RegistryBuckets update) {
        this.nextRequest = Time.nanos();
        Set<Long> buckets = Set.copyOf(update.buckets());
        Map<ChildKey, @Nullable ChildRecord> records = new HashMap<>();
        if (!buckets.isEmpty()) {
            this.view.forEach((row) -> {
                if (buckets.contains((long) RegistryView.bucket(row.key()))) {
                    records.put(row.key(), null);
                }
            });
        }
        update.records().forEach((row) -> records.put(row.key(), row));
        records.forEach(this.view::mirror);
        if (update.more()) {
            this.job.runWithin(Job.TICK);
        }
        else {
            this.hasRegistry = true;
        }
        records.keySet().forEach(this.changed);
    }

    private synchronized void poll() {
        boolean due = !this.serving.isEmpty() && Time.hasPassed(this.nextRequest);
        String source = due ? this.serving.getFirst().node() : "";
        this.nextRequest = due ? Time.after(this.responseTimeout) : this.nextRequest;
        this.nodes.forEach((node) -> this.cluster.send(node,
                new Message.PollWorker(this.self.node(), node.equals(source) ? this.view.digest() : List.of())));
    }

    public CompletionStage<@Nullable ChildRecord> read(ChildKey key, ChildLocator locator) {
        return quorum().held()
                ? CompletableFuture.completedFuture(key).<@Nullable ChildRecord>thenCompose(locator::read)
                : CompletableFuture.<@Nullable ChildRecord>failedFuture(new ProcessHubException(NO_WORKER));
    }

    /** Return the worker that activates an entity or names its holder. */
    public @Nullable MemberId activatingMember(ChildKey key) {
        return EntityKeys.isEntity(key) ? probableOwner(key) : null;
    }

    /** Select that worker again, after a pause. */
    public CompletionStage<@Nullable Claim> redirect(ChildKey entity) {
        return CompletableFuture.<@Nullable Claim>supplyAsync(() -> nextAttempt(entity), AFTER_PAUSE);
    }

    private Claim nextAttempt(ChildKey entity) {
        MemberId worker = probableOwner(entity);
        if (worker == null) {
            throw new ProcessHubException(NO_WORKER);
        }
        // This is only a routing hint. The worker knows the real claim.
        return new Claim(worker, 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
    }

    private @Nullable MemberId probableOwner(ChildKey entity) {
        List<Member> candidates = this.serving;
        List<Member> up = acceptingMembers();
        List<Member> owners = up.isEmpty() ? up
                : this.ownership.distribution()
                    .owners(List.of(EntityKeys.spec(entity)), up, 1)
                    .getOrDefault(entity, List.of());
        return Stream.concat(owners.stream(), candidates.stream()).map(Member::id).findFirst().orElse(null);
    }

    /**
     * Return the workers' entity types, or their other types, that implement an
     * interface.
     */
    public List<String> typesOf(Class<?> api, boolean entities) {
        return this.catalog.stream()
            .flatMap((worker) -> (entities ? worker.entityTypes() : worker.childTypes()).entrySet().stream())
            .filter((type) -> api == Object.class || type.getValue().contains(api.getName()))
            .map(Map.Entry::getKey)
            .distinct()
            .toList();
    }

    /** Return whether other workers have the quorum that a node lacks. */
    public boolean servesWithout(String node) {
        List<Member> current = this.serving;
        return !current.isEmpty() && current.stream().noneMatch((worker) -> worker.node().equals(node));
    }

    /** Only calls are restricted, and only if every worker would reject them. */
    @Override
    public QuorumRestrictions restrictions() {
        return new QuorumRestrictions(false, this.rejecting, false, false, false);
    }

    @Override
    public Map<String, SourceStatus> sources() {
        return this.catalog.stream().findFirst().map(Message.WorkerStatus::sources).orElse(Map.of());
    }

    @Override
    public Map<MemberId, ProbationStatus> probations() {
        Map<MemberId, ProbationStatus> unproven = new LinkedHashMap<>();
        this.catalog.forEach((worker) -> unproven.compute(worker.member().id(), (_, _) -> worker.probation()));
        return unproven;
    }

    public boolean hasMetWorker() {
        return !this.catalog.isEmpty();
    }

    @Override
    public boolean hasRegistry() {
        return this.hasRegistry;
    }

    /** Return whether startup need not wait any longer for the workers. */
    public boolean isSettled() {
        return this.hasRegistry || this.nodes.isEmpty();
    }

    @Override
    public List<Member> membersWithSelf() {
        return Stream.concat(Stream.of(this.self), this.workers.stream()).toList();
    }

    @Override
    public List<Member> members() {
        return this.workers;
    }

    @Override
    public Quorum quorum() {
        int count = this.serving.size();
        return new Quorum(count > 0, count, 1);
    }

    public void refreshSources() {
        this.nodes.forEach((node) -> this.cluster.send(node, new Message.Refresh()));
    }

}
