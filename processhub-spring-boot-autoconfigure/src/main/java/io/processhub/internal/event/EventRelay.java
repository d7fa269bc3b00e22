package io.processhub.internal.event;

import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ProcessHubEvent;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Publishes what happens in the hub as Spring application events: in order, on a thread
 * of its own, so that a listener that is slow or throws harms nobody but the listeners
 * after it. Changes of the registry are told only if the context has a listener for them
 * when it starts.
 */
public final class EventRelay implements HubListener, SmartInitializingSingleton, DisposableBean {

    private static final Logger log = EscapingLogger.of(EventRelay.class);

    /** Come with every change of every child. */
    private static final Set<Class<? extends ProcessHubEvent>> NUMEROUS = Set.of(ProcessHubEvent.RegistryInserted.class,
            ProcessHubEvent.RegistryRemoved.class, ProcessHubEvent.ChildMoved.class,
            ProcessHubEvent.ClaimsChanging.class);

    private final ApplicationContext context;

    private final @Nullable String hubId;

    private final EventQueue events = new EventQueue("listeners");

    private volatile Set<Class<? extends ProcessHubEvent>> unwanted = Set.of();

    private boolean failed;

    /** Relay of an only hub. */
    public EventRelay(ApplicationContext context) {
        this(context, null);
    }

    /**
     * Relay of one of several hubs.
     * @param hubId source of its events; null for the application context
     */
    public EventRelay(ApplicationContext context, @Nullable String hubId) {
        this.context = context;
        this.hubId = hubId;
    }

    @Override
    public void afterSingletonsInstantiated() {
        this.unwanted = NUMEROUS.stream()
            .filter((kind) -> !hasListener(this.context, kind))
            .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Return whether the context or an ancestor has a listener for the event type or a
     * supertype. Listeners that accept any object do not count.
     */
    private static boolean hasListener(@Nullable ApplicationContext context, Class<?> kind) {
        return context != null && (hasListener(context.getParent(), kind)
                || context instanceof AbstractApplicationContext local && local.getApplicationListeners()
                    .stream()
                    .anyMatch((listener) -> supports(listener, kind) && !supports(listener, Unrelated.class)));
    }

    private static boolean supports(ApplicationListener<?> listener, Class<?> payload) {
        GenericApplicationListener generic = (listener instanceof GenericApplicationListener it) ? it
                : new GenericApplicationListenerAdapter(listener);
        return generic.supportsEventType(ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class, payload));
    }

    @Override
    public boolean wants(Class<? extends ProcessHubEvent> kind) {
        return !this.unwanted.contains(kind);
    }

    @Override
    public void accept(ProcessHubEvent event) {
        if (wants(event.getClass())) {
            this.events.add(() -> publish(event));
        }
    }

    private void publish(ProcessHubEvent event) {
        try {
            this.context.publishEvent((this.hubId == null) ? event : new PayloadApplicationEvent<>(this.hubId, event));
        }
        catch (Exception | LinkageError ex) {
            warn(event, ex);
        }
    }

    /**
     * Where it happened is told once: a listener that fails mostly fails for each of many
     * children.
     */
    private void warn(ProcessHubEvent event, Throwable failure) {
        if (this.failed) {
            log.warn("a listener failed to handle {}: {}", event, failure.toString());
            return;
        }
        this.failed = true;
        log.warn("a listener failed to handle {}; the hub goes on", event, failure);
    }

    @Override
    public void destroy() {
        this.events.close();
    }

    /** A payload type that only listeners for any object support. */
    private static final class Unrelated {

    }

}
