package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.hazelcast.DatabaseDirectory;
import io.processhub.internal.member.hub.HubInspector;
import io.processhub.internal.member.hub.HubLifecycle;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.hub.StartupListener;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.Ordered;

/**
 * Keeps a member that discovers its peers through the database from being ready while it
 * is outside their cluster. It delays the rest of the startup, so that runners can use
 * the hub and a deployment waits for it, and withdraws the readiness of a member that is
 * cut off later. If no earlier member is alive, the application starts without the hub,
 * whose timeout can take minutes.
 */
final class ClusterReadiness implements SmartLifecycle {

    private static final Duration CHILDREN_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(15);

    private final @Nullable DatabaseDirectory directory;

    private final ObjectProvider<HubParts> parts;

    private final ConfigurableApplicationContext context;

    private volatile @Nullable Job monitor;

    private volatile boolean started;

    private boolean withdrawn;

    ClusterReadiness(@Nullable DatabaseDirectory directory, ObjectProvider<HubParts> parts,
            ConfigurableApplicationContext context) {
        this.directory = directory;

        this.parts = parts;
        this.context = context;
        StartupListener.add(context, Ordered.LOWEST_PRECEDENCE, this::onStartup,
                List.of(ApplicationReadyEvent.class, AvailabilityChangeEvent.class));
    }

    @Override
    public void start() {
        DatabaseDirectory members = this.directory;
        if (members == null) {
            return;
        }
        List<LocalHub> hubs = this.parts.stream().map(HubParts::hub).toList();
        AvailabilityChangeEvent.publish(this.context, LivenessState.CORRECT);
        try (StartupWait _ = StartupWait.begin("until this member has joined the running members or replaced them")) {
            while (hubs.stream().filter(LocalHub::isAlive).anyMatch((hub) -> isJoining(hub, members))) {
                Thread.sleep(50);
            }
            // The first calls would otherwise wait for that load, and might time out.
            Polling.await(() -> hubs.stream()
                .filter(LocalHub::isAlive)
                .map(LocalHub::inspector)
                .allMatch(HubInspector::hasLoadedRegistry), LOAD_TIMEOUT);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting to join the cluster", ex);
        }
        if (!this.started && this.context.containsLocalBean("springApplicationArguments")) {
            hubs.forEach((hub) -> hub.setStartupThread(Thread.currentThread()));
        }
        ApplicationAvailability availability = this.context.getBeanProvider(ApplicationAvailability.class)
            .getIfUnique();
        Job job = Job.every(INTERVAL, "update the readiness", () -> {
            boolean lacksQuorum = hubs.stream().anyMatch((hub) -> hub.isAlive() && !hub.quorum().held());
            update(hubs.stream().anyMatch((hub) -> hub.isAlive() && hub.inspector().isCutOff())
                    || lacksQuorum && (members.problem() != null || members.hasOutsiders()
                            || hubs.stream().map(LocalHub::inspector).anyMatch(HubInspector::isMerging)),
                    Objects.requireNonNull(availability));
        });
        this.monitor = (availability != null) ? job.start(new Scheduler("processhub-readiness"), INTERVAL) : job;
    }

    private static boolean isJoining(LocalHub hub, DatabaseDirectory members) {
        return hub.inspector().vitals().arbitrated() && !hub.isCallOnly() && !hub.quorum().held()
                && (!hub.inspector().isAwaitingAbsentVoters() || members.hasOutsiders());
    }

    private void onStartup(ApplicationEvent event) {
        if (!isRunning() || this.started) {
            return;
        }
        if (event instanceof ApplicationReadyEvent ready && ready.getApplicationContext() == this.context) {
            awaitChildren();
        }
        else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            this.started = true;
            this.parts.forEach((hub) -> hub.hub().setStartupThread(null));
        }
    }

    /** Calls to the declared children would otherwise fail because they do not exist. */
    private void awaitChildren() {
        List<CompletableFuture<?>> starts = this.parts.stream()
            .map(HubParts::hub)
            .filter((hub) -> hub.isAlive() && hub.quorum().held())
            .<CompletableFuture<?>>map(LocalHub::declaredChildren)
            .toList();
        try (StartupWait _ = StartupWait
            .begin("until the children of the sources and the configuration have started")) {
            Polling.await(() -> starts.stream().allMatch(CompletableFuture::isDone), CHILDREN_TIMEOUT);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private void update(boolean cutOff, ApplicationAvailability availability) {
        boolean changes = cutOff ? availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC
                : this.withdrawn;
        if (changes && !this.context.isClosed()) {
            this.withdrawn = cutOff;
            AvailabilityChangeEvent.publish(this.context,
                    cutOff ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
        }
    }

    @Override
    public void stop() {
        Optional.ofNullable(this.monitor).ifPresent(Job::cancel);
        this.monitor = null;
    }

    @Override
    public boolean isRunning() {
        return this.monitor != null;
    }

    @Override
    public int getPhase() {
        return HubLifecycle.PHASE + 1;
    }

}
