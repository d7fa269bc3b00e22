package io.processhub.internal.member.hosting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.execution.child.ShutdownFlag;
import io.processhub.internal.execution.mailbox.MemberWork;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Polling;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Tracks the handover of this member's children, and waits for it at shutdown. */
public final class Drain {

    private static final Logger log = EscapingLogger.of(Drain.class);

    /** How long children may take to stop after the handover has timed out. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** How long this member keeps redirecting callers on a fast network. */
    private static final Duration REDIRECT_TIMEOUT = Duration.ofSeconds(1);

    /** The last part of the shutdown timeout, in which interrupted children move. */
    private static final Duration MOVE_TIME = Duration.ofSeconds(3);

    private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

    /** The maximum number of children listed in a log message. */
    private static final int MAX_LISTED = 20;

    private final String hubId;

    private final MemberId self;

    private final RegistryView view;

    private final ChildThreads threads;

    private final ShutdownFlag leaving;

    private final MemberWork work;

    private final Cluster cluster;

    private final BooleanSupplier quiet;

    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private final AtomicReference<@Nullable Set<ChildKey>> children = new AtomicReference<>();

    /**
     * Create a drain that has not begun.
     * @param quiet whether calls to children on this member have ceased
     */
    Drain(String hubId, MemberId self, RegistryView view, ChildThreads threads, MemberWork work, Cluster cluster,
            BooleanSupplier quiet) {
        this.hubId = hubId;
        this.self = self;
        this.view = view;
        this.threads = threads;
        this.leaving = threads.host().member().shutdownFlag();
        this.work = work;
        this.cluster = cluster;
        this.quiet = quiet;
    }

    /** Begin the drain. Idempotent. */
    void begin() {
        this.children.compareAndSet(null, held());
        this.work.leave();
        this.leaving.begin();
    }

    /**
     * Begin the drain if the JVM is exiting and the hub has not been notified yet.
     * @return whether this call began the drain
     */
    boolean beginsWithExit() {
        boolean first = this.leaving.isShuttingDown() && this.leaving.begin();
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

    /** Complete the drain. Only stuck children remain on this member. */
    void drained() {
        // Complete the future on a new thread. A pool could have no free thread, because
        // all of them may be waiting for this future.
        this.drained.completeAsync(() -> null, Threads.virtual("processhub-answer")::start);
    }

    /** Log where the children went and which of them are stuck. */
    void report() {
        Set<ChildKey> left = this.threads.alive();
        if (left.isEmpty()) {
            log.info("Hub {}: Drained this member; {}", this.hubId, describePlacement());
        }
        else {
            log.warn(
                    "Hub {}: Drained this member except for stuck children; {}. "
                            + "The member cannot leave until these children have stopped: {}",
                    this.hubId, describePlacement(), named(left));
        }
    }

    /** Return a future that completes when the drain is complete. */
    CompletableFuture<Void> done() {
        return this.drained.copy();
    }

    /**
     * Notify the other members that this member has left, unless a child still runs here.
     * They would not notice otherwise, because the Hazelcast node may stay in the cluster
     * after the hub has stopped.
     */
    public void sayGoodbye(List<Member> members) throws InterruptedException {
        if (this.threads.size() == 0) {
            members.stream()
                .filter((member) -> !member.id().equals(this.self))
                .forEach((member) -> this.cluster.send(member.node(), new Message.Goodbye(this.self)));
            Polling.await(this.cluster::isIdle, deliveryTimeout());
        }
    }

    /** A message waits for the delivery in front of it, and then for its own. */
    private Duration deliveryTimeout() {
        return REDIRECT_TIMEOUT.plus(this.cluster.roundTrip().multipliedBy(2));
    }

    /**
     * Return the calls that are still in flight to their callers. The new locations reach
     * them within one and a half round trips, and their last calls take as long to
     * arrive.
     */
    private void redirectCallers(Duration remaining) throws InterruptedException {
        Thread.sleep(Collections.min(List.of(this.cluster.roundTrip().multipliedBy(3), remaining)));
        Polling.await(() -> this.quiet.getAsBoolean() && this.cluster.isIdle(), deliveryTimeout());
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

    /** Wait for the drain while running work may delay it, and report that work. */
    private boolean awaitWork(Duration timeout) throws InterruptedException {
        Duration unreported = Collections.min(List.of(REPORT_DELAY, timeout));
        if (isDone(unreported)) {
            return true;
        }
        Set<ChildKey> busy = this.threads.busy();
        if (!busy.isEmpty()) {
            log.info("Hub {}: Waiting for the running work of {} children (processhub.shutdown-timeout): {}",
                    this.hubId, busy.size(), named(busy));
        }
        boolean done = isDone(timeout.minus(unreported));
        busy = this.threads.busy();
        if (!busy.isEmpty()) {
            log.warn(
                    "Hub {}: Interrupting the running work of {} children after {} ms, so that they can move within"
                            + " processhub.shutdown-timeout: {}",
                    this.hubId, busy.size(), timeout.toMillis(), named(busy));
        }
        return done;
    }

    private void reportLeft(Duration timeout) {
        Set<ChildKey> left = this.threads.alive();
        log.warn(
                "Hub {}: {} children could not be handed over within {} ms (processhub.shutdown-timeout). "
                        + "Other members will take them over as after a crash: {}",
                this.hubId, left.size(), timeout.toMillis(), named(left));
    }

    private static String named(Set<ChildKey> keys) {
        return keys.stream().sorted().limit(MAX_LISTED).toList() + ((keys.size() > MAX_LISTED) ? " and more" : "");
    }

    /**
     * Wait until all children are handed over, and interrupt those that remain after the
     * timeout. Returns at most a few seconds after the timeout.
     */
    void await(Duration timeout) throws InterruptedException {
        long begin = Time.nanos();
        Duration forWork = timeout.minus(Collections.min(List.of(MOVE_TIME, timeout.dividedBy(2))));
        this.work.leaveWithin(forWork);
        boolean done = awaitWork(forWork) || isDone(timeout.minusNanos(Time.nanos() - begin));
        if (!done) {
            reportLeft(timeout);
        }
        this.threads.interruptAll();
        if (Polling.await(() -> this.threads.size() == 0, STOP_TIMEOUT)) {
            redirectCallers(timeout.minus(Time.since(begin)));
            log.info("Hub {}: Leaving after {} ms{}", this.hubId, Time.since(begin).toMillis(),
                    done ? "" : ", before all children were handed over; " + describePlacement());
        }
        else {
            log.warn(
                    "Hub {}: Leaving although these children have not stopped: {}. Until this JVM exits, they may "
                            + "run at the same time as their replacements on other members.",
                    this.hubId, this.threads.alive());
        }
    }

    /** Describe where the children of this member are now. */
    private String describePlacement() {
        Map<String, Integer> elsewhere = new TreeMap<>();
        int nowhere = 0;
        // Include children that arrived from other members that are also leaving.
        Set<ChildKey> all = held();
        all.addAll(Objects.requireNonNullElse(this.children.get(), Set.of()));
        for (ChildKey key : all) {
            ChildRecord row = this.view.get(key);
            if (row != null && !row.isRemoved() && !row.isPaused()) {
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
        elsewhere.forEach((member, count) -> parts.add(count + " children moved to " + member));
        if (nowhere > 0) {
            parts.add(nowhere + " children were not handed over because no other member could accept them");
        }
        return parts.isEmpty() ? "it had no children to hand over" : String.join(", ", parts);
    }

}
