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
 * Lets children run only while all that they may use does. The hubs hand them over before
 * anything of the application closes, or of the contexts above it, and before one of its
 * lifecycle beans stops because its context is merely stopped or paused. In that case
 * they take children again when the last of these beans has started again.
 */
public final class ChildrenLifecycle implements SmartLifecycle, BeanNameAware, DisposableBean,
        ApplicationListener<ContextClosedEvent>, PriorityOrdered {

    private final ConfigurableListableBeanFactory beans;

    /** The application's own and those above it. */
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
        // a phase has no order, but what depends on a bean stops before it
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

    /** Those of this context: contexts above it have their own. */
    private Collection<HubLifecycle> hubs() {
        return this.beans.getBeansOfType(HubLifecycle.class, true, false).values();
    }

    @Override
    public boolean isRunning() {
        return this.running;
    }

    /** Before all others, whose executors refuse work once they have heard of the end. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Events of contexts below come here too, and mean nothing. */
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
