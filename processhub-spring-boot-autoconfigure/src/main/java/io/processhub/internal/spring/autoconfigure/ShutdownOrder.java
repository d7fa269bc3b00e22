package io.processhub.internal.spring.autoconfigure;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.execution.event.EventRelay;
import io.processhub.internal.execution.event.Hooks;
import io.processhub.internal.member.hub.HubLifecycle;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Finishes the background work of the hubs while the application's beans are still
 * usable. Hooks and listeners receive their last events asynchronously, and Hazelcast
 * writes the last checkpoints when its member shuts down. Spring cannot derive an order
 * for either, because the beans involved are looked up rather than injected.
 */
public final class ShutdownOrder implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {

    /**
     * The lifecycle phase. This bean stops after the hubs and the web server, but before
     * plain {@code Lifecycle} beans such as the one that suspends a connection pool.
     */
    private static final int PHASE = 1;

    private final ConfigurableApplicationContext context;

    private final ConfigurableListableBeanFactory beans;

    private volatile boolean started;

    ShutdownOrder(ConfigurableApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public void start() {
        this.started = true;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /**
     * Register the dependencies only when the context closes. Spring also destroys the
     * dependents of a bean that fails to be created or is removed at run time, so an
     * unrelated data source would otherwise end the hub.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() != this.context) {
            return;
        }
        dependOn(namesOf(DataSource.class), namesOf(TestRows.class));
        if (instancesOf(DatabaseMembership.class).stream().anyMatch((membership) -> membership.directory() != null)) {
            dependOn(namesOf(DataSource.class), namesOf(DatabaseMembership.class));
        }
        if (!isDurable()) {
            return;
        }
        // Include every DataSource: a proxy or a router may resolve its target lazily.
        Set<String> database = new LinkedHashSet<>();
        namesOf(DataSource.class).forEach((dataSource) -> addWithDependencies(dataSource, database));
        instancesOf(DurableStores.class)
            .forEach((stores) -> stores.applicationBeans().forEach((store) -> addWithDependencies(store, database)));
        List<String> writers = namesOf(HazelcastInstance.class, ManagedMember.class, RegistryStore.class,
                DurableStates.class)
            .stream()
            .filter((writer) -> !database.contains(writer))
            .toList();
        // Spring stops and destroys a bean only after those that depend on it.
        dependOn(database, writers);
        dependOn(namesOf(TestRows.class), writers);
        dependOn(database, namesOf(ShutdownOrder.class));
        dependOn(namesOf(ShutdownOrder.class), namesOf(HubLifecycle.class));
    }

    private void addWithDependencies(String bean, Set<String> names) {
        if (names.add(bean)) {
            Stream.of(this.beans.getDependenciesForBean(bean)).forEach((other) -> addWithDependencies(other, names));
        }
    }

    private void dependOn(Collection<String> dependencies, List<String> dependents) {
        dependencies.forEach((dependency) -> dependents
            .forEach((dependent) -> this.beans.registerDependentBean(dependency, dependent)));
    }

    /**
     * Return {@code true} even after the context has been paused, so that Spring calls
     * {@link #stop} again when the context closes.
     */
    @Override
    public boolean isRunning() {
        return this.started;
    }

    @Override
    public void stop() {
        if (!this.context.isClosed()) {
            return;
        }
        instancesOf(Hooks.class).forEach(Hooks::close);
        instancesOf(EventRelay.class).forEach(EventRelay::destroy);
        if (isDurable()) {
            // Shut down only the Hazelcast member that ProcessHub started. Other beans
            // may still need a member that the application owns.
            instancesOf(ManagedMember.class).forEach(ManagedMember::destroy);
        }
    }

    private boolean isDurable() {
        return !namesOf(DurableStores.class).isEmpty();
    }

    private List<String> namesOf(Class<?>... types) {
        return Stream.of(types)
            .flatMap((type) -> Stream.of(this.beans.getBeanNamesForType(type, true, false)))
            .toList();
    }

    private <T> Collection<T> instancesOf(Class<T> type) {
        return this.beans.getBeansOfType(type, false, false).values();
    }

}
