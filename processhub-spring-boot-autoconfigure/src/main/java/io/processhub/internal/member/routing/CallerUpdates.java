package io.processhub.internal.member.routing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.ChildRecord;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/**
 * Keeps the members that only call informed about this worker and the registry (see
 * {@link WorkerView}). They bypass the coordinator, which never learns of them.
 * Thread-safe.
 */
public final class CallerUpdates {

    /** How long one snapshot of the registry serves all callers. */
    private static final long SNAPSHOT_LIFETIME = Duration.ofMillis(400).toNanos();

    private final MemberContext member;

    private final RegistryView view;

    private final Cluster cluster;

    private final List<LimitMessage.Limit> limits;

    private final Supplier<Map<String, List<String>>> entityTypes;

    private final Supplier<Map<String, List<String>>> childTypes;

    private final Set<String> callers = ConcurrentHashMap.newKeySet();

    private Message.@Nullable WorkerStatus announced;

    private List<Bucket> snapshot = List.of();

    private long snapshotExpiry = Time.nanos();

    private record Bucket(List<ChildRecord> records, long digest) {
    }

    private final Job job = Job.onDemand(Job.TICK, "inform the members that only call", this::announce);

    public CallerUpdates(MemberContext member, Cluster cluster, ChildTypes types, MessageSettings messages) {
        this.limits = messages.limits();
        this.member = member;
        this.view = member.view().records();
        this.cluster = cluster;
        this.entityTypes = SingletonSupplier.of(() -> interfaces(types, true))::obtain;
        this.childTypes = SingletonSupplier.of(() -> interfaces(types, false))::obtain;
    }

    public Job job() {
        return this.job;
    }

    private static Map<String, List<String>> interfaces(ChildTypes types, boolean entities) {
        Map<String, List<String>> found = new TreeMap<>();
        for (String type : types.names()) {
            ResolvableType bean = types.beanType(type);
            if (bean != null && (types.idleTimeout(type) != null) == entities) {
                found.put(type, DeclaredTypes.interfaces(bean.toClass()).stream().map(Class::getName).toList());
            }
        }
        return found;
    }

    public void nodesChanged(List<String> nodes) {
        this.callers.retainAll(nodes);
    }

    public void receive(Message.PollWorker poll) {
        this.callers.add(poll.replyTo());
        this.job.wake();
        Message.WorkerStatus status = status();
        this.cluster.send(poll.replyTo(), status);
        if (status.serving() && poll.digest().size() == RegistryView.BUCKETS) {
            Threads.virtual("processhub-callers").start(() -> sendDifferences(poll));
        }
    }

    private Message.WorkerStatus status() {
        return new Message.WorkerStatus(this.member.localMember(),
                this.member.isReady() && this.member.view().isLoaded(), this.entityTypes.get(), this.childTypes.get(),
                this.member.view().restrictions().rejectsCalls(), this.limits, this.member.view().sources(),
                this.member.view().probation());
    }

    /**
     * Announce a change without waiting for the next poll, so that callers avoid a member
     * that is leaving.
     */
    private boolean announce() {
        Message.WorkerStatus status = this.callers.isEmpty() ? null : status();
        if (status != null && !status.equals(this.announced)) {
            this.announced = status;
            this.callers.forEach((caller) -> this.cluster.send(caller, status));
        }
        return status != null;
    }

    private synchronized void sendDifferences(Message.PollWorker poll) {
        if (Time.hasPassed(this.snapshotExpiry)) {
            takeSnapshot();
        }
        List<Long> buckets = new ArrayList<>();
        List<ChildRecord> records = new ArrayList<>();
        for (int i = 0; i < RegistryView.BUCKETS && records.size() < Outbox.BATCH.get(); i++) {
            if (this.snapshot.get(i).digest() != poll.digest().get(i)) {
                buckets.add((long) i);
                records.addAll(this.snapshot.get(i).records());
            }
        }
        this.cluster.send(poll.replyTo(),
                new Message.RegistryBuckets(buckets, records, records.size() >= Outbox.BATCH.get()));
    }

    /**
     * Entities are left out, because their records change all the time and workers
     * redirect their calls.
     */
    private void takeSnapshot() {
        List<List<ChildRecord>> buckets = Stream.<List<ChildRecord>>generate(ArrayList::new)
            .limit(RegistryView.BUCKETS)
            .toList();
        this.view.forEach((row) -> {
            if (!row.isRemoved()) {
                buckets.get(RegistryView.bucket(row.key())).add(row);
            }
        });
        this.snapshot = buckets.stream().map((rows) -> new Bucket(rows, RegistryView.digest(rows))).toList();
        this.snapshotExpiry = Time.nanos() + SNAPSHOT_LIFETIME;
    }

}
