package io.processhub.internal.hub;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.PriorityOrdered;

/**
 * Ensures that children run only while the beans they may use are available. The hubs
 * hand over their children before anything in this context or a parent context closes.
 * They also do so before any lifecycle bean stops because the context is stopped or
 * paused, and accept children again once the last of those beans has restarted.
 */
public final class ChildrenLifecycle implements SmartLifecycle, BeanNameAware, DisposableBean,
        ApplicationListener<ContextClosedEvent>, PriorityOrdered {

    private final ConfigurableListableBeanFactory beans;

    /** This context and its ancestors. */
    private final List<ConfigurableApplicationContext> contexts;

    private String name = "";

    private volatile boolean running;

    public ChildrenLifecycle(ConfigurableApplicationContext context) {
        this.beans = context.getBeanFactory();
        this.contexts = Stream.<ApplicationContext>iterate(context, Objects::nonNull, ApplicationContext::getParent)
            .filter(ConfigurableApplicationContext.class::isInstance)
            .map(ConfigurableApplicationContext.class::cast)
            .toList();
    }

    @Override
    public void setBeanName(String name) {
        this.name = name;
    }

    @Override
    public void start() {
        this.running = true;
        this.contexts.forEach((context) -> context.addApplicationListener(this));
        // Beans within a phase are unordered, but a dependent bean stops first.
        Stream.of(this.beans.getBeanNamesForType(SmartLifecycle.class, false, false))
            .filter((other) -> !other.equals(this.name))
            .forEach((other) -> this.beans.registerDependentBean(other, this.name));
        hubs().forEach(HubLifecycle::resume);
    }

    @Override
    public void stop() {
        hubs().forEach(HubLifecycle::pause);
        this.running = false;
    }

    /** Return the hubs of this context only. Parent contexts manage their own. */
    private Collection<HubLifecycle> hubs() {
        return this.beans.getBeansOfType(HubLifecycle.class, true, false).values();
    }

    @Override
    public boolean isRunning() {
        return this.running;
    }

    /** Run first, because executors reject tasks once they receive the close event. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Events of child contexts also arrive here and are ignored. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (this.contexts.contains(event.getApplicationContext())) {
            hubs().forEach(HubLifecycle::handOver);
            this.running = false;
        }
    }

    @Override
    public void destroy() {
        this.contexts.forEach((context) -> context.removeApplicationListener(this));
    }

}
