package io.processhub.internal.entity;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.StartResult;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.AlarmIndex;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.LogRateLimiter;
import io.processhub.internal.runtime.StateStore;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Activates an entity when it is called or its alarm is due, using an ordinary start
 * request. For each entity type, the oldest member that has the type polls the store for
 * due alarms. Once activated, an entity fires its alarm itself. {@link AlarmBacklog}
 * limits the activations and schedules their retries.
 */
public final class Entities {

    private static final Logger log = EscapingLogger.of(Entities.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Duration ACTIVATION_TIMEOUT = Duration.ofSeconds(10);

    private static final int MIN_BACKLOG = 100;

    private static final int MAX_BACKLOG = 1000;

    private final MemberId self;

    private final Supplier<List<Member>> members;

    private final RegistryView view;

    private final Function<List<ChildSpec>, CompletableFuture<StartResult>> requests;

    private final ChildTypes types;

    private final StateStore store;

    private final InstantSource clock;

    private final LogRateLimiter failures = new LogRateLimiter();

    private final int backlogLimit;

    private final List<Poller> pollers = new CopyOnWriteArrayList<>();

    private volatile boolean closed;

    public Entities(MemberId self, Supplier<List<Member>> members, RegistryView view,
            Function<List<ChildSpec>, CompletableFuture<StartResult>> requests, ChildTypes types,
            StateSettings states) {
        this.self = self;
        this.members = members;
        this.view = view;
        this.requests = requests;
        this.types = types;
        this.store = states.store();
        this.clock = states.entities().clock();
        this.backlogLimit = Math.clamp(states.entities().maxActive() / 2, MIN_BACKLOG, MAX_BACKLOG);
    }

    /**
     * Activate an entity unless it is active.
     * @return a stage that completes with the entity's claim if it was already active,
     * and otherwise with {@code null}. It fails if the entity cannot be activated now.
     */
    public CompletionStage<@Nullable Claim> activate(ChildKey key) {
        return this.requests.apply(List.of(EntityKeys.spec(key))).thenCompose((result) -> {
            if (result.errors().isEmpty()) {
                return CompletableFuture.<@Nullable Claim>completedFuture(null);
            }
            ChildError error = result.errors().getFirst();
            return (error instanceof ChildError.AlreadyExists exists)
                    ? CompletableFuture.completedFuture(exists.holders().stream().findFirst().orElse(null))
                    : CompletableFuture.failedFuture(new ProcessHubException(error.message()));
        });
    }

    /**
     * Start polling for alarms, if this member has an entity type that uses them.
     * @param enabled whether entities may be activated now
     */
    public void open(BooleanSupplier enabled) {
        this.types.names()
            .stream()
            .filter((type) -> this.types.idleTimeout(type) != null && this.types.hasAlarms(type))
            .collect(Collectors.groupingBy(this.store::forType))
            .forEach((source, alarmed) -> this.pollers.add(new Poller(source, alarmed, enabled)));
        this.pollers.forEach(Threads.virtual("processhub-alarms")::start);
    }

    /** Return the condition of the passivated entities' alarms that this member polls. */
    public AlarmStatus alarms() {
        return this.pollers.stream().map((poller) -> poller.status).reduce(AlarmStatus.NONE, AlarmStatus::plus);
    }

    /**
     * Stop polling. The polling thread is not interrupted, because that would close its
     * database connection.
     */
    public void close() {
        this.closed = true;
    }

    private boolean isPoller(String type) {
        return this.members.get()
            .stream()
            .filter((member) -> member.knows(type) && !member.isLeaving())
            .findFirst()
            .filter((member) -> member.id().equals(this.self))
            .isPresent();
    }

    /** Polls one store, so that an outage of the database does not delay other alarms. */
    private final class Poller implements Runnable {

        private final StateStore source;

        private final List<String> alarmed;

        private final BooleanSupplier enabled;

        private final AlarmBacklog backlog = new AlarmBacklog(Entities.this.backlogLimit);

        private @Nullable AlarmIndex index;

        private @Nullable Instant lastPoll;

        private long lastSuccess = System.nanoTime();

        /**
         * Follows the application's clock, but also advances while that stands still or
         * is set back.
         */
        private Duration elapsed = Duration.ZERO;

        private volatile AlarmStatus status = AlarmStatus.NONE;

        Poller(StateStore source, List<String> alarmed, BooleanSupplier enabled) {
            this.source = source;
            this.alarmed = alarmed;
            this.enabled = enabled;
        }

        @Override
        public void run() {
            long begin = System.nanoTime();
            while (!Entities.this.closed || this.index != null) {
                try {
                    TimeUnit.NANOSECONDS.sleep(Math.max(POLL_INTERVAL.toNanos() - (System.nanoTime() - begin),
                            POLL_INTERVAL.toNanos() / 2));
                    begin = System.nanoTime();
                    poll();
                    this.lastSuccess = System.nanoTime();
                }
                catch (InterruptedException ex) {
                    return;
                }
                catch (Exception | Error ex) {
                    failed(ex);
                }
            }
        }

        private void poll() throws InterruptedException, ExecutionException, TimeoutException {
            List<String> polled = (Entities.this.closed || !this.enabled.getAsBoolean()) ? List.of()
                    : this.alarmed.stream().filter(Entities.this::isPoller).toList();
            if (polled.isEmpty()) {
                try (AlarmIndex _ = this.index) {
                    this.index = null;
                    this.status = AlarmStatus.NONE;
                }
                return;
            }
            if (this.index == null) {
                this.index = this.source.openAlarmIndex();
            }
            Instant now = Entities.this.clock.instant();
            Duration step = Duration.between(Objects.requireNonNullElse(this.lastPoll, now), now);
            this.elapsed = this.elapsed.plus((step.compareTo(POLL_INTERVAL) > 0) ? step : POLL_INTERVAL);
            this.lastPoll = now;
            List<ChildKey> selected = this.backlog.select(this.index.due(now),
                    (key) -> EntityKeys.isEntity(key) && polled.contains(EntityKeys.type(key)),
                    (key) -> Entities.this.view.find(key).isPresent(), now, this.elapsed);
            this.status = this.backlog.status();
            if (!selected.isEmpty()) {
                // Wait, because the next poll would take a pending activation for a
                // failed one.
                Entities.this.requests.apply(selected.stream().map(EntityKeys::spec).toList())
                    .get(ACTIVATION_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        private void failed(Throwable failure) {
            String cause = FailureText.withRoot(failure);
            // An alarm may have been due ever since the last successful poll.
            this.status = new AlarmStatus(Duration.ofNanos(System.nanoTime() - this.lastSuccess), 0, cause)
                .plus(this.backlog.status());
            String suppressed = Entities.this.failures.next(this.source, System.nanoTime());
            if (suppressed != null && !Entities.this.closed && this.enabled.getAsBoolean()) {
                log.warn("Failed to poll the alarms of passivated entities; will retry every second{}: {}", suppressed,
                        cause);
            }
        }

    }

}
