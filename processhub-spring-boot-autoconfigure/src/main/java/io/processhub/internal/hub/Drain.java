package io.processhub.internal.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.child.ShutdownFlag;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.Polling;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** How a hub leaves: when its children are elsewhere, or have ended. */
final class Drain {

    private static final Logger log = EscapingLogger.of(Drain.class);

    /**
     * How long children may take to end when the cluster did not take them over in time.
     */
    private static final Duration LAST_GRACE = Duration.ofSeconds(5);

    /**
     * How long this member goes on telling callers that children are elsewhere by now.
     */
    private static final Duration LAST_CALLS = Duration.ofSeconds(1);

    /** Children that are named in the log. */
    private static final int MOST_NAMED = 20;

    private final String hubId;

    private final MemberId self;

    private final RegistryView view;

    private final ChildThreads threads;

    private final ShutdownFlag leaving;

    private final BooleanSupplier quiet;

    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private final AtomicReference<@Nullable Set<ChildKey>> children = new AtomicReference<>();

    /**
     * Drain that has not begun.
     * @param view where the children are
     * @param leaving told when it begins
     * @param quiet whether no member calls children here any more, and all have been told
     * that this member leaves
     */
    Drain(String hubId, MemberId self, RegistryView view, ChildThreads threads, ShutdownFlag leaving,
            BooleanSupplier quiet) {
        this.hubId = hubId;
        this.self = self;
        this.view = view;
        this.threads = threads;
        this.leaving = leaving;
        this.quiet = quiet;
    }

    /** From now on children leave; does nothing if they do already. */
    void begin() {
        this.children.compareAndSet(null, held());
        this.leaving.begin();
    }

    /**
     * Begins if the JVM ends, and nobody has told the hub yet; answers whether it did.
     */
    boolean beginsWithExit() {
        boolean first = this.leaving.isUnderWay() && this.leaving.begin();
        if (first) {
            begin();
        }
        return first;
    }

    private Set<ChildKey> held() {
        return this.view.list(this.self, "", Integer.MAX_VALUE)
            .stream()
            .map(ChildRecord::key)
            .collect(Collectors.toSet());
    }

    /** Nothing is left on this member but children that do not stop. */
    void drained() {
        // not on threads that whoever waits for it may occupy
        this.drained.completeAsync(() -> null, Threads.virtual("processhub-answer")::start);
    }

    /** Says where the children are that were here, and which of them do not stop. */
    void report() {
        Set<ChildKey> left = this.threads.alive();
        if (left.isEmpty()) {
            log.info("hub {}: drained, {}", this.hubId, whereabouts());
        }
        else {
            log.warn(
                    "hub {}: drained, {}; but these still run though they were told to stop, and keep it from leaving: {}",
                    this.hubId, whereabouts(), named(left));
        }
    }

    /** Completes when nothing is left on this member. */
    CompletableFuture<Void> done() {
        return this.drained.copy();
    }

    /**
     * Tell the others that this member is gone, unless a child still runs here. The node
     * may stay in the cluster without the hub.
     */
    void sayGoodbye(List<Member> members, Cluster cluster) throws InterruptedException {
        if (this.threads.alive().isEmpty()) {
            members.stream()
                .filter((member) -> !member.id().equals(this.self))
                .forEach((member) -> cluster.send(member.node(), new Message.Goodbye(this.self)));
            Polling.await(cluster::isIdle, LAST_CALLS);
        }
    }

    private boolean isDone(Duration timeout) throws InterruptedException {
        try {
            this.drained.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        }
        catch (TimeoutException | ExecutionException ex) {
            return false;
        }
    }

    private void reportLeft(Duration timeout) {
        Set<ChildKey> left = this.threads.alive();
        log.warn(
                "hub {}: {} children could not be handed over within {} ms, the others take them over as after a crash: {}",
                this.hubId, left.size(), timeout.toMillis(), named(left));
    }

    private static String named(Set<ChildKey> keys) {
        return keys.stream().sorted().limit(MOST_NAMED).toList() + ((keys.size() > MOST_NAMED) ? " and more" : "");
    }

    /**
     * Waits until all children are elsewhere, and ends those that are not in time. At the
     * latest a few seconds after the timeout.
     */
    void await(Duration timeout) throws InterruptedException {
        long begin = System.nanoTime();
        boolean done = isDone(timeout);
        if (!done) {
            reportLeft(timeout);
        }
        this.threads.interruptAll();
        if (Polling.await(() -> this.threads.alive().isEmpty(), LAST_GRACE)) {
            Polling.await(this.quiet, LAST_CALLS);
            log.info("hub {} leaves after {} ms{}", this.hubId, Duration.ofNanos(System.nanoTime() - begin).toMillis(),
                    done ? "" : ", before all its children were handed over: " + whereabouts());
        }
        else {
            log.warn("hub {} leaves although these children do not stop: {}; they may act until this JVM has ended,"
                    + " while other members run them already", this.hubId, this.threads.alive());
        }
    }

    /** Where the children of this member are now, for people. */
    private String whereabouts() {
        Map<String, Integer> elsewhere = new TreeMap<>();
        int nowhere = 0;
        // some may have come from others that leave at the same time
        Set<ChildKey> all = held();
        all.addAll(Objects.requireNonNullElse(this.children.get(), Set.of()));
        for (ChildKey key : all) {
            ChildRecord row = this.view.row(key);
            if (row != null && !row.isRemoved()) {
                Optional<MemberId> holder = row.claims()
                    .stream()
                    .map(Claim::member)
                    .filter((member) -> !member.equals(this.self))
                    .findFirst();
                holder.ifPresent((member) -> elsewhere.merge(member.value(), 1, Integer::sum));
                nowhere += holder.isPresent() ? 0 : 1;
            }
        }
        List<String> parts = new ArrayList<>();
        elsewhere.forEach((member, count) -> parts.add(count + " of its children run on " + member));
        if (nowhere > 0) {
            parts.add(nowhere + " of its children run nowhere now");
        }
        return parts.isEmpty() ? "it had no children to hand over" : String.join(", ", parts);
    }

}
