package io.processhub.internal.member.hub;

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
 * Ensures that children run only while the beans they may use are available. When this
 * application context or a parent closes, the hubs hand over their children before any
 * bean is closed. When the context is stopped or paused, they do so before any lifecycle
 * bean stops. They accept children again once all of those beans have restarted.
 */
public final class ChildrenLifecycle implements SmartLifecycle, BeanNameAware, DisposableBean,
        ApplicationListener<ContextClosedEvent>, PriorityOrdered {

    private final ConfigurableListableBeanFactory beans;

    /** This application context and its ancestors. */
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
        // Make this bean depend on all other lifecycle beans, so that it stops first.
        // Spring does not otherwise order the beans within a phase.
        Stream.of(this.beans.getBeanNamesForType(SmartLifecycle.class, false, false))
            .filter((other) -> !other.equals(this.name))
            .forEach((other) -> this.beans.registerDependentBean(other, this.name));
        hubs().forEach(HubLifecycle::resume);
    }

    @Override
    public void stop() {
        HubLifecycle.stopAll(hubs(), HubLifecycle::pause);
        this.running = false;
    }

    /**
     * Return the hubs of this application context only. Parent contexts manage their own.
     */
    private Collection<HubLifecycle> hubs() {
        return this.beans.getBeansOfType(HubLifecycle.class, true, false).values();
    }

    @Override
    public boolean isRunning() {
        return this.running;
    }

    /**
     * Receive the close event before all other listeners, because executors reject tasks
     * once they have received it.
     */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /**
     * Hand over the children when this application context or an ancestor closes. Events
     * from descendant contexts also arrive here and are ignored.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (this.contexts.contains(event.getApplicationContext())) {
            HubLifecycle.stopAll(hubs(), HubLifecycle::handOver);
            this.running = false;
        }
    }

    @Override
    public void destroy() {
        this.contexts.forEach((context) -> context.removeApplicationListener(this));
    }

}
