package io.processhub.internal.execution.event;

import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.MessageIncidentEvent;
import io.processhub.ProcessHubEvent;
import io.processhub.StateLostEvent;
import io.processhub.internal.support.logging.EscapingLogger;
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
 * Publishes the hub's events as Spring application events, in order and asynchronously. A
 * listener that is slow or throws an exception affects the listeners after it, but never
 * the hub. High-volume events are published only if the application context has a
 * listener for them at startup.
 */
public final class EventRelay implements HubListener, SmartInitializingSingleton, DisposableBean {

    private static final Logger log = EscapingLogger.of(EventRelay.class);

    /** The high-volume events, which occur on every change of any child. */
    private static final Set<Class<? extends ProcessHubEvent>> HIGH_VOLUME = Set.of(
            ProcessHubEvent.RegistryInserted.class, ProcessHubEvent.RegistryRemoved.class,
            ProcessHubEvent.ChildMoved.class, ProcessHubEvent.ClaimsChanging.class);

    private final ApplicationContext context;

    private final @Nullable String hubId;

    private final EventQueue events = new EventQueue("listeners");

    /** An outage can end so many messages that they would displace the other events. */
    private final EventQueue incidents = new EventQueue("message-listeners");

    private volatile Set<Class<? extends ProcessHubEvent>> unwanted = Set.of();

    private volatile boolean failed;

    /**
     * Create a relay.
     * @param hubId the source of the events, or {@code null} to use the application
     * context
     */
    public EventRelay(ApplicationContext context, @Nullable String hubId) {
        this.context = context;
        this.hubId = hubId;
    }

    @Override
    public void afterSingletonsInstantiated() {
        this.unwanted = HIGH_VOLUME.stream()
            .filter((kind) -> !hasListener(this.context, kind))
            .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Return whether the application context or an ancestor has a listener for the event
     * type or a supertype. Listeners that accept any object do not count.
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

    @Override
    public void stateLost(StateLostEvent event) {
        this.events.add(() -> publish(event));
    }

    @Override
    public void messageIncident(MessageIncidentEvent event) {
        this.incidents.add(() -> publish(event));
    }

    /** Publish on the thread of the erasure, because a full queue drops events. */
    @Override
    public void erased(CompletedErasure event) {
        publish(event);
    }

    private void publish(Object event) {
        try {
            this.context.publishEvent((this.hubId == null) ? event : new PayloadApplicationEvent<>(this.hubId, event));
        }
        catch (Exception | LinkageError ex) {
            warn(event, ex);
        }
    }

    /**
     * Log a listener's failure. Only the first failure includes the stack trace, because
     * a listener tends to fail for every child.
     */
    private void warn(Object event, Throwable failure) {
        if (this.failed) {
            log.warn("A listener failed to handle {}: {}", event, failure.toString());
            return;
        }
        this.failed = true;
        log.warn("A listener failed to handle {}; the hub continues", event, failure);
    }

    @Override
    public void destroy() {
        this.events.close();
        this.incidents.close();
    }

    /**
     * An event type that is never published. A listener that supports it must be one that
     * accepts any object.
     */
    private static final class Unrelated {

    }

}
