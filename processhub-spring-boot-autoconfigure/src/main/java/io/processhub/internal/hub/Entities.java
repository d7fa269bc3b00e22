package io.processhub.internal.hub;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.registry.RegistryView;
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
 * due alarms. Once activated, an entity fires its alarm itself. If an activation fails,
 * the next poll finds the alarm again.
 */
final class Entities {

    private static final Logger log = EscapingLogger.of(Entities.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * The maximum number of alarms read per poll, which limits the burst of activations
     * after an outage.
     */
    private static final int ALARMS_PER_POLL = 1000;

    private final MemberId self;

    private final Supplier<List<Member>> members;

    private final RegistryView view;

    private final Requests requests;

    private final ChildTypes types;

    private final StateStore store;

    private final InstantSource clock;

    private final LogRateLimiter failures = new LogRateLimiter();

    private volatile boolean closed;

    Entities(MemberId self, Supplier<List<Member>> members, RegistryView view, Requests requests, ChildTypes types,
            StateSettings states) {
        this.self = self;
        this.members = members;
        this.view = view;
        this.requests = requests;
        this.types = types;
        this.store = states.store();
        this.clock = states.entities().clock();
    }

    /**
     * Activate an entity unless it is active.
     * @return a stage that completes with the entity's claim if it was already active,
     * and otherwise with {@code null}. It fails if the entity cannot be activated now.
     */
    CompletionStage<@Nullable Claim> activate(ChildKey key) {
        return this.requests.activate(List.of(EntityKeys.spec(key))).thenCompose((result) -> {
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
    void open(BooleanSupplier enabled) {
        List<String> alarmed = this.types.names()
            .stream()
            .filter((type) -> this.types.idleTimeout(type) != null && this.types.hasAlarms(type))
            .toList();
        if (!alarmed.isEmpty()) {
            Threads.virtual("processhub-alarms").start(() -> pollUntilClosed(alarmed, enabled));
        }
    }

    /**
     * Stop polling. The polling thread is not interrupted, because that would close its
     * database connection.
     */
    void close() {
        this.closed = true;
    }

    private void pollUntilClosed(List<String> alarmed, BooleanSupplier enabled) {
        while (!this.closed) {
            try {
                Thread.sleep(POLL_INTERVAL);
                if (!this.closed && enabled.getAsBoolean()) {
                    poll(alarmed.stream().filter(this::isPoller).toList());
                }
            }
            catch (InterruptedException ex) {
                return;
            }
        }
    }

    private boolean isPoller(String type) {
        return this.members.get()
            .stream()
            .filter((member) -> member.knows(type) && !member.isLeaving())
            .findFirst()
            .filter((member) -> member.id().equals(this.self))
            .isPresent();
    }

    private void poll(List<String> polled) {
        Set<StateStore> stores = new LinkedHashSet<>(polled.stream().map(this.store::forType).toList());
        for (StateStore source : stores) {
            try {
                List<ChildKey> due = source.findDueEntities(this.clock.instant(), ALARMS_PER_POLL)
                    .stream()
                    .filter((key) -> EntityKeys.isEntity(key) && polled.contains(EntityKeys.type(key))
                            && this.store.forType(EntityKeys.type(key)) == source && this.view.find(key).isEmpty())
                    .toList();
                if (!due.isEmpty()) {
                    this.requests.activate(due.stream().map(EntityKeys::spec).toList());
                }
            }
            catch (RuntimeException ex) {
                String suppressed = this.failures.next(source, ex, System.nanoTime());
                if (suppressed != null && !this.closed) {
                    log.warn("Failed to query the alarms of passivated entities; will retry every second{}: {}",
                            suppressed, FailureText.withRoot(ex));
                }
            }
        }
    }

}
